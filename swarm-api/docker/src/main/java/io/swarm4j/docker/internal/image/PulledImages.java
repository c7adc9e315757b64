package io.swarm4j.docker.internal.image;

import static io.swarm4j.docker.internal.image.ImageStore.normalized;
import static io.swarm4j.docker.internal.image.ImageStore.repository;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.BuiltImages;
import io.swarm4j.os.internal.SafeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which images a node has pulled, and for which scopes. This information is used for two
 * decisions:
 *
 * <ul>
 *   <li>A scope may run a pulled image only if its own pull of that image has succeeded, or if the
 *       image needs no registry credentials.
 *   <li>An image is removed only if a successful pull of this node has brought it, and the operator
 *       has not pulled, loaded or tagged it since.
 * </ul>
 *
 * <p>An image without an entry is assumed to have been installed by the operator. Every task may
 * run such an image, and it is never removed.
 *
 * <p>A pull is recorded before it begins. If its result never arrives, because it was abandoned or
 * the node crashed, the pull is <em>unsettled</em>. An image that appears under the reference of an
 * unsettled pull is <em>doubtful</em>, unless the engine's events show that the operator has put it
 * there. A doubtful image is treated as private and is never removed, which is safe whoever has
 * brought it.
 *
 * <p>The nodes of an embedded swarm share one instance through {@link ImageRecords}, and count as
 * one node here.
 *
 * <p>This class is thread-safe. Methods that change the information block until it has been written
 * to the file.
 */
public final class PulledImages {
  private static final Logger LOG = LoggerFactory.getLogger(PulledImages.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The format of the file. A file of version 0.5.0 has no such number. */
  private static final int FORMAT = 2;

  private final @Nullable Path file;
  private final Map<String, Image> images = new TreeMap<>();
  private final Set<Pull> pulls = new LinkedHashSet<>();
  private volatile List<ImageUse> uses = List.of();
  private byte[] saved = new byte[0];
  private boolean closed;
  private final ReadWriteLock preparing = new ReentrantReadWriteLock();

  /** A hash of the content of each {@linkplain #merge merged} file, by the file's name. */
  private final Map<String, String> merged = new TreeMap<>();

  /** A pull that is running or unsettled. */
  static final class Pull {
    private final String reference;
    private final @Nullable ScopeId scope;
    private final boolean hasLogin;
    private final Instant begun;

    /** The ids of images that are known to be the operator's, whatever this pull does. */
    private final Set<String> ofOperator = new TreeSet<>();

    /**
     * The ids of the images that this pull cannot have brought, or null if they are unknown. The
     * set only keeps images from being removed, and never makes an image count as pulled.
     */
    private @Nullable Set<String> notNew;

    /** The id of the image that had the name {@link #reference} without this pull, if any. */
    private @Nullable String formerId;

    /** Whether another scope has pulled from the same repository at the same time. */
    private boolean overlapped;

    /** Whether the pull was read from the file, and the engine's images are not checked yet. */
    private boolean restored;

    private boolean running;
    private @Nullable Instant expires;

    private Pull(String reference, @Nullable ScopeId scope, boolean hasLogin, Instant begun) {
      this.reference = reference;
      this.scope = scope;
      this.hasLogin = hasLogin;
      this.begun = begun;
    }

    /**
     * Checks whether this pull may have brought an image. While the node was down, the pulled tag
     * may have moved on and left its image without any tag.
     */
    private boolean mayHaveBrought(ImageStore.Image image) {
      return !ofOperator.contains(image.id())
          && (image.names().contains(reference) || (restored && !image.hasTag()));
    }
  }

  /** What a pull has proved about the right to access an image in its registry. */
  enum Proof {
    /** The pull proves nothing, because the engine may not have contacted the registry. */
    NONE,
    /** The registry has accepted the credentials of the scope whose task pulled the image. */
    LOGIN,
    /** The registry serves the image without credentials. */
    PUBLIC
  }

  /** The leader's report on the uses of pulled images. See {@code Runtime.releaseImages}. */
  public record Report(Set<ImageUse> unneeded, Set<ImageUse> abandoned, Set<ImageUse> superseded) {}

  /**
   * An image that no current or previous release needs.
   *
   * @param references the names under which the node has pulled the image
   * @param unneededSince the time at which the leader first reported that no spec has the image, or
   *     null if a rollback to an older release can still reach it
   * @param lastUsed the time at which a task last asked for the image
   * @param abandoned whether all scopes that have used the image have been removed
   */
  record Spare(
      String id,
      Set<String> references,
      @Nullable Instant unneededSince,
      Instant lastUsed,
      boolean abandoned) {}

  private static final class Image {
    private final Set<String> references = new TreeSet<>();
    private final Set<String> permittedScopes = new TreeSet<>();
    private final Set<ImageUse> uses = new LinkedHashSet<>();
    private boolean isPublic;
    private boolean removable;
    private boolean doubtful;
    private @Nullable Instant unneededSince;
    private Instant lastUsed = Instant.EPOCH;

    /** The engine's time after which anything that happens to the image is the operator's doing. */
    private Instant lastPulled = Instant.EPOCH;

    /** Adds what another record knows about access to this image, and about its uses. */
    private void unite(Image other) {
      references.addAll(other.references);
      permittedScopes.addAll(other.permittedScopes);
      uses.addAll(other.uses);
      isPublic |= other.isPublic;
      doubtful &= other.doubtful;
      unneededSince = null;
      lastUsed = Collections.max(List.of(lastUsed, other.lastUsed));
    }
  }

  /**
   * Loads the information about pulled images from a file, if that file exists.
   *
   * @param file the file to load and update, or null to keep the information only in memory
   * @throws UnavailableException if the file exists but cannot be read
   */
  public PulledImages(@Nullable Path file) {
    this.file = file;
    if (file != null && Files.exists(file)) {
      try {
        read(JSON.readTree(Files.readAllBytes(file)), Files.getLastModifiedTime(file).toInstant());
      } catch (IOException | RuntimeException damaged) {
        throw new UnavailableException(
            "The record of pulled images in "
                + file
                + " cannot be read. Restore the file, or delete it and remove the private images of tenants from the engine.",
            damaged);
      }
      collectUses();
    }
  }

  /**
   * Adds the content of another record's file, which stays unchanged. The same content is merged
   * only once, because it would otherwise bring back entries that have been dropped since.
   *
   * @param ofSameEngine whether the file certainly describes this engine. Otherwise it protects
   *     private images, but makes no image removable
   * @throws UnavailableException if the file cannot be read
   */
  synchronized void merge(Path source, boolean ofSameEngine) {
    PulledImages other = new PulledImages(source);
    String hash =
        UUID.nameUUIDFromBytes(other.write().without("merged").toString().getBytes(UTF_8))
            .toString();
    if (hash.equals(merged.put(String.valueOf(source.getFileName()), hash))) {
      return;
    }
    other.images.forEach((id, theirs) -> {
      Image own = images.putIfAbsent(id, theirs);
      if (own == null) {
        theirs.removable &= ofSameEngine;
        return;
      }
      own.unite(theirs);
      if (ofSameEngine) {
        own.removable &= theirs.removable;
        own.lastPulled = Collections.min(List.of(own.lastPulled, theirs.lastPulled));
      }
    });
    pulls.addAll(other.pulls);
    save();
  }

  /**
   * Returns the lock that prevents an image from being removed while a task looks up or records its
   * image. Tasks take the read lock, and the removal of an image takes the write lock. A task
   * releases the lock while it waits for a registry, so that a hanging registry does not stop the
   * removal of other images.
   */
  ReadWriteLock preparing() {
    return preparing;
  }

  /**
   * Stops writing to the file, so that a pull that ends late cannot overwrite the next run's
   * record.
   */
  synchronized void close() {
    closed = true;
  }

  /**
   * Checks whether a scope may run an image that the engine has. A tag that no pull has created is
   * assumed to be set by the operator, and every scope may run the image under that tag.
   *
   * @param reference the name by which the task refers to the image
   */
  synchronized boolean permits(ScopeId scope, String reference, ImageStore.Image found) {
    Image image = images.get(found.id());
    if (image == null) {
      return pulls.stream().noneMatch(pull -> pull.hasLogin && pull.mayHaveBrought(found));
    }
    String name = normalized(reference);
    boolean operatorsTag =
        !name.contains("@")
            && found.names().contains(name)
            && !image.references.contains(name)
            && pulls.stream()
                .noneMatch(
                    pull -> pull.reference.equals(name) && !found.id().equals(pull.formerId));
    return operatorsTag || image.isPublic || image.permittedScopes.contains(scope.toString());
  }

  /** Checks whether it is unknown if the operator or a pull has brought an image. */
  synchronized boolean isDoubtful(String id) {
    Image image = images.get(id);
    return image != null && image.doubtful;
  }

  /** Checks whether this record has neither images nor pulls. */
  synchronized boolean isEmpty() {
    return images.isEmpty() && pulls.isEmpty();
  }

  /**
   * Records that a pull is about to begin. Until {@link #listed} is called, the pull cannot make an
   * image removable.
   *
   * @param scope the scope of the task that needs the image, or null for the default scope
   * @param present the image that the reference currently points to, or null if there is none
   */
  synchronized Pull begin(
      String reference,
      @Nullable ScopeId scope,
      boolean hasLogin,
      ImageStore.@Nullable Image present,
      Instant now) {
    Pull pull = new Pull(normalized(reference), scope, hasLogin, now);
    pull.running = true;
    if (present != null) {
      pull.formerId = present.id();
      noteIfOperators(pull, present);
    }
    for (Pull other : pulls) {
      if (!Objects.equals(other.scope, scope)
          && repository(other.reference).equals(repository(pull.reference))) {
        other.overlapped = true;
        pull.overlapped = true;
      }
    }
    pulls.add(pull);
    return pull;
  }

  /**
   * Records the images that the engine has before a pull, and writes the pull to the file. Call
   * this method before the engine is asked to pull.
   *
   * @param before the images, or null if the engine did not list them
   */
  synchronized void listed(Pull pull, @Nullable List<ImageStore.Image> before) {
    if (before != null) {
      Set<String> ids = new TreeSet<>();
      for (ImageStore.Image image : before) {
        ids.add(image.id());
        noteIfOperators(pull, image);
      }
      pull.notNew = ids;
    }
    save();
  }

  private void noteIfOperators(Pull pull, ImageStore.Image image) {
    if (!images.containsKey(image.id())
        && pulls.stream().noneMatch(other -> !other.equals(pull) && other.mayHaveBrought(image))) {
      pull.ofOperator.add(image.id());
    }
  }

  /** Checks whether the engine may have had an image without this pull. */
  synchronized boolean mayBeCached(Pull pull, String id) {
    return pull.notNew == null || pull.notNew.contains(id) || pull.overlapped;
  }

  /**
   * Records that a pull has succeeded.
   *
   * @param id the id of the image that the engine has reported as the pull's result
   * @param at the engine's time after the pull
   */
  synchronized void succeeded(Pull pull, String id, Proof proof, Instant at) {
    boolean isFirst = !images.containsKey(id) && !pull.ofOperator.contains(id);
    if (isFirst) {
      images.put(id, new Image());
    }
    Image image = images.get(id);
    if (image != null) {
      image.removable |= pull.notNew != null && !pull.notNew.contains(id);
      // A name that pointed to this image before the pull may have been set by the operator.
      if (isFirst || !id.equals(pull.formerId)) {
        image.references.add(pull.reference);
      }
      image.isPublic |= proof == Proof.PUBLIC;
      if (proof == Proof.LOGIN && pull.scope != null) {
        image.permittedScopes.add(pull.scope.toString());
      }
      image.doubtful &= proof == Proof.NONE;
      if (image.uses.isEmpty()) {
        image.uses.add(new ImageUse(pull.scope, id));
      }
    }
    // The engine also stamps an image from which the pull has taken the tag.
    images.forEach((eachId, each) -> {
      if ((eachId.equals(id) || each.references.contains(pull.reference))
          && at.isAfter(each.lastPulled)) {
        each.lastPulled = at;
      }
    });
    pulls.remove(pull);
    save();
  }

  /**
   * Records the result of a build for a scope, before the image gets its further names. The first
   * name is the one for specs. Until {@link #finishBuild}, the engine's events about those names do
   * not count as an operator's.
   */
  synchronized void built(Pull build, String id, List<String> names) {
    Image image = images.computeIfAbsent(id, _ -> new Image());
    image.removable = true;
    image.lastPulled = Instant.MAX;
    image.references.add(build.reference);
    names.forEach(name -> image.references.add(normalized(name)));
    Stream.ofNullable(build.scope).forEach(scope -> image.permittedScopes.add(scope.toString()));
    // A spec can name the image long before a task runs it.
    image.uses.add(new ImageUse(build.scope, names.getFirst()));
    save();
  }

  /**
   * Records that a built image has no name of its build any more, and that a spec may now use it.
   */
  synchronized void finishBuild(Pull build, String id, Instant at) {
    Image image = images.get(id);
    if (image != null) {
      image.references.remove(build.reference);
      image.lastPulled = at;
      image.lastUsed = at;
      image.unneededSince = null;
    }
    pulls.remove(build);
    save();
  }

  /**
   * Checks whether a scope has pulled or built an image, so that the name of that image is the
   * scope's to change.
   */
  synchronized boolean isOf(ScopeId scope, String id) {
    Image image = images.get(id);
    return image != null && image.removable && image.permittedScopes.contains(scope.toString());
  }

  /**
   * Records that a pull is no longer running. This does nothing if the pull has {@linkplain
   * #succeeded succeeded}.
   *
   * @param mayHaveBrought whether the engine may have stored an image, or may still do so. The pull
   *     is then unsettled, unless it had no login and can bring only a public image
   */
  synchronized void ended(Pull pull, boolean mayHaveBrought) {
    pull.running = false;
    if (!mayHaveBrought || !pull.hasLogin) {
      pulls.remove(pull);
    } else if (pulls.contains(pull)) {
      pulls.removeIf(other ->
          !other.equals(pull)
              && other.expires != null
              && other.reference.equals(pull.reference)
              && Objects.equals(other.formerId, pull.formerId));
    }
    save();
  }

  synchronized boolean hasUnsettledPulls() {
    return pulls.stream().anyMatch(pull -> !pull.running);
  }

  /**
   * Marks the images that unsettled pulls may have brought as doubtful, and forgets the pulls that
   * the engine can no longer complete.
   *
   * @param present all images of the engine
   * @param listedAt the time before the engine listed these images
   * @param afterlife for how long the engine may continue a pull that the node has abandoned
   */
  synchronized void settle(List<ImageStore.Image> present, Instant listedAt, Duration afterlife) {
    for (Pull pull : List.copyOf(pulls)) {
      if (pull.running) {
        continue;
      }
      for (ImageStore.Image found : present) {
        if (pull.hasLogin && pull.mayHaveBrought(found)) {
          doubt(pull, found);
        }
      }
      pull.restored = false;
      if (pull.expires == null) {
        pull.expires = listedAt.plus(afterlife);
      } else if (listedAt.isAfter(pull.expires)) {
        pulls.remove(pull);
      }
    }
    save();
  }

  private void doubt(Pull pull, ImageStore.Image found) {
    Image image = images.get(found.id());
    if (image == null) {
      image = new Image();
      image.doubtful = true;
      image.lastPulled = pull.begun;
      image.references.add(pull.reference);
      images.put(found.id(), image);
    } else if (found.names().contains(pull.reference) && !found.id().equals(pull.formerId)) {
      image.references.add(pull.reference);
    }
  }

  /**
   * Takes note of the images that the operator has pulled, loaded or tagged. An event may be passed
   * more than once.
   */
  synchronized void review(List<ImageStore.Event> events) {
    for (ImageStore.Event event : events) {
      switch (event.action()) {
        case "pull" -> pulledByOperator(event);
        case "load", "import" -> installed(event, true);
        case "tag" -> installed(event, false);
        default -> {}
      }
    }
    save();
  }

  private void pulledByOperator(ImageStore.Event event) {
    if (pulls.stream()
        .anyMatch(own ->
            own.running && own.reference.equals(event.name()) && !event.at().isBefore(own.begun))) {
      return;
    }
    images.forEach((id, image) -> {
      if (image.references.contains(event.name()) && event.at().isAfter(image.lastPulled)) {
        keep(id);
      }
    });
  }

  /**
   * Handles an image that the operator has loaded or tagged. A tag shows where the image came from
   * only if it is the pulled reference itself, because any other tag may name a tenant's image.
   */
  private void installed(ImageStore.Event event, boolean isLoad) {
    String id = event.id();
    Image image = images.get(id);
    if (image != null && event.at().isAfter(image.lastPulled)) {
      keep(id);
      boolean ownsName = !isLoad && image.references.remove(event.name());
      if (image.doubtful && (isLoad || ownsName)) {
        images.remove(id);
      }
    }
    for (Pull pull : pulls) {
      boolean ownsName = !isLoad && pull.reference.equals(event.name());
      if (event.at().isAfter(pull.begun)) {
        if (pull.notNew != null) {
          pull.notNew.add(id);
        }
        if ((isLoad || ownsName) && !images.containsKey(id)) {
          pull.ofOperator.add(id);
        }
        if (ownsName) {
          pull.formerId = id;
        }
      }
    }
  }

  /**
   * Checks whether the engine has stamped an image after this node last pulled it. Such an image is
   * kept from now on, unless a running pull of this node may explain the stamp. The stamp outlasts
   * the engine's events, and so covers the time in which the node was down.
   */
  synchronized boolean reviewStamp(ImageStore.Image found) {
    Image image = images.get(found.id());
    if (image == null || !found.lastNamed().isAfter(image.lastPulled)) {
      return false;
    }
    if (pulls.stream()
        .noneMatch(pull ->
            pull.running
                && !found.lastNamed().isBefore(pull.begun)
                && (found.names().contains(pull.reference)
                    || image.references.contains(pull.reference)))) {
      keep(found.id());
      save();
    }
    return true;
  }

  private void keep(String id) {
    Objects.requireNonNull(images.get(id)).removable = false;
    for (Pull pull : pulls) {
      if (pull.notNew != null) {
        pull.notNew.add(id);
      }
    }
  }

  /**
   * Records that a task uses the image with the given id.
   *
   * <p>The task's tag may previously have pointed to another image. Specs with that tag no longer
   * need the other image, so the other image's recorded use is changed to refer to its id instead
   * of the tag.
   */
  synchronized void used(ImageUse use, String id, Instant now) {
    images.forEach((otherId, other) -> {
      if (!otherId.equals(id) && other.uses.remove(use)) {
        other.uses.add(new ImageUse(use.scope(), otherId));
      }
    });
    Image image = images.get(id);
    if (image != null) {
      image.uses.add(use);
      image.unneededSince = null;
      image.lastUsed = now;
    }
    save();
  }

  /**
   * Returns the scopes and references under which tasks have used the images that this node may
   * remove. This method does not block.
   */
  public List<ImageUse> uses() {
    return uses;
  }

  /**
   * Applies the leader's report, and returns the images that may be removed. Images that no spec
   * has come before those of older releases, and the least recently used image comes first in each
   * group.
   */
  synchronized List<Spare> judge(Report report, Instant now) {
    List<Spare> found = new ArrayList<>();
    images.forEach((id, image) -> {
      List<ImageUse> inSpecs =
          image.uses.stream()
              .filter(use -> !report.unneeded().contains(use))
              .filter(use -> !report.abandoned().contains(use))
              .toList();
      image.unneededSince =
          image.removable && inSpecs.isEmpty()
              ? Objects.requireNonNullElse(image.unneededSince, now)
              : null;
      // No node could pull an image that was never pushed.
      boolean isOnlyCopy = inSpecs.stream().anyMatch(use -> BuiltImages.includes(use.image()));
      if (image.removable && !isOnlyCopy && report.superseded().containsAll(inSpecs)) {
        found.add(
            new Spare(
                id,
                Set.copyOf(image.references),
                image.unneededSince,
                image.lastUsed,
                report.abandoned().containsAll(image.uses)));
      }
    });
    save();
    found.sort(
        Comparator.comparing((Spare image) -> image.unneededSince() == null)
            .thenComparing(Spare::lastUsed));
    return found;
  }

  /**
   * Checks whether an image that {@link #judge} has returned may still be removed. It may not if a
   * task has used it since, or may fall back to it when a running pull fails.
   */
  synchronized boolean isStillSpare(Spare spare) {
    Image image = images.get(spare.id());
    return image != null
        && image.removable
        && image.lastUsed.equals(spare.lastUsed())
        && pulls.stream().noneMatch(pull -> pull.running && spare.id().equals(pull.formerId));
  }

  /** Checks whether the node may remove an image once the swarm no longer needs it. */
  synchronized boolean isRemovable(String id) {
    Image image = images.get(id);
    return image != null && image.removable;
  }

  /**
   * Deletes the entries of the images whose ids match the predicate. This is called for images that
   * the engine no longer has.
   */
  synchronized void forget(Predicate<String> id) {
    images.keySet().removeIf(id);
    save();
  }

  private void collectUses() {
    uses =
        images.values().stream()
            .filter(image -> image.removable)
            .flatMap(image -> image.uses.stream())
            .distinct()
            .toList();
  }

  /**
   * Writes the current information to the file if it has changed. A write failure is only logged,
   * because a full disk must not prevent tasks from starting or images from being removed.
   */
  private void save() {
    collectUses();
    if (file == null || closed) {
      return;
    }
    byte[] content = write().toString().getBytes(UTF_8);
    try {
      if (!Arrays.equals(content, saved)) {
        SafeFile.write(file, content);
        saved = content;
      }
    } catch (IOException failure) {
      LOG.warn("The record of pulled images cannot be written to {}: {}", file, failure.toString());
    }
  }

  private ObjectNode write() {
    ObjectNode root = JSON.createObjectNode().put("format", FORMAT);
    ArrayNode imageList = root.putArray("images");
    images.forEach((id, image) -> {
      ObjectNode node =
          imageList
              .addObject()
              .put("id", id)
              .put("public", image.isPublic)
              .put("removable", image.removable)
              .put("doubtful", image.doubtful)
              .put("lastUsed", image.lastUsed.toString())
              .put("lastPulled", image.lastPulled.toString());
      node.put("unneededSince", Objects.toString(image.unneededSince, ""));
      image.references.forEach(node.putArray("references")::add);
      image.permittedScopes.forEach(node.putArray("permittedScopes")::add);
      ArrayNode useList = node.putArray("uses");
      image.uses.forEach(use ->
          useList
              .addObject()
              .put("scope", Objects.toString(use.scope(), ""))
              .put("image", use.image()));
    });
    ArrayNode pullList = root.putArray("pulls");
    for (Pull pull : pulls) {
      if (pull.hasLogin) {
        ObjectNode node =
            pullList
                .addObject()
                .put("reference", pull.reference)
                .put("begun", pull.begun.toString())
                .put("formerId", pull.formerId);
        pull.ofOperator.forEach(node.putArray("before")::add);
      }
    }
    if (!merged.isEmpty()) {
      merged.forEach(root.putObject("merged")::put);
    }
    return root;
  }

  /**
   * Reads the content of the file.
   *
   * @param written the time of the file, which stands in for the times that version 0.5.0 did not
   *     record
   */
  private void read(JsonNode root, Instant written) {
    root.path("merged")
        .properties()
        .forEach(each -> merged.put(each.getKey(), each.getValue().asText()));
    List<String> repaired = new ArrayList<>();
    for (JsonNode node : root.required("images")) {
      Image image = new Image();
      image.isPublic = node.path("public").asBoolean();
      image.removable = node.path("removable").asBoolean();
      String since = node.path("unneededSince").asText();
      image.unneededSince = since.isEmpty() ? null : Instant.parse(since);
      image.references.addAll(texts(node.path("references")));
      image.permittedScopes.addAll(texts(node.path("permittedScopes")));
      for (JsonNode use : node.path("uses")) {
        String scope = use.path("scope").asText();
        image.uses.add(
            new ImageUse(
                scope.isEmpty() ? null : ScopeId.parse(scope), use.path("image").asText()));
      }
      image.doubtful = node.path("doubtful").asBoolean();
      image.lastUsed = instant(node.path("lastUsed"), Instant.EPOCH);
      image.lastPulled = instant(node.path("lastPulled"), written);
      // Version 0.5.0 also made entries for failed pulls. Only a permission proves a success.
      if (!root.has("format") && !image.isPublic && image.permittedScopes.isEmpty()) {
        image.doubtful = true;
        image.removable = false;
        repaired.addAll(image.references);
      }
      images.put(node.required("id").asText(), image);
    }
    if (!repaired.isEmpty()) {
      LOG.warn(
          "Version 0.5.0 has recorded the images {} without proof that this node pulled them. The"
              + " node will not remove them, and tenants need a login to run them. If one of them is"
              + " your own, run 'docker tag NAME NAME' on this node to let every task run it.",
          repaired);
    }
    for (JsonNode node : root.path("pulls")) {
      Pull pull =
          new Pull(
              node.path("reference").asText(), null, true, instant(node.path("begun"), written));
      pull.ofOperator.addAll(texts(node.path("before")));
      pull.formerId = node.path("formerId").textValue();
      pull.restored = true;
      pulls.add(pull);
    }
  }

  private static Instant instant(JsonNode text, Instant absent) {
    return text.isTextual() ? Instant.parse(text.asText()) : absent;
  }

  private static Set<String> texts(JsonNode array) {
    Set<String> texts = new TreeSet<>();
    array.forEach(text -> texts.add(text.asText()));
    return texts;
  }
}

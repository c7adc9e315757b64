package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.agent.ImageUse;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.seal.SafeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which images a node has pulled, and for whom. Two decisions rest on the record. A scope
 * may run a pulled image only after its own pull of that image has succeeded, or if the image needs
 * no login. And only a pulled image is ever removed. An image without an entry counts as the
 * operator's, so every task may run it and it is never removed.
 *
 * <p>A pull is recorded before it begins. Otherwise its image would pass for the operator's between
 * the end of the pull and the entry, and for ever after a crash in that moment.
 *
 * <p>Thread-safe. A method that changes the record blocks until the file is written.
 */
final class PulledImages {
  private static final Logger LOG = LoggerFactory.getLogger(PulledImages.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final @Nullable Path file;
  private final Map<String, Image> images = new TreeMap<>();
  private final Set<Pull> pulls = new LinkedHashSet<>();
  private volatile List<ImageUse> uses = List.of();
  private byte[] saved = new byte[0];

  /** A pull whose result is not recorded yet. */
  static final class Pull {
    final String reference;

    /** The ids of the images that the engine had before the pull. */
    final Set<String> before;

    /** Whether an image that is not in {@link #before} has certainly come with a pull. */
    private final boolean certain;

    private boolean running;

    /**
     * The image that the reference named before the pull; null if there was none, or it is unknown.
     */
    private @Nullable String formerId;

    private Pull(String reference, Set<String> before, boolean certain, boolean running) {
      this.reference = reference;
      this.before = before;
      this.certain = certain;
      this.running = running;
    }
  }

  /** What a successful pull has proved. */
  enum Proof {
    /** The pull has failed, or it may not have asked the registry. */
    NONE,
    /** The registry has accepted a login of the task's scope. */
    LOGIN,
    /** The registry needs no login. */
    PUBLIC
  }

  /**
   * An image that the swarm no longer needs.
   *
   * @param references the names under which the node has pulled it
   * @param abandoned whether all scopes that have used it are removed
   */
  record Unneeded(String id, Set<String> references, Instant since, boolean abandoned) {}

  private static final class Image {
    private final Set<String> references = new TreeSet<>();
    private final Set<String> permittedScopes = new TreeSet<>();
    private final Set<ImageUse> uses = new LinkedHashSet<>();
    private boolean isPublic;
    private boolean removable;
    private @Nullable Instant unneededSince;
  }

  /**
   * Reads the record.
   *
   * @param file null to keep the record in memory only
   * @throws UnavailableException if the file exists and cannot be read
   */
  PulledImages(@Nullable Path file) {
    this.file = file;
    if (file != null && Files.exists(file)) {
      try {
        read(JSON.readTree(Files.readAllBytes(file)));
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
   * Returns the form in which an engine lists a reference: no default registry, and a tag or a
   * digest.
   */
  static String normalized(String reference) {
    String name = reference.replaceFirst("^((index\\.)?docker\\.io/)?(library/(?=[^/]*$))?", "");
    if (name.contains("@")) {
      return name.replaceFirst(":[^/@]*@", "@");
    }
    return name.lastIndexOf(':') > name.lastIndexOf('/') ? name : name + ":latest";
  }

  /**
   * Checks whether a scope may run an image that the engine has.
   *
   * @param reference the name by which the task asks for the image
   * @param tags the image's tags; one that no pull has made is the operator's, and open to all
   */
  synchronized boolean permits(ScopeId scope, String reference, String id, List<String> tags) {
    Image image = images.get(id);
    if (image == null) {
      return pulls.stream().allMatch(pull -> pull.before.contains(id));
    }
    String name = normalized(reference);
    boolean operatorsTag =
        !name.contains("@")
            && tags.stream().map(PulledImages::normalized).anyMatch(name::equals)
            && !image.references.contains(name)
            && pulls.stream().noneMatch(pull -> pull.reference.equals(name));
    return operatorsTag || image.isPublic || image.permittedScopes.contains(scope.toString());
  }

  /**
   * Records that a pull is about to begin.
   *
   * @param formerId the image that the reference names now; null if there is none
   * @param before the ids of the engine's images
   * @param complete false if the engine did not list all its images; what comes is then never
   *     removed
   */
  synchronized Pull begin(
      String reference, @Nullable String formerId, Set<String> before, boolean complete) {
    Pull pull = new Pull(normalized(reference), before, complete, true);
    pull.formerId = formerId;
    pulls.add(pull);
    save();
    return pull;
  }

  /**
   * Notes that a pull has ended. It stays in {@link #interrupted} until {@link #finish} is called.
   */
  synchronized void ended(Pull pull) {
    pull.running = false;
  }

  /**
   * Returns the pulls that have ended without a recorded result, because the node or the engine
   * failed.
   */
  synchronized List<Pull> interrupted() {
    return pulls.stream().filter(pull -> !pull.running).toList();
  }

  /**
   * Records the result of a pull.
   *
   * @param id the image that the reference now names; null if there is none
   * @param scope the scope of the task that has pulled; null for the default scope
   */
  synchronized void finish(Pull pull, @Nullable String id, Proof proof, @Nullable ScopeId scope) {
    if (id != null
        && !images.containsKey(id)
        && pulls.stream().anyMatch(each -> !each.before.contains(id))) {
      images.put(id, new Image());
    }
    Image image = id == null ? null : images.get(id);
    if (id != null && image != null) {
      image.removable |= pull.certain && !pull.before.contains(id);
      if (!id.equals(pull.formerId)
          || image.references.isEmpty()) { // else the name may be the operator's
        image.references.add(pull.reference);
      }
      image.isPublic |= proof == Proof.PUBLIC;
      if (proof == Proof.LOGIN && scope != null) {
        image.permittedScopes.add(scope.toString());
      }
      if (image.uses.isEmpty()) {
        image.uses.add(new ImageUse(scope, id));
      }
    }
    pulls.remove(pull);
    save();
  }

  /**
   * Records that a task uses an image. If its tag named another image before, a spec with that tag
   * no longer reaches the other image, so the use remains there under the image's id.
   */
  synchronized void used(ImageUse use, String id) {
    images.forEach(
        (otherId, other) -> {
          if (!otherId.equals(id) && other.uses.remove(use)) {
            other.uses.add(new ImageUse(use.scope(), otherId));
          }
        });
    Image image = images.get(id);
    if (image != null) {
      image.uses.add(use);
      image.unneededSince = null;
    }
    save();
  }

  /** Returns the uses of all removable images. Does not block. */
  List<ImageUse> uses() {
    return uses;
  }

  /**
   * Takes the leader's answer, and returns the images that may be removed, the longest unneeded
   * first.
   */
  synchronized List<Unneeded> judge(Set<ImageUse> unneeded, Set<ImageUse> abandoned, Instant now) {
    List<Unneeded> found = new ArrayList<>();
    images.forEach(
        (id, image) -> {
          if (image.removable
              && image.uses.stream()
                  .allMatch(use -> unneeded.contains(use) || abandoned.contains(use))) {
            image.unneededSince = Objects.requireNonNullElse(image.unneededSince, now);
            found.add(
                new Unneeded(
                    id,
                    Set.copyOf(image.references),
                    image.unneededSince,
                    abandoned.containsAll(image.uses)));
          } else {
            image.unneededSince = null;
          }
        });
    save();
    found.sort(Comparator.comparing(Unneeded::since));
    return found;
  }

  /** Forgets the images that match, because the engine no longer has them. */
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

  /** A full disk must not keep tasks from starting, nor images from being removed. */
  private void save() {
    collectUses();
    if (file == null) {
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
    ObjectNode root = JSON.createObjectNode();
    ArrayNode imageList = root.putArray("images");
    images.forEach(
        (id, image) -> {
          ObjectNode node =
              imageList
                  .addObject()
                  .put("id", id)
                  .put("public", image.isPublic)
                  .put("removable", image.removable);
          node.put("unneededSince", Objects.toString(image.unneededSince, ""));
          image.references.forEach(node.putArray("references")::add);
          image.permittedScopes.forEach(node.putArray("permittedScopes")::add);
          ArrayNode useList = node.putArray("uses");
          image.uses.forEach(
              use ->
                  useList
                      .addObject()
                      .put("scope", Objects.toString(use.scope(), ""))
                      .put("image", use.image()));
        });
    ArrayNode pullList = root.putArray("pulls");
    pulls.forEach(
        pull ->
            pull.before.forEach(
                pullList.addObject().put("reference", pull.reference).putArray("before")::add));
    return root;
  }

  private void read(JsonNode root) {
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
      images.put(node.required("id").asText(), image);
    }
    // The operator may have loaded the image of such a pull while the node was down.
    root.path("pulls")
        .forEach(
            node ->
                pulls.add(
                    new Pull(
                        node.path("reference").asText(),
                        texts(node.path("before")),
                        false,
                        false)));
  }

  private static Set<String> texts(JsonNode array) {
    Set<String> texts = new TreeSet<>();
    array.forEach(text -> texts.add(text.asText()));
    return texts;
  }
}

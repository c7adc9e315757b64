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
 * Records which images a node has pulled, and for which scopes. This information is used for two
 * decisions:
 *
 * <ul>
 *   <li>A scope may run a pulled image only if its own pull of that image has succeeded, or if the
 *       image needs no registry credentials.
 *   <li>Only images that the node has pulled are ever removed.
 * </ul>
 *
 * <p>An image without an entry is assumed to have been installed by the operator. Every task may
 * run such an image, and it is never removed.
 *
 * <p>A pull is recorded before it begins. Otherwise, the image would be mistaken for one of the
 * operator's between the end of the pull and the creation of its entry. A crash at that moment
 * would make the mistake permanent.
 *
 * <p>This class is thread-safe. Methods that change the information block until it has been written
 * to the file.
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

    /**
     * Whether it is certain that an image which is not in {@link #before} was fetched by a pull,
     * and not loaded by the operator. Only then may the image be removed later.
     */
    private final boolean certain;

    private boolean running;

    /**
     * The id of the image that {@link #reference} pointed to before the pull, or null if there was
     * no such image or it is unknown.
     */
    private @Nullable String formerId;

    private Pull(String reference, Set<String> before, boolean certain, boolean running) {
      this.reference = reference;
      this.before = before;
      this.certain = certain;
      this.running = running;
    }
  }

  /** What a pull has proved about the right to access an image in its registry. */
  enum Proof {
    /**
     * The pull proves nothing, because it failed or the engine may not have contacted the registry.
     */
    NONE,
    /** The registry has accepted the credentials of the scope whose task pulled the image. */
    LOGIN,
    /** The registry serves the image without credentials. */
    PUBLIC
  }

  /**
   * An image that the swarm no longer needs.
   *
   * @param references the names under which the node has pulled the image
   * @param since the time at which the leader first reported the image as unneeded
   * @param abandoned whether all scopes that have used the image have been removed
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
   * Loads the information about pulled images from a file, if that file exists.
   *
   * @param file the file to load and update, or null to keep the information only in memory
   * @throws UnavailableException if the file exists but cannot be read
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
   * Converts an image reference to the form in which the engine lists it. That form omits the
   * default registry, and has either a tag or a digest.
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
   * @param reference the name by which the task refers to the image
   * @param tags all tags of the image. A tag that no pull has created is assumed to be set by the
   *     operator, and every scope may run the image under that tag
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
   * @param formerId the id of the image that the reference currently points to, or null if there is
   *     none
   * @param before the ids of the images that the engine currently has
   * @param complete whether {@code before} contains all images of the engine. If it does not, this
   *     pull does not mark its image as removable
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
   * Records that a pull is no longer running. Unless {@link #finish} has recorded the pull's
   * result, {@link #interrupted} returns the pull from now on.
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
   * @param id the id of the image that the pulled reference now points to, or null if there is none
   * @param scope the scope of the task for which the image was pulled, or null for the default
   *     scope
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
          // A name that pointed to this image before the pull may have been set by the operator. It
          // is recorded as pulled only if the image has no recorded name yet.
          || image.references.isEmpty()) {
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
   * Records that a task uses the image with the given id.
   *
   * <p>The task's tag may previously have pointed to another image. Specs with that tag no longer
   * need the other image, so the other image's recorded use is changed to refer to its id instead
   * of the tag.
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

  /**
   * Returns the scopes and references under which tasks have used the images that this node may
   * remove. This method does not block.
   */
  List<ImageUse> uses() {
    return uses;
  }

  /**
   * Applies the leader's report on which image uses are obsolete, and returns the images that have
   * no other uses and may be removed. The image that has been unneeded for the longest time comes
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
    // Restores the unfinished pulls with the flag 'certain' cleared, so that they mark no image as
    // removable. The operator may have loaded the image while the node was down.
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

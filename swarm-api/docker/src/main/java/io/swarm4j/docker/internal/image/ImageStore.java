package io.swarm4j.docker.internal.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.internal.ImageReference;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads and deletes the images of one container engine. Ids are returned with their algorithm, and
 * names in {@linkplain #normalized normalized} form. This class is thread-safe, and its methods
 * block.
 */
public record ImageStore(EngineConnection engine) {

  /**
   * An image on the engine.
   *
   * @param names the image's tags and its references by digest
   * @param lastNamed when the image was last tagged. The containerd image store also counts pulls
   *     and loads. The value is {@link Instant#MIN} if the engine does not report it
   */
  public record Image(String id, Set<String> names, Instant lastNamed) {
    public static Image of(InspectImageResponse found) {
      Object metadata = found.getRawValues() == null ? null : found.getRawValues().get("Metadata");
      return new Image(
          withAlgorithm(String.valueOf(found.getId())),
          namesOf(listedNames(found)),
          metadata instanceof Map<?, ?> fields
              ? parse(String.valueOf(fields.get("LastTagTime"))).orElse(Instant.MIN)
              : Instant.MIN);
    }

    boolean hasTag() {
      return names.stream().anyMatch(name -> !name.contains("@"));
    }
  }

  /** A container of any program, and the id of the image from which it was created. */
  record Holder(String container, String image, boolean hasExited) {}

  /**
   * An event of the engine about an image.
   *
   * @param action the engine's name for the event, such as {@code pull}, {@code load} or {@code
   *     tag}
   * @param id the image's id, which a pull event does not have
   * @param name the reference that was pulled, or the tag that was set
   */
  record Event(String action, String id, String name, Instant at) {}

  /**
   * Converts an image reference to the form in which the engine lists it. That form omits the
   * default registry, and has either a tag or a digest.
   */
  static String normalized(String reference) {
    return new ImageReference(reference).asListed();
  }

  /** Returns a normalized name without its tag or digest. */
  static String repository(String name) {
    return name.substring(0, name.contains("@") ? name.indexOf('@') : name.lastIndexOf(':'));
  }

  /**
   * Checks whether an image has a tag or digest in the repository that a reference names. The
   * normalized names do not show that, because they can take a path on Docker Hub for a registry.
   */
  static boolean isInRepository(InspectImageResponse found, String reference) {
    return listedNames(found).anyMatch(new ImageReference(reference)::hasRepositoryOf);
  }

  private static Stream<String> listedNames(InspectImageResponse found) {
    return Stream.of(found.getRepoTags(), found.getRepoDigests())
        .filter(Objects::nonNull)
        .flatMap(List::stream);
  }

  /** Inspects an image. The result is empty if the engine does not have the image. */
  Optional<InspectImageResponse> find(String image) {
    try {
      return Optional.of(engine.calls().inspectImageCmd(image).exec());
    } catch (NotFoundException absent) {
      return Optional.empty();
    }
  }

  /** Lists all images. The result is empty if the engine refuses the request. */
  Optional<List<Image>> images() {
    return array("/images/json?all=1").map(all -> all.stream().map(ImageStore::listed).toList());
  }

  private static Image listed(JsonNode entry) {
    List<String> names = new ArrayList<>();
    entry.path("RepoTags").forEach(name -> names.add(name.asText()));
    entry.path("RepoDigests").forEach(name -> names.add(name.asText()));
    return new Image(
        withAlgorithm(entry.path("Id").asText()), namesOf(names.stream()), Instant.MIN);
  }

  /** Lists all containers. The result is empty if the engine refuses the request. */
  Optional<List<Holder>> holders() {
    return array("/containers/json?all=1")
        .map(all -> all.stream().map(ImageStore::holder).toList());
  }

  private static Holder holder(JsonNode entry) {
    return new Holder(
        entry.path("Id").asText(),
        withAlgorithm(entry.path("ImageID").asText()),
        entry.path("State").asText().equals("exited"));
  }

  private Optional<List<JsonNode>> array(String path) {
    EngineConnection.Answer answer = engine.get(path, Map.of());
    List<JsonNode> entries = new ArrayList<>();
    answer.json().forEach(entries::add);
    return answer.status() == 200 && answer.json().isArray()
        ? Optional.of(entries)
        : Optional.empty();
  }

  /**
   * Returns the image events that the engine still has, oldest first. Docker keeps its latest 256
   * events of all kinds. Podman is not asked, because its events have another form.
   */
  List<Event> events(Instant until) {
    if (engine.isPodman()) {
      return List.of();
    }
    String path =
        String.format(
            Locale.ROOT,
            "/events?since=1&until=%d.%09d&filters=%s",
            until.getEpochSecond(),
            until.getNano(),
            URLEncoder.encode("{\"type\":[\"image\"]}", UTF_8));
    List<Event> events = new ArrayList<>();
    for (JsonNode event : engine.getSequence(path)) {
      String action = event.path("Action").asText();
      String actor = event.at("/Actor/ID").asText();
      String name = action.equals("pull") ? actor : event.at("/Actor/Attributes/name").asText();
      Instant at = Instant.ofEpochSecond(0, event.path("timeNano").asLong());
      events.add(new Event(action, actor, normalized(name), at));
    }
    return events;
  }

  /** Returns the time on the engine's clock, which stamps its images and events. */
  public Optional<Instant> clock() {
    return parse(engine.get("/info", Map.of()).json().path("SystemTime").asText());
  }

  /** Deletes one name of an image, or an image without names. The deletion is never forced. */
  void delete(String name) {
    try {
      engine.calls().removeImageCmd(name).withNoPrune(true).exec();
    } catch (NotFoundException gone) {
      // The engine already deleted this name when another name of the image was removed.
    }
  }

  private static Set<String> namesOf(Stream<String> listed) {
    return new LinkedHashSet<>(
        listed.filter(name -> !name.startsWith("<none>")).map(ImageStore::normalized).toList());
  }

  private static String withAlgorithm(String id) {
    return id.contains(":") ? id : "sha256:" + id;
  }

  private static Optional<Instant> parse(String time) {
    try {
      return Optional.of(OffsetDateTime.parse(time).toInstant());
    } catch (DateTimeParseException absent) {
      return Optional.empty();
    }
  }
}

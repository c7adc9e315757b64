package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the optional fields that a client omitted from a service spec, so that responses omit them
 * too. Some clients compare the response with their request, and would treat an added default as a
 * change.
 */
final class OmittedFields {
  static final String TARGET_PORT = "TargetPort";

  private static final String TEMPLATE = "TaskTemplate";

  /**
   * The optional fields of a service spec for which this class records whether the client omitted
   * them, keyed by path. If the client did not omit such a field, responses contain it even when
   * its value is an empty object or 0.
   */
  private static final Map<String, Place> KNOWN =
      Stream.of(
              TEMPLATE + ".ContainerSpec.DNSConfig",
              TEMPLATE + ".Placement",
              TEMPLATE + ".Resources",
              TEMPLATE + ".Resources.Limits",
              TEMPLATE + ".Resources.Reservations",
              TEMPLATE + ".RestartPolicy.Window")
          .collect(Collectors.toUnmodifiableMap(path -> path, Place::of));

  /**
   * The location of a field in a serialized spec, as a pointer to its parent object and the field's
   * name.
   */
  private record Place(JsonPointer parent, String name) {
    static Place of(String path) {
      JsonPointer whole =
          JsonPointer.compile("/" + path.replace("[", "/").replace("]", "").replace('.', '/'));
      return new Place(whole.head(), whole.last().getMatchingProperty());
    }
  }

  private OmittedFields() {}

  /**
   * Returns the sorted paths of the optional fields that the client omitted from a service spec.
   * Only the fields that this class can remove from a response are included.
   */
  static List<String> of(Fields spec) {
    return spec.leftOut().stream()
        .filter(path -> KNOWN.containsKey(path) || path.endsWith(TARGET_PORT))
        .sorted()
        .toList();
  }

  /**
   * Removes the omitted fields from the serialized spec, unless they have been given a value since.
   */
  static void removeFrom(ObjectNode json, ServiceSpec spec) {
    List<String> paths = spec.leftOut();
    // Iterate backwards, so that nested fields are removed before their parent objects.
    for (int last = paths.size() - 1; last >= 0; last--) {
      String path = paths.get(last);
      Place known = KNOWN.get(path);
      Place place = known == null ? Place.of(path) : known;
      if (json.at(place.parent()) instanceof ObjectNode parent
          && hasDefaultValue(parent, place.name())) {
        parent.remove(place.name());
      }
    }
  }

  /**
   * Removes the fields that the client omitted from a serialized {@code TaskTemplate}, and returns
   * the template.
   */
  static ObjectNode removeFromTask(ObjectNode task, ServiceSpec spec) {
    ObjectNode whole = Json.object();
    whole.set(TEMPLATE, task);
    removeFrom(whole, spec);
    return task;
  }

  private static boolean hasDefaultValue(ObjectNode parent, String name) {
    JsonNode value = parent.path(name);
    return name.equals(TARGET_PORT)
        ? value.asInt() == parent.path("PublishedPort").asInt()
        // A swappiness of 0 is an explicit setting, not an empty value.
        : Fields.isEmpty(value) && !value.has("MemorySwappiness");
  }
}

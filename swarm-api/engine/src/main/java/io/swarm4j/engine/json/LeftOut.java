package io.swarm4j.engine.json;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a client left out of a {@code ServiceSpec} and therefore does not get back, though others
 * do: some compare the answer with what they have sent.
 */
final class LeftOut {
  static final String TARGET_PORT = "TargetPort";

  private static final String TEMPLATE = "TaskTemplate";

  /** Others get these as empty objects, or 0. */
  private static final Map<String, Place> KNOWN =
      Stream.of(
              TEMPLATE + ".ContainerSpec.DNSConfig",
              TEMPLATE + ".Placement",
              TEMPLATE + ".Resources",
              TEMPLATE + ".Resources.Limits",
              TEMPLATE + ".Resources.Reservations",
              TEMPLATE + ".RestartPolicy.Window")
          .collect(Collectors.toUnmodifiableMap(path -> path, Place::of));

  /** Where a field is in a spec. */
  private record Place(JsonPointer parent, String name) {
    static Place of(String path) {
      JsonPointer whole =
          JsonPointer.compile("/" + path.replace("[", "/").replace("]", "").replace('.', '/'));
      return new Place(whole.head(), whole.last().getMatchingProperty());
    }
  }

  private LeftOut() {}

  /** Their paths in a spec that was read. */
  static List<String> of(Fields spec) {
    return spec.leftOut().stream()
        .filter(path -> KNOWN.containsKey(path) || path.endsWith(TARGET_PORT))
        .sorted()
        .toList();
  }

  /** Removes them from a spec that was written, unless they say something by now. */
  static void removeFrom(ObjectNode json, ServiceSpec spec) {
    List<String> paths = spec.leftOut();
    for (int last = paths.size() - 1; last >= 0; last--) { // what is in an object comes after it
      String path = paths.get(last);
      Place known = KNOWN.get(path);
      Place place = known == null ? Place.of(path) : known;
      if (json.at(place.parent()) instanceof ObjectNode parent
          && saysNothing(parent, place.name())) {
        parent.remove(place.name());
      }
    }
  }

  /** The same for the template of its tasks alone. */
  static ObjectNode removeFromTask(ObjectNode task, ServiceSpec spec) {
    ObjectNode whole = Json.object();
    whole.set(TEMPLATE, task);
    removeFrom(whole, spec);
    return task;
  }

  private static boolean saysNothing(ObjectNode parent, String name) {
    JsonNode value = parent.path(name);
    return name.equals(TARGET_PORT)
        ? value.asInt() == parent.path("PublishedPort").asInt()
        : Fields.isEmpty(value) && !value.has("MemorySwappiness"); // where 0 is a setting
  }
}

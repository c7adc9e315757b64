package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A spec together with the position in the compose file from which it was read. */
record Placed<T>(T spec, Value at) {

  static <T> List<T> specs(List<Placed<T>> placed) {
    return placed.stream().map(Placed::spec).toList();
  }

  static <T> List<Value> places(List<Placed<T>> placed) {
    return placed.stream().map(Placed::at).toList();
  }

  /**
   * Adds a spec and its position in the compose file to the map, unless the spec is null. If the
   * map already has an equal spec, the new one is ignored with a warning. In strict mode, the
   * warning is an error.
   */
  static <T> void add(Map<T, Value> placed, @Nullable T spec, Value at) {
    if (spec != null && placed.putIfAbsent(spec, at) != null) {
      at.drop(Code.DUPLICATE, "", "the entry duplicates an earlier entry; remove one of them");
    }
  }

  /** Converts a map from specs to their positions into a list in the same order. */
  static <T> List<Placed<T>> all(Map<T, Value> placed) {
    return placed.entrySet().stream()
        .map(entry -> new Placed<>(entry.getKey(), entry.getValue()))
        .toList();
  }
}

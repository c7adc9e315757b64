package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.dataplane.Difference;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Helpers that compare desired values with the values in the kernel, and append each difference to
 * a list.
 */
final class Differences {
  private Differences() {}

  static void add(String place, String intended, String actual, List<Difference> found) {
    if (!actual.equals(intended)) {
      found.add(new Difference(place, intended, actual));
    }
  }

  static void add(
      String place,
      Map<String, String> intended,
      Map<String, String> actual,
      List<Difference> found) {
    intended.forEach((key, value) -> {
      String present = actual.get(key);
      if (present == null) {
        found.add(new Difference(place + key, value.isEmpty() ? "present" : value, ""));
      } else if (!present.equals(value)) {
        found.add(new Difference(place + key, value, present));
      }
    });
    actual.forEach((key, value) -> {
      if (!intended.containsKey(key)) {
        found.add(new Difference(place + key, "", value.isEmpty() ? "present" : value));
      }
    });
  }

  static void add(String place, NamespaceTools where, NatTable intended, List<Difference> found) {
    Map<String, Map<String, String>> actual = NftListing.read(where.table(intended.family()));
    Set<String> maps = new HashSet<>(intended.elements().keySet());
    maps.addAll(actual.keySet());
    maps.removeAll(StaleFlows.SETS);
    maps.removeAll(DroppedQueries.SETS);
    found.addAll(DroppedQueries.differences(actual));
    for (String map : maps.stream().sorted().toList()) {
      add(
          place + ", " + map + " ",
          intended.elements().getOrDefault(map, Map.of()),
          actual.getOrDefault(map, Map.of()),
          found);
    }
  }
}

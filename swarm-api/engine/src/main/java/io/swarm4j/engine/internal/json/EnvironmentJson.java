package io.swarm4j.engine.internal.json;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.ContainerSpecBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Converts the Engine API's {@code Env} list to and from the model, preserving the order of the
 * entries. An entry is either {@code NAME=value}, or a bare {@code NAME}, which unsets a variable
 * of the image.
 */
final class EnvironmentJson {
  private EnvironmentJson() {}

  static void read(List<String> entries, ContainerSpecBuilder spec) {
    Map<String, String> values = new LinkedHashMap<>();
    Set<String> hidden = new LinkedHashSet<>();
    Set<String> order = new LinkedHashSet<>();
    for (String entry : entries) {
      int equals = entry.indexOf('=');
      String name = equals < 0 ? entry : entry.substring(0, equals);
      order.add(name);
      if (equals < 0) { // As in Docker, the last entry for a name wins.
        values.remove(name);
        hidden.add(name);
      } else {
        hidden.remove(name);
        values.put(name, entry.substring(equals + 1));
      }
    }
    boolean sorted = List.copyOf(order).equals(List.copyOf(new TreeSet<>(order)));
    spec.env(values)
        .hiddenEnv(List.copyOf(hidden))
        .envOrder(sorted ? List.of() : List.copyOf(order));
  }

  static List<String> write(ContainerSpec spec) {
    Collection<String> names = new TreeSet<>(spec.env().keySet());
    names.addAll(spec.hiddenEnv());
    List<String> ordered = new ArrayList<>(names);
    ordered.sort(Comparator.comparingInt(name -> place(spec.envOrder(), name)));
    return ordered.stream()
        .map(name -> spec.env().containsKey(name) ? name + "=" + spec.env().get(name) : name)
        .toList();
  }

  /**
   * Returns the sort position of a variable. Variables that are not in the recorded order, such as
   * those added through the Java API, come last.
   */
  private static int place(List<String> order, String name) {
    int place = order.indexOf(name);
    return place < 0 ? order.size() : place;
  }
}

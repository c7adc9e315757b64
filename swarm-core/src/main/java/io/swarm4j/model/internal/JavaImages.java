package io.swarm4j.model.internal;

import io.swarm4j.model.NodeDescription;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Tells the Java code that a node has registered from its programs and processes. A node that can
 * start processes has the engine label {@link #LIMITS}, and lists its Java code in a further label.
 */
public final class JavaImages {
  public static final String LIMITS = "swarm4j.limits";

  /** The engine version of a node that simulates its tasks. */
  public static final String SIMULATOR = "swarm4j-simulated";

  private static final String LABEL = "swarm4j.java-images";

  private JavaImages() {}

  /** Returns the engine labels for a node that combines the given runtimes. */
  public static Map<String, String> labels(List<NodeDescription> runtimes) {
    Map<Boolean, List<String>> byKind =
        runtimes.stream()
            .collect(
                Collectors.partitioningBy(
                    JavaImages::startsProcesses,
                    Collectors.flatMapping(
                        runtime -> registered(runtime).stream(), Collectors.toList())));
    List<String> processes = byKind.getOrDefault(true, List.of());
    String java =
        byKind.getOrDefault(false, List.of()).stream()
            .filter(image -> !processes.contains(image))
            .collect(Collectors.joining(","));
    return runtimes.stream().anyMatch(JavaImages::startsProcesses) && !java.isEmpty()
        ? Map.of(LABEL, java)
        : Map.of();
  }

  /**
   * Checks whether a node simulates a normalized image, or has registered Java code under its name.
   */
  public static boolean runsInJvm(NodeDescription node, String image) {
    if (node.engineVersion().equals(SIMULATOR)) {
      return true;
    }
    return startsProcesses(node)
        ? List.of(node.engineLabels().getOrDefault(LABEL, "").split(",", -1)).contains(image)
        : registered(node).contains(image);
  }

  private static boolean startsProcesses(NodeDescription node) {
    return node.engineLabels().containsKey(LIMITS);
  }

  private static List<String> registered(NodeDescription node) {
    return node.images() == null ? List.of() : node.images().registered();
  }
}

package io.swarm4j.compose;

import java.util.ArrayList;
import java.util.List;

/**
 * Disarms the keys under {@code deploy} that Docker Compose ignores, and that could keep a
 * container of a test from starting or multiply it.
 */
final class SwarmOnlyKeys {
  private static final String DEPLOY = "deploy";
  private static final List<String> RESERVATIONS = List.of(DEPLOY, "resources", "reservations");

  private SwarmOnlyKeys() {}

  /** Returns the service without the keys that restrict or multiply its tasks. */
  static Yaml relax(Yaml service, ReadContext reading) {
    Yaml result = Tree.withoutAt(constraintsAsWishes(service), List.of(DEPLOY), "endpoint_mode");
    String mode = reading.interpolateQuietly(service, DEPLOY, "mode");
    if (mode.equals("global")) {
      result = Tree.withoutAt(result, List.of(DEPLOY), "mode");
    } else if (mode.equals("global-job")) {
      result = Tree.with(result, Tree.scalar(service.mark(), "replicated-job"), DEPLOY, "mode");
    }
    Yaml memory = Tree.get(service, DEPLOY, "resources", "reservations", "memory");
    if (memory != null) {
      // Compose passes this reservation to the engine as a soft limit.
      result = Tree.with(result, memory, "mem_reservation");
    }
    return Tree.withoutAt(result, RESERVATIONS, "cpus", "memory", "generic_resources");
  }

  /** Turns the constraints into preferences, so that they still select a node that matches. */
  private static Yaml constraintsAsWishes(Yaml service) {
    List<String> placement = List.of(DEPLOY, "placement");
    Yaml result = Tree.withoutAt(service, placement, "max_replicas_per_node");
    if (!(Tree.get(service, DEPLOY, "placement", "constraints") instanceof Yaml.Sequence list)) {
      return result;
    }
    String[] prefer = {DEPLOY, ExtensionReader.SWARM4J, "prefer"};
    List<Yaml> wishes = new ArrayList<>(Tree.items(Tree.get(service, prefer)));
    wishes.addAll(list.items());
    return Tree.with(
        Tree.withoutAt(result, placement, "constraints"),
        Tree.sequence(list.mark(), wishes),
        prefer);
  }
}

package io.swarm4j.internal.nodes;

import io.swarm4j.model.Reason;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.orchestrator.internal.Capacity;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.VolumeFindings;
import io.swarm4j.volume.internal.WriterWarnings;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the problems that the doctor reads from the state of the whole swarm. */
public final class SwarmFindings {
  /** The place of each such problem in a diagnosis. The problem's own text names its subject. */
  public static final String PLACE = "swarm";

  private static final String REMEDY = "see docs/troubleshooting.md";

  private SwarmFindings() {}

  static List<Difference> of(State state, Capacity capacity) {
    Stream<String> nodes =
        state.nodes().stream()
            .filter(node -> !node.trouble().isEmpty())
            .map(node -> "node " + node.hostname() + ": " + node.trouble())
            .sorted();
    return Stream.of(
            nodes,
            capacity.slotLimits(state).entrySet().stream()
                .map(limit ->
                    capacity.describeLimit(
                        Objects.requireNonNull(state.service(limit.getKey())), limit.getValue())),
            allocations(state),
            VolumeFindings.all(state).stream(),
            WriterWarnings.findings(state).stream())
        .flatMap(Function.identity())
        .map(problem -> new Difference(PLACE, "", problem, REMEDY))
        .toList();
  }

  /**
   * Describes each service whose tasks wait for the allocation of a network, an address or a port.
   */
  private static Stream<String> allocations(State state) {
    return state.tasks().stream()
        .filter(
            task -> task.isDesiredAlive() && task.status().reason() instanceof Reason.Allocation)
        .map(task ->
            "service "
                + (task.scope().isEmpty() ? "" : task.scope() + "/")
                + state.specOf(task).name()
                + " is waiting: "
                + task.status().err())
        .distinct()
        .sorted();
  }
}

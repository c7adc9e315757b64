package io.swarm4j.sim;

import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.Volume;
import io.swarm4j.store.View;
import java.util.List;

/**
 * Plays the user whose task waits for a decision about a volume. Such a wait is right if another
 * service has kept the data of the task's slot number on another node, because the swarm cannot
 * tell which copy is meant. Any other wait for a volume is left as it is, and fails the run.
 */
final class VolumeDecisions {
  private VolumeDecisions() {}

  /** Lets the waiting services only prefer their data, and returns whether there were any. */
  static boolean make(SimulatedCluster cluster) {
    View view = cluster.view();
    List<String> services =
        view.tasks().stream()
            .filter(task -> task.isDesiredAlive() && task.scope().isEmpty())
            .filter(task -> awaitsDecision(view, task))
            .map(task -> view.specOf(task).name())
            .distinct()
            .toList();
    services.forEach(name ->
        Users.update(cluster, name, spec -> spec.withLabel("swarm4j.moves.local-data", "prefers")));
    return !services.isEmpty();
  }

  private static boolean awaitsDecision(View view, Task task) {
    return task.status().reason() instanceof Reason.AwaitingVolume awaited
        && view.in(task.scope()).volumes().stream()
            .filter(copy -> copy.name().equals(awaited.volume()))
            .filter(copy -> !copy.home().equals(task.nodeId()))
            .flatMap(copy -> copy.claims().stream())
            .anyMatch(claim -> isRival(claim, view.specOf(task), task.slot()));
  }

  /** Checks whether another service's claim has a slot's number. All slots of a job count as 1. */
  private static boolean isRival(Volume.Claim claim, ServiceSpec spec, SlotKey slot) {
    return !claim.service().equals(spec.name())
        && claim.slot() instanceof SlotKey.Numbered theirs
        && slot instanceof SlotKey.Numbered own
        && Math.max(1, theirs.number()) == (spec.mode().isJob() ? 1 : own.number());
  }
}

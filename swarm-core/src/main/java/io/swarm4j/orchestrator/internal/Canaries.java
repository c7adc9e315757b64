package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Hold;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Manages the extra slots in which canary tasks run a new spec before that spec is promoted. Canary
 * slots are numbered, even in a global service, and {@link ReplicatedServices} keeps them filled
 * like ordinary slots.
 */
final class Canaries {
  private Canaries() {}

  /**
   * Returns the number of canaries that the update policy requires at the service's current size.
   */
  static int wanted(State state, Service service, Placements placements) {
    int tasks =
        service.spec().mode() instanceof ServiceMode.Replicated mode
            ? mode.replicas()
            : (int)
                state.nodes().stream()
                    .filter(node -> !node.mustBeEmpty())
                    .filter(node -> placements.allows(service.spec(), node))
                    .count();
    return service.spec().effectiveUpdate().canariesOf(tasks);
  }

  /**
   * Changes the number of canary slots to {@code count}. Removes the tasks of surplus slots, and
   * canary tasks that run an outdated spec.
   *
   * @return the service with its new canary slots; the caller must store it
   */
  static Service resize(Transaction tx, Service service, int count) {
    Hold hold = service.hold();
    List<Integer> slots = new ArrayList<>();
    for (int number : service.canarySlots()) {
      List<Task> tasks = tasks(tx, service, number);
      boolean stays = hold != null && slots.size() < count;
      if (stays) {
        slots.add(number);
      }
      for (Task task : tasks) {
        if (hold == null || !stays || task.specVersion() < hold.version()) {
          TaskWrites.remove(tx, task, "no longer a canary");
        }
      }
    }
    for (int number = 1; slots.size() < count; number++) {
      if (tasks(tx, service, number).isEmpty() && !slots.contains(number)) {
        slots.add(number);
      }
    }
    return service.withCanarySlots(slots);
  }

  private static List<Task> tasks(State state, Service service, int slot) {
    return state.tasksIn(service.id(), new SlotKey.Numbered(slot));
  }

  /** Returns the canary tasks that are ready to serve traffic, at most one for each slot. */
  static List<Task> ready(State state, Service service) {
    return service.canarySlots().stream()
        .flatMap(slot -> tasks(state, service, slot).stream().filter(Canaries::serves).limit(1))
        .toList();
  }

  private static boolean serves(Task task) {
    return task.isDesiredAlive() && task.status().isServing() && !LostNodes.isCutOff(task);
  }

  /**
   * Checks whether the task's stored status can be trusted to be up to date. That is the case only
   * while the task's node is ready. After a change of leader, a node is not ready until it has
   * registered with the new leader.
   */
  static boolean isConfirmed(Transaction state, Task task) {
    Node node = PendingStarts.nodeOf(state, task);
    return node != null && node.status().state() == Node.NodeState.READY;
  }

  /**
   * Returns the canary tasks that have exited or failed without being stopped, at most one for each
   * slot.
   */
  static List<Task> failed(State state, Service service) {
    return service.canarySlots().stream()
        .flatMap(slot ->
            tasks(state, service, slot).stream()
                .filter(task -> task.desiredState() != TaskState.REMOVE)
                .filter(TaskEnds::keepsResult)
                .limit(1))
        .toList();
  }

  /**
   * Turns the canary tasks into ordinary replicas. Old replicas that then exceed the replica count
   * are removed in the same transaction, starting with those that serve no traffic.
   *
   * <p>For a global service, the canaries are removed instead, because each of its tasks is bound
   * to a node.
   *
   * @return the service without canary slots; the caller must store it
   */
  static Service adopt(Transaction tx, Service service) {
    if (!(service.spec().mode() instanceof ServiceMode.Replicated mode)) {
      return resize(tx, service, 0);
    }
    List<SlotKey> old = new ArrayList<>();
    for (SlotKey slot : tx.slotsOf(service.id())) {
      if (!service.isCanary(slot)
          && tx.tasksIn(service.id(), slot).stream().anyMatch(Task::isDesiredAlive)) {
        old.add(slot);
      }
    }
    old.sort(
        Comparator.comparing((SlotKey slot) ->
                tx.tasksIn(service.id(), slot).stream().anyMatch(Canaries::serves))
            .thenComparing(Comparator.reverseOrder()));
    int canaries = service.canarySlots().size();
    int surplus = Math.min(canaries, old.size() + canaries - mode.replicas());
    for (SlotKey slot : old.subList(0, Math.max(0, surplus))) {
      tx.tasksIn(service.id(), slot)
          .forEach(task -> TaskWrites.remove(tx, task, "replaced by a promoted canary"));
    }
    return service.withCanarySlots(List.of());
  }
}

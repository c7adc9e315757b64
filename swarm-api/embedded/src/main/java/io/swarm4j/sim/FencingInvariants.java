package io.swarm4j.sim;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.volume.internal.SharedStorage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * Checks the guarantees of services with the disconnect policy {@code Fence}. No replica of such a
 * service may ever run two tasks at once, and each new task of a replica must have a higher fencing
 * token.
 *
 * <p>The check observes the tasks that actually run, not the managers' view of them. It therefore
 * also covers machines that were removed from the swarm or whose disk was copied.
 */
final class FencingInvariants {
  static final String ONE_HOLDER = "a fenced slot has one task that runs at most";
  static final String RISING_TOKENS = "every start in a fenced slot has a higher token";

  static final String ONE_WRITER = "no task writes to the storage of a running single writer";

  private final BiConsumer<String, String> breach;
  private final BiPredicate<String, SimulatedContainer> isOfMember;
  private final List<Holder> writers = new ArrayList<>();
  private final Map<Slot, List<Holder>> holders = new HashMap<>();
  private final Map<Slot, Long> tokens = new HashMap<>();
  private final Set<TaskId> unguarded = new HashSet<>();
  private long restoredAt;

  /**
   * Identifies a replica position, such as {@code web.2}, that must never run two tasks at once.
   * The service is identified by name, so the key stays the same when the service is removed and
   * created again.
   */
  private record Slot(String scope, String service, SlotKey key, int iteration) {}

  private record Holder(String machine, SimulatedContainer container) {}

  /**
   * Creates the checks for one swarm.
   *
   * @param breach receives the name of each violated invariant and a description of the violation
   * @param isOfMember checks whether a container on a machine belongs to a node of the swarm, as
   *     opposed to a removed node or to a machine that a copy has replaced
   */
  FencingInvariants(
      BiConsumer<String, String> breach, BiPredicate<String, SimulatedContainer> isOfMember) {
    this.isOfMember = isOfMember;
    this.breach = breach;
  }

  /**
   * Records that nothing can currently stop these tasks, because their node's agent was killed or
   * paused. From now on, the check for overlapping tasks counts such a task only until its lease
   * expires.
   */
  void unguarded(Collection<TaskId> tasks) {
    unguarded.addAll(tasks);
  }

  void guarded(TaskId task) {
    unguarded.remove(task);
  }

  /**
   * Stops tracking the tasks of a machine that an operator has removed by force. Two tasks of the
   * same replica must normally never run at the same time, but a forced removal waives that
   * guarantee.
   */
  void forced(String machine) {
    writers.removeIf(writer -> writer.machine().equals(machine));
    holders.values().forEach(all -> all.removeIf(holder -> holder.machine().equals(machine)));
  }

  /** Records that a backup was restored, whose state continues at the given revision. */
  void restored(long revision) {
    restoredAt = revision;
  }

  void starting(String machine, SimulatedContainer container) {
    checkWriters(new Holder(machine, container));
    Task task = container.context().task();
    if (!container.context().service().isFenced() || !isAtWork(container)) {
      return;
    }
    Slot slot =
        new Slot(task.scope(), container.context().service().name(), task.slot(), task.iteration());
    String start = "task " + task.id() + " starts on " + machine;
    Long before = tokens.put(slot, task.generation());
    if (before != null && before >= task.generation()) {
      breach.accept(RISING_TOKENS, start + " with token " + task.generation() + " after " + before);
    }
    List<Holder> earlier = holders.computeIfAbsent(slot, _ -> new ArrayList<>());
    earlier.removeIf(holder -> !holder.container().isRunning());
    for (Holder other : earlier) {
      if (isAtWork(other.container())) {
        breach.accept(
            ONE_HOLDER,
            start + " while " + other.container().task() + " runs on " + other.machine());
      }
    }
    earlier.add(new Holder(machine, container));
  }

  private boolean isAtWork(SimulatedContainer running) {
    return !unguarded.contains(running.task()) || running.holdsLease();
  }

  /**
   * Checks the running tasks regardless of their leases, because a database does not look at its
   * lease.
   */
  private void checkWriters(Holder next) {
    TaskContext context = next.container().context();
    if (context.service().task().container().mounts().isEmpty()) {
      return;
    }
    writers.removeIf(writer -> !writer.container().isRunning());
    for (Holder writer : writers) {
      TaskContext other = writer.container().context();
      if ((FenceLabels.isSingleWriter(context.service())
              || FenceLabels.isSingleWriter(other.service()))
          && other.task().scope().equals(context.task().scope())
          && storage(other).conflictsWith(storage(context))
          && !isWaived(writer, next)
          && !isWaived(next, writer)) {
        breach.accept(
            ONE_WRITER,
            "task "
                + context.task().id()
                + " starts on "
                + next.machine()
                + " while "
                + other.task().id()
                + " runs on "
                + writer.machine());
      }
    }
    writers.add(next);
  }

  private static SharedStorage storage(TaskContext context) {
    return SharedStorage.of(context.task().serviceId(), context.service(), context.task().slot());
  }

  /**
   * Checks whether the swarm cannot know of an overlap with a task that has no label, and therefore
   * no lease. The claim of such a task rests on the stored state and on the word of its node.
   */
  private boolean isWaived(Holder unlabelled, Holder other) {
    return !FenceLabels.isSingleWriter(unlabelled.container().context().service())
        && (!isOfMember.test(unlabelled.machine(), unlabelled.container())
            || predatesRestore(unlabelled)
            || predatesRestore(other));
  }

  private boolean predatesRestore(Holder holder) {
    return holder.container().context().task().generation() <= restoredAt;
  }
}

package io.swarm4j.internal.explain;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ImageNodes;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.orchestrator.internal.OutdatedTasks;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts how many tasks of a service match its current spec, and how many have ended for good. It
 * is not meant for jobs.
 *
 * @param wanted the desired number of tasks
 * @param running the number of tasks that run the current spec and are ready
 * @param completed the number of tasks that have completed and will not be restarted
 * @param givenUp the number of tasks that have failed and that the restart policy will not restart
 * @param changing whether some tasks have yet to start or be replaced
 * @param steadyAt the time at which the newest running task will have been up long enough to be
 *     considered stable
 */
public record TaskTally(
    int wanted, int running, int completed, int givenUp, boolean changing, Instant steadyAt) {

  /**
   * The default time for which a task must stay up before it is counted as running. The time is
   * long enough for a program that crashes on startup to exit, even on a busy machine.
   */
  public static final Duration DEFAULT_STEADY_TIME = Duration.ofMillis(300);

  /** A task that ran at least this long before it exited is not considered part of a crash loop. */
  private static final Duration LONG_LIFE = Duration.ofMinutes(5);

  private static final Comparator<Task> OLDEST_FIRST = Comparator.comparingLong(Task::generation);

  /**
   * Counts the tasks of a service.
   *
   * @param steady how long a task must have been running before it counts as running
   */
  static TaskTally of(View view, Service service, Duration steady, Eligibility eligibility) {
    int running = 0;
    boolean changing = false;
    boolean ended = false;
    Instant steadyAt = Instant.MIN;
    for (Task task : view.tasksOf(service.id())) {
      if (service.isCanary(task)) {
        continue; // Skips canary tasks, because they run in addition to the desired tasks.
      }
      if (!task.isDesiredAlive()) {
        ended |= TaskEnds.keepsResult(task);
      } else if (runs(view, service, task)) {
        running++;
        steadyAt = latest(steadyAt, steadyAt(view, task, steady));
      } else {
        changing = true;
      }
    }
    int wanted = wanted(view, service, eligibility);
    TaskTally tally = new TaskTally(wanted, running, 0, 0, changing, steadyAt);
    return ended && !changing ? tally.withEnded(view, service, steady, eligibility) : tally;
  }

  /**
   * Returns whether some tasks of the service have yet to start or be replaced. Unlike {@link #of},
   * this method stops at the first such task.
   */
  static boolean isChanging(View view, Service service) {
    for (Task task : view.tasksOf(service.id())) {
      if (task.isDesiredAlive() && !runs(view, service, task)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns a copy of this tally that also counts the tasks that have completed or failed and will
   * not be restarted. Only the newest task of a slot is counted, and only if no task of the slot
   * should run.
   *
   * <p>This method may also postpone {@code steadyAt}, which is the time from which the service
   * counts as stable. A task that replaces a crashed task must run for longer before it counts.
   */
  private TaskTally withEnded(
      View view, Service service, Duration steady, Eligibility eligibility) {
    int done = 0;
    int lost = 0;
    Instant proven = steadyAt;
    for (SlotKey slot : view.slotsOf(service.id())) {
      List<Task> tasks = view.tasksIn(service.id(), slot);
      tasks.sort(OLDEST_FIRST);
      // A task keeps running if the newer task that should have replaced it has failed.
      while (!tasks.getLast().isDesiredAlive() && tasks.stream().anyMatch(Task::isDesiredAlive)) {
        tasks.removeLast();
      }
      Task newest = tasks.getLast();
      if (newest.isDesiredAlive()) {
        proven = latest(proven, stableAt(view, service, tasks, steady));
      } else if (newest.desiredState() == TaskState.SHUTDOWN
          && TaskEnds.keepsResult(newest)
          && isWanted(view, eligibility, service, slot)) {
        if (isDone(service, newest) && !OutdatedTasks.isOutdated(view, service, newest)) {
          done++;
        } else if (newest.specVersion() == service.specVersion()) {
          lost++;
        }
      }
    }
    return new TaskTally(wanted, running, done, lost, changing, proven);
  }

  /**
   * Returns the time at which the newest task of a slot will have run long enough to be considered
   * stable. Merely running is not enough, because a slot in a crash loop has a running task most of
   * the time.
   *
   * <p>After one crash, the new task must run for as long as the crashed task did, but at most for
   * the update policy's monitor period. After two consecutive crashes, that cap applies only if the
   * last crashed task ran for at least {@link #LONG_LIFE}. In both cases, {@code steady} is added
   * to the required time.
   *
   * @param slot the tasks of the slot, oldest first
   */
  static Instant stableAt(View view, Service service, List<Task> slot, Duration steady) {
    int newest = slot.size() - 1;
    if (steady.isZero() || !hasCrashed(view, service, slot, newest - 1)) {
      return Instant.MIN;
    }
    Duration life = lifeOfPredecessor(view, service, slot);
    Duration watched = service.spec().effectiveUpdate().monitor();
    Duration proof =
        keepsCrashing(view, service, slot) || life.compareTo(watched) < 0 ? life : watched;
    Instant started = slot.get(newest).meta().updatedAt();
    return started.plus(steady).plus(proof.isNegative() ? Duration.ZERO : proof);
  }

  /** Returns how long the task before the newest task of a slot has run. */
  private static Duration lifeOfPredecessor(View view, Service service, List<Task> slot) {
    Task failed = slot.get(slot.size() - 2);
    Duration life = Duration.between(failed.meta().createdAt(), failed.meta().updatedAt());
    // A task that was itself a restart has waited for the restart delay before it began to run.
    return hasCrashed(view, service, slot, slot.size() - 3)
        ? life.minus(service.spec().task().effectiveRestart().delay())
        : life;
  }

  /** Checks whether the two tasks before the newest one have crashed, and the later one early. */
  private static boolean keepsCrashing(View view, Service service, List<Task> slot) {
    return hasCrashed(view, service, slot, slot.size() - 2)
        && hasCrashed(view, service, slot, slot.size() - 3)
        && lifeOfPredecessor(view, service, slot).compareTo(LONG_LIFE) < 0;
  }

  /**
   * Returns whether a replica is in a crash loop. This is the case if its previous two tasks have
   * both crashed, and its newest task is about to start or has not yet run long enough to be
   * considered stable. The tasks of a job are meant to end, so they are never in a crash loop.
   */
  static boolean isInCrashLoop(View view, Service service, SlotKey key, Instant now) {
    List<Task> slot = view.tasksIn(service.id(), key);
    slot.sort(OLDEST_FIRST);
    if (service.spec().mode().isJob() || !keepsCrashing(view, service, slot)) {
      return false;
    }
    Task newest = slot.getLast();
    return newest.isDesiredAlive()
        && (newest.state().isBefore(TaskState.RUNNING)
            ? !(newest.status().reason() instanceof Reason.NoSuitableNode)
            : stableAt(view, service, slot, DEFAULT_STEADY_TIME).isAfter(now));
  }

  /**
   * Returns whether the slot's task at {@code index} ran the current spec and exited on its own.
   * Returns false for a negative index.
   */
  private static boolean hasCrashed(View view, Service service, List<Task> slot, int index) {
    Task task = index < 0 ? null : slot.get(index);
    return task != null
        && task.state() != TaskState.REJECTED
        && TaskEnds.keepsResult(task)
        && !OutdatedTasks.isOutdated(view, service, task);
  }

  private static Instant latest(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  /**
   * Returns the time at which a running task will have run long enough to count as stable.
   *
   * <p>If the task's node has reconnected since the task was last updated, the task's status may be
   * stale. The result is then {@link #DEFAULT_STEADY_TIME} after the reconnection, which gives the
   * node time to confirm or correct the status.
   */
  private static Instant steadyAt(View view, Task task, Duration steady) {
    Instant heard = task.meta().updatedAt();
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    return node != null && node.status().since().isAfter(heard)
        ? node.status().since().plus(DEFAULT_STEADY_TIME)
        : heard.plus(steady);
  }

  /**
   * Returns whether a task runs the service's current spec and can receive traffic. A task on a
   * disconnected node does not count.
   */
  static boolean runs(View view, Service service, Task task) {
    return serves(view, task) && !OutdatedTasks.isOutdated(view, service, task);
  }

  /**
   * Returns whether a task is serving. The task's node must be connected, because the status from a
   * disconnected node may be stale.
   */
  static boolean serves(View view, Task task) {
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    return task.status().isServing() && node != null && node.status().state() == NodeState.READY;
  }

  private static boolean isDone(Service service, Task ended) {
    return ended.state() == TaskState.COMPLETE
        && service.spec().task().effectiveRestart().condition() != RestartCondition.ANY;
  }

  /**
   * Returns the number of tasks that a service should currently have. For a global service, this is
   * the number of eligible nodes.
   */
  public static int wanted(View view, Service service, Eligibility eligibility) {
    return switch (service.spec().mode()) {
      case ServiceMode.Replicated replicated -> replicated.replicas();
      case ServiceMode.ReplicatedJob job -> job.totalCompletions();
      case ServiceMode.Global _, ServiceMode.GlobalJob _ ->
          eligibleNodes(view, service, eligibility);
    };
  }

  private static int eligibleNodes(View view, Service service, Eligibility eligibility) {
    int nodes = 0;
    Service stable = service.stable();
    ImageNodes images = new ImageNodes(view.nodes(), stable.spec(), eligibility::allows);
    for (Node node : view.nodes()) {
      nodes += isWanted(view, eligibility, stable, node, images) ? 1 : 0;
    }
    return nodes;
  }

  private static boolean isWanted(
      View view, Eligibility eligibility, Service service, SlotKey slot) {
    @Nullable Node node = slot instanceof SlotKey.OnNode on ? view.node(on.node()) : null;
    return slot instanceof SlotKey.Numbered
        || (node != null
            && isWanted(
                view,
                eligibility,
                service,
                node,
                new ImageNodes(view.nodes(), service.spec(), eligibility::allows)));
  }

  /**
   * Returns whether a global service should have a task on the node. A node that is paused, is
   * rejected by a filter or lacks the image counts only if it already has a task.
   */
  private static boolean isWanted(
      View view, Eligibility eligibility, Service service, Node node, ImageNodes images) {
    return !node.mustBeEmpty()
        && eligibility.tolerates(service.spec(), node)
        && ((eligibility.allows(service.spec(), node)
                && node.spec().availability() != Availability.PAUSE
                && images.test(node))
            || view.tasksIn(service.id(), new SlotKey.OnNode(node.id())).stream()
                .anyMatch(Task::isDesiredAlive));
  }

  /**
   * Returns whether all desired tasks are running or have completed, regardless of how long they
   * have been running.
   */
  boolean isReached(Service service) {
    boolean some = wanted > 0 || !(service.spec().mode() instanceof ServiceMode.Global);
    return !changing && some && running + completed == wanted;
  }

  /**
   * Returns whether the service will stay short of tasks. This is the case if some tasks have
   * failed, the restart policy will not replace them, and no other task has yet to start or be
   * replaced.
   */
  boolean isGivenUp() {
    return !changing && givenUp > 0 && running + completed + givenUp >= wanted;
  }
}

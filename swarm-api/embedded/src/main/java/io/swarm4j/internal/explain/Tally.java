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
import io.swarm4j.orchestrator.OutdatedTasks;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of a service that is no job, counted against its current spec.
 *
 * @param wanted how many there shall be
 * @param running those that run the current spec and are ready
 * @param completed those that have done their work and are not to run again
 * @param givenUp those that failed and that the restart policy does not want to try again
 * @param changing whether others are still to come or to go
 * @param steadyAt when the youngest of those that run has run for long enough
 */
public record Tally(
    int wanted, int running, int completed, int givenUp, boolean changing, Instant steadyAt) {

  /**
   * How long a task has to run before it counts. Code that fails on its first line does so within
   * milliseconds of its start, and within this time on a busy machine, too.
   */
  public static final Duration MOMENT = Duration.ofMillis(300);

  /** Tasks that end after a longer life than this are in no crash loop. */
  private static final Duration LONG_LIFE = Duration.ofMinutes(5);

  private static final Comparator<Task> OLDEST_FIRST = Comparator.comparingLong(Task::generation);

  /**
   * Counts the tasks of a service.
   *
   * @param steady how long a task has to run before it counts
   */
  static Tally of(View view, Service service, Duration steady) {
    int running = 0;
    boolean changing = false;
    boolean ended = false;
    Instant steadyAt = Instant.MIN;
    for (Task task : view.tasksOf(service.id())) {
      if (service.isCanary(task)) {
        continue; // an extra one
      }
      if (!task.isDesiredAlive()) {
        ended |= endedByItself(task);
      } else if (runs(view, service, task)) {
        running++;
        steadyAt = latest(steadyAt, steadyAt(view, task, steady));
      } else {
        changing = true;
      }
    }
    int wanted = wanted(view, service);
    Tally tally = new Tally(wanted, running, 0, 0, changing, steadyAt);
    return ended && !changing ? tally.withEnded(view, service, steady) : tally;
  }

  /** Whether tasks are still to come or to go; the first one tells. */
  static boolean isChanging(View view, Service service) {
    for (Task task : view.tasksOf(service.id())) {
      if (task.isDesiredAlive() && !runs(view, service, task)) {
        return true;
      }
    }
    return false;
  }

  /** What slots tell whose tasks have ended by themselves. */
  private Tally withEnded(View view, Service service, Duration steady) {
    int done = 0;
    int lost = 0;
    Instant proven = steadyAt;
    for (SlotKey slot : view.slotsOf(service.id())) {
      List<Task> tasks = view.tasksIn(service.id(), slot);
      tasks.sort(OLDEST_FIRST);
      Task newest = tasks.get(tasks.size() - 1);
      if (newest.isDesiredAlive()) {
        proven = latest(proven, provenAt(view, service, tasks, steady));
      } else if (newest.desiredState() == TaskState.SHUTDOWN
          && endedByItself(newest)
          && isWanted(view, service, slot)) {
        if (isDone(service, newest) && !OutdatedTasks.isOutdated(view, service, newest)) {
          done++;
        } else if (newest.specVersion() == service.specVersion()) {
          lost++;
        }
      }
    }
    return new Tally(wanted, running, done, lost, changing, proven);
  }

  /**
   * When the newest task of a slot has stayed: in a crash loop, some task runs most of the time.
   * After a crash it has to live longer than the task before it did, or for as long as roll-outs
   * watch a new task. After two in a row only the first counts, unless that life was long.
   */
  static Instant provenAt(View view, Service service, List<Task> slot, Duration steady) {
    int newest = slot.size() - 1;
    if (steady.isZero() || !hasCrashed(view, service, slot, newest - 1)) {
      return Instant.MIN;
    }
    Task failed = slot.get(newest - 1);
    Duration life = Duration.between(failed.meta().createdAt(), failed.meta().updatedAt());
    boolean again = hasCrashed(view, service, slot, newest - 2);
    if (again) {
      life = life.minus(service.spec().task().effectiveRestart().delay()); // it began with a wait
    }
    Duration watched = service.spec().effectiveUpdate().monitor();
    boolean loops = again && life.compareTo(LONG_LIFE) < 0;
    Duration proof = loops || life.compareTo(watched) < 0 ? life : watched;
    Instant started = slot.get(newest).meta().updatedAt();
    return started.plus(steady).plus(proof.isNegative() ? Duration.ZERO : proof);
  }

  /** Whether the newest task of a slot follows two crashes in a row, and has yet to stay. */
  static boolean isInCrashLoop(View view, Service service, SlotKey key, Instant now) {
    List<Task> slot = view.tasksIn(service.id(), key);
    slot.sort(OLDEST_FIRST);
    return hasCrashed(view, service, slot, slot.size() - 3)
        && provenAt(view, service, slot, MOMENT).isAfter(now);
  }

  /** Whether the task at an index of its slot ran the current release and ended by itself. */
  private static boolean hasCrashed(View view, Service service, List<Task> slot, int index) {
    Task task = index < 0 ? null : slot.get(index);
    return task != null
        && task.state() != TaskState.REJECTED
        && endedByItself(task)
        && !OutdatedTasks.isOutdated(view, service, task);
  }

  private static Instant latest(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  /** What was known of a task before its node came into reach is to be confirmed by the node. */
  private static Instant steadyAt(View view, Task task, Duration steady) {
    Instant heard = task.meta().updatedAt();
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    return node != null && node.status().since().isAfter(heard)
        ? node.status().since().plus(MOMENT)
        : heard.plus(steady);
  }

  /** Whether a task serves as the current spec wants it. */
  static boolean runs(View view, Service service, Task task) {
    return serves(view, task) && !OutdatedTasks.isOutdated(view, service, task);
  }

  /** Whether a task serves; only a node that is connected can vouch for that. */
  static boolean serves(View view, Task task) {
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    return task.status().isServing() && node != null && node.status().state() == NodeState.READY;
  }

  /** Whether a task has ended without being stopped or lost with its node. */
  static boolean endedByItself(Task task) {
    return (task.state() == TaskState.COMPLETE
            || task.state() == TaskState.FAILED
            || task.state() == TaskState.REJECTED)
        && !(task.status().reason() instanceof Reason.NodeLost);
  }

  private static boolean isDone(Service service, Task ended) {
    return ended.state() == TaskState.COMPLETE
        && service.spec().task().effectiveRestart().condition() != RestartCondition.ANY;
  }

  /** How many tasks a service shall have now. */
  public static int wanted(View view, Service service) {
    ServiceMode mode = service.spec().mode();
    if (mode instanceof ServiceMode.Replicated replicated) {
      return replicated.replicas();
    } else if (mode instanceof ServiceMode.ReplicatedJob job) {
      return job.totalCompletions();
    }
    int nodes = 0;
    Service stable = service.stable();
    ImageNodes images = new ImageNodes(view.nodes(), stable.spec().task());
    for (Node node : view.nodes()) {
      nodes += isWanted(view, stable, node, images) ? 1 : 0;
    }
    return nodes;
  }

  private static boolean isWanted(View view, Service service, SlotKey slot) {
    @Nullable Node node = slot instanceof SlotKey.OnNode on ? view.node(on.node()) : null;
    return slot instanceof SlotKey.Numbered
        || (node != null
            && isWanted(view, service, node, new ImageNodes(view.nodes(), service.spec().task())));
  }

  /** A node that is paused or lacks the image keeps the task that it has and gets no new one. */
  private static boolean isWanted(View view, Service service, Node node, ImageNodes images) {
    return !node.mustBeEmpty()
        && service.spec().task().placement().allows(node)
        && ((node.spec().availability() != Availability.PAUSE && images.test(node))
            || view.tasksIn(service.id(), new SlotKey.OnNode(node.id())).stream()
                .anyMatch(Task::isDesiredAlive));
  }

  /** Whether nothing more is to be done, but to see whether it lasts. */
  boolean isReached(Service service) {
    boolean some = wanted > 0 || !(service.spec().mode() instanceof ServiceMode.Global);
    return !changing && some && running + completed == wanted;
  }

  /** Whether nothing more will be done, though something is missing. */
  boolean isGivenUp() {
    return !changing && givenUp > 0 && running + completed + givenUp >= wanted;
  }
}

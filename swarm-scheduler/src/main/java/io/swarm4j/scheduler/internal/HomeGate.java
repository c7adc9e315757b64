package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.Home;
import io.swarm4j.volume.internal.VolumeCatalog;
import io.swarm4j.volume.internal.VolumeNeighbors;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a task pending while its {@link Home} leaves it no node, unless the home is a single node
 * to which the task can be pinned. A task also waits here while the last node of its cache is
 * {@linkplain DataPolicies#isExpectedBack expected back}, and while {@linkplain
 * VolumeNeighbors#awaitsStack its stack is being deployed}.
 *
 * <p>The wait is recorded in the task's status, which takes the task out of the scheduler's model
 * and lets a new leader find it. This class is confined to the leader's loop.
 */
final class HomeGate {
  private static final String STACK =
      "waiting for the other services of the stack, to keep their volumes together";

  private final Eligibility eligibility;
  private final ClusterModel model;
  private final Set<TaskId> waiting = new LinkedHashSet<>();

  /**
   * The tasks that wait for their stacks. Their waits end with time, so only a poll checks them.
   */
  private final Set<TaskId> delayed = new LinkedHashSet<>();

  HomeGate(PlacementOptions options, ClusterModel model, State state) {
    this.eligibility = new Eligibility(options.filters());
    this.model = model;
    state.services().stream()
        .filter(DataPolicies::hasLocalDataInAnySpec)
        .flatMap(service -> state.tasksOf(service.id()).stream())
        .filter(TaskWaits::isWaitingForHome)
        .forEach(task -> waiting.add(task.id()));
  }

  /** Checks whether a task may be placed now. If not, pins the task or records why it waits. */
  boolean admits(Task task, Home home, Transaction tx) {
    NodeId only = home.onlyNode();
    String obstacle = obstacle(task, home, tx);
    if (only != null) {
      tx.put(task.withNodeId(only));
    } else if (obstacle != null) {
      explain(task, obstacle, tx);
      waiting.add(task.id());
    }
    return only == null && obstacle == null;
  }

  /**
   * Returns the index of the preferred node if it can take a task, or else that of the permitted
   * node with the fewest tasks. Returns -1 if there is none, or if the task may go to any other
   * node.
   */
  int choose(TaskGroup group, Home home) {
    model.rulesFor(group);
    NodeId preferred = home.preferred();
    return Stream.ofNullable(preferred)
        .filter(home::admits)
        .map(model.nodes::slotOf)
        .filter(slot -> fits(group, slot))
        .findFirst()
        .or(() ->
            Stream.ofNullable(home.nodes())
                .flatMap(List::stream)
                .map(model.nodes::slotOf)
                .filter(slot -> fits(group, slot))
                .min(Comparator.comparingInt(slot -> model.nodes.tasks[slot])))
        .orElse(-1);
  }

  private boolean fits(TaskGroup group, int slot) {
    return slot >= 0 && model.checks.firstRefusal(group, slot) == Checks.PASS;
  }

  /** Returns the tasks whose wait is over to the scheduler. Returns false if work remains. */
  boolean release(Transaction tx) {

    for (Iterator<TaskId> i = waiting.iterator(); i.hasNext(); ) {
      if (tx.isFull()) {
        return false;
      }
      Task task = tx.task(i.next());
      if (task == null || !TaskWaits.isWaitingForHome(task)) {
        i.remove();
        continue;
      }
      Home home = Home.of(tx, task);
      String obstacle = obstacle(task, home, tx);
      if (obstacle != null) {
        explain(task, obstacle, tx);
        if (awaitsStack(task, home, tx)) {
          delayed.add(task.id());
          i.remove();
        }
      } else {
        tx.put(task.withStatus(task.status().because(Reason.InProgress.of(task.state()), "")));
        i.remove();
      }
    }
    return true;
  }

  /**
   * Checks whether {@link #release} has left a task whose wait ends without any change of the
   * state.
   */
  boolean needsPolling() {
    return !delayed.isEmpty();
  }

  /** Makes the next {@link #release} check the tasks that wait for their stacks. */
  void poll() {
    waiting.addAll(delayed);
    delayed.clear();
  }

  private static boolean awaitsStack(Task task, Home home, Transaction tx) {
    return home.kind() == Home.Kind.NEW && VolumeNeighbors.awaitsStack(tx, task);
  }

  /** Describes why a task must wait here, or returns null if it need not. */
  private @Nullable String obstacle(Task task, Home home, Transaction tx) {
    if (home.onlyNode() != null) {
      return null;
    } else if (awaitsStack(task, home, tx)) {
      return STACK;
    }
    ServiceSpec spec = tx.specOf(task);
    NodeId preferred = home.kind() == Home.Kind.NEW ? null : home.preferred();
    Node last = preferred == null ? null : tx.node(preferred);
    if (last != null
        && eligibility.allows(spec, last)
        && (DataPolicies.isExpectedBack(last, spec)
            || (TaskWaits.isWaitingForHome(task) && isCatchingUp(last, tx)))) {
      return "volume "
          + String.join(", ", VolumeCatalog.names(tx, task))
          + " of "
          + tx.nameOf(task)
          + " is on node "
          + last.hostname()
          + ", which "
          + activity(last);
    } else if (home.nodes() == null) {
      return null;
    }
    TaskGroup group = home.isUndecided() ? null : model.groupOf(task, tx);
    return group == null || choose(group, home) < 0 ? home.text() : null;
  }

  /**
   * Checks whether a node that has returned has yet to stop a task with volume data. Until then,
   * that task may write to the volume, or hold the ports and resources that the waiting task needs.
   */
  private static boolean isCatchingUp(Node home, State state) {
    return home.isSchedulable()
        && state.tasksOn(home.id()).stream()
            .filter(
                task -> task.holdsNode() && !task.isDesiredAlive() && !task.status().isStopping())
            .anyMatch(task -> DataPolicies.hasLocalData(state.specOf(task)));
  }

  private static void explain(Task task, String text, Transaction tx) {
    if (!TaskWaits.isWaitingForHome(task) || !text.equals(task.status().err())) {
      Reason reason =
          new Reason.NoSuitableNode(List.of(new Reason.FilterVerdict(TaskWaits.HOME, 1, text)));
      tx.put(task.withStatus(task.status().because(reason, text)));
    }
  }

  private static String activity(Node home) {
    if (RestartNotice.isAway(home)) {
      return "is restarting";
    } else if (CrashNotice.isAwaited(home)) {
      return "has lost its connection";
    }
    return home.isSchedulable()
        ? "is stopping earlier tasks"
        : "has not reported to the new leader yet";
  }
}

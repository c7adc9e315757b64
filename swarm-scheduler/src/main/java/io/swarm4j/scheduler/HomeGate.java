package io.swarm4j.scheduler;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.VolumeHomes;
import io.swarm4j.volume.internal.VolumeNeighbors;
import io.swarm4j.volume.internal.VolumeRecovery;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a task pending while the node with its volume data, its home, is {@linkplain
 * DataPolicies#isExpectedBack expected back}. The task is not bound to its home, so it can still go
 * to another node if the home does not return. A task without a home waits here while {@linkplain
 * VolumeNeighbors#awaitsStack its stack is being deployed}.
 *
 * <p>The wait is recorded in the task's status, which takes the task out of the scheduler's model
 * and lets a new leader find it. This class is confined to the leader's loop.
 */
final class HomeGate {
  private final Eligibility eligibility;
  private final Set<TaskId> waiting = new LinkedHashSet<>();
  private boolean hasDelayed;

  HomeGate(PlacementOptions options, State state) {
    this.eligibility = new Eligibility(options.filters());
    state.services().stream()
        .filter(DataPolicies::hasLocalDataInAnySpec)
        .flatMap(service -> state.tasksOf(service.id()).stream())
        .filter(TaskWaits::isWaitingForHome)
        .forEach(task -> waiting.add(task.id()));
  }

  /**
   * Checks whether a task may be placed now. If not, records the reason in the task's status.
   *
   * @param follows whether the task can join the copy that it follows, and so needs no home
   */
  boolean admits(Task task, boolean follows, Transaction tx) {
    String delay = delay(task, tx);
    if (delay != null) {
      explain(task, delay, tx);
      waiting.add(task.id());
      return false;
    }
    Node home = follows ? null : home(task, tx);
    if (home == null || !DataPolicies.isExpectedBack(home, tx.specOf(task))) {
      return true;
    }
    explain(task, home, tx);
    waiting.add(task.id());
    return false;
  }

  /** Returns the tasks whose wait is over to the scheduler. Returns false if work remains. */
  boolean release(Transaction tx) {
    hasDelayed = false;
    for (Iterator<TaskId> i = waiting.iterator(); i.hasNext(); ) {
      if (tx.isFull()) {
        return false;
      }
      Task task = tx.task(i.next());
      if (task == null || !TaskWaits.isWaitingForHome(task)) {
        i.remove();
        continue;
      }
      Node home = home(task, tx);
      if (home != null
          && (DataPolicies.isExpectedBack(home, tx.specOf(task)) || isCatchingUp(home, tx))) {
        explain(task, home, tx);
      } else if (delay(task, tx) != null) {
        hasDelayed = true;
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
    return hasDelayed;
  }

  /** Describes why the right node for a task's data is not known yet, or returns null if it is. */
  private static @Nullable String delay(Task task, Transaction tx) {
    if (VolumeRecovery.awaitsNewerCopy(tx, task)) {
      return "the swarm was restored, and a node that has yet to register may have a newer copy of the task's volume";
    }
    return VolumeNeighbors.awaitsStack(tx, task)
        ? "waiting for the other services of the stack, to keep their volumes together"
        : null;
  }

  private @Nullable Node home(Task task, State state) {
    NodeId id = VolumeHomes.expected(state, task);
    Node home = id == null ? null : state.node(id);
    return home != null && eligibility.allows(state.specOf(task), home) ? home : null;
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

  private static void explain(Task task, Node home, Transaction tx) {
    explain(task, VolumeHomes.text(tx, task, home.hostname()) + ", which " + activity(home), tx);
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

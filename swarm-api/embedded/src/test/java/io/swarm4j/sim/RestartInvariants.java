package io.swarm4j.sim;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.orchestrator.internal.Updater;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.DataPolicies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks that restarts in place neither start a database empty nor start it twice, and that updates
 * wait for them. The checks compare the leader's decisions with the tasks that really run on the
 * machines. They assume that every slot has a volume of its own, and that nodes have enough room.
 */
final class RestartInvariants {
  static final String WRITERS = "a volume has one writer unless the spec allows more";
  static final String DATA = "a task stays with its data while its home is only away";
  static final String TRAFFIC = "an update stops no task to which a restarting node sends traffic";

  private final SimulatedCluster cluster;

  /** The tasks that have started on each volume, oldest first. */
  private final Map<String, List<Writer>> writers = new HashMap<>();

  /** The tasks whose node was down, so that their disconnect policy allows a second task. */
  private final Set<TaskId> lost = new HashSet<>();

  /** The tasks that were stopped before they took over. Their predecessors still have the data. */
  private final Set<TaskId> withdrawn = new HashSet<>();

  private record Writer(String machine, Task task, boolean startsFirst) {}

  private RestartInvariants(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  static void watch(SimulatedCluster cluster) {
    RestartInvariants invariants = new RestartInvariants(cluster);
    cluster.supervision().onCommit(invariants::committed);
    cluster.supervision().onStart(invariants::starting);
  }

  private List<Writer> writersOf(ServiceSpec spec, Task task) {
    return writers.computeIfAbsent(spec.name() + "." + task.slot(), _ -> new ArrayList<>());
  }

  private void starting(String machine, SimulatedContainer container) {
    ServiceSpec spec = container.context().service();
    Task task = container.context().task();
    if (!DataPolicies.hasLocalData(spec)) {
      return;
    }
    boolean startsFirst = spec.effectiveUpdate().order() == UpdateOrder.START_FIRST;
    for (Writer other : writersOf(spec, task)) {
      TaskId id = other.task().id();
      if (!startsFirst
          && !other.startsFirst()
          && !lost.contains(id)
          && cluster.runtime(other.machine()).isRunning(id)) {
        cluster
            .supervision()
            .breach(
                WRITERS,
                "task "
                    + task.id()
                    + " starts on "
                    + machine
                    + " while "
                    + id
                    + " runs on "
                    + other.machine());
      }
    }
    writersOf(spec, task).add(new Writer(machine, task, startsFirst));
  }

  private void committed(Commit commit) {
    for (Change change : commit.changes()) {
      if (change.after() instanceof Node node && node.status().state() == NodeState.DOWN) {
        commit.before().tasksOn(node.id()).forEach(task -> lost.add(task.id()));
      } else if (change.after() instanceof Task task) {
        Task before = (Task) change.before();
        if (!task.isDesiredAlive() && hasRunningPredecessor(commit.after(), task)) {
          withdrawn.add(task.id());
        }
        if (task.state() == TaskState.ASSIGNED
            && (before == null || before.state().isBefore(TaskState.ASSIGNED))) {
          checkAssignment(commit, task);
        } else if (before != null
            && before.isDesiredAlive()
            && task.state() == TaskState.RUNNING
            && Updater.REPLACED.equals(task.status().reason())) {
          checkReplacement(commit, task);
        }
      }
    }
  }

  private static boolean hasRunningPredecessor(View view, Task task) {
    return view.tasksIn(task.serviceId(), task.slot()).stream()
        .anyMatch(other ->
            other.generation() < task.generation()
                && other.isDesiredAlive()
                && other.state() == TaskState.RUNNING);
  }

  private void checkAssignment(Commit commit, Task task) {
    List<Writer> earlier =
        writersOf(commit.after().specOf(task), task).stream()
            .filter(writer -> !withdrawn.contains(writer.task().id()))
            .toList();
    if (earlier.isEmpty()) {
      return;
    }
    Writer last = earlier.getLast();
    NodeId home = cluster.node(last.machine());
    Task known = commit.before().task(last.task().id());
    boolean isReported = known == null || known.status().container() != null;
    if (isReported
        && !home.equals(task.nodeId())
        && throughout(commit, home, RestartInvariants::isOnlyAway)) {
      cluster
          .supervision()
          .breach(DATA, "task " + task.id() + " leaves its data on " + last.machine());
    }
  }

  private void checkReplacement(Commit commit, Task old) {
    View view = commit.after();
    // A rollback may stop a new task whose predecessor still serves.
    boolean isUndone = !Takeovers.predecessors(view, old).isEmpty();
    if (isUndone || view.specOf(old).endpoint().ports().isEmpty()) {
      return;
    }
    for (Node node : view.nodes()) {
      if (throughout(commit, node.id(), RestartInvariants::isRestarting)) {
        cluster
            .supervision()
            .breach(
                TRAFFIC, "task " + old.id() + " is stopped while " + node.hostname() + " restarts");
      }
    }
  }

  private static boolean throughout(Commit commit, NodeId id, Predicate<Node> condition) {
    Node before = commit.before().node(id);
    Node after = commit.after().node(id);
    return before != null && after != null && condition.test(before) && condition.test(after);
  }

  private static boolean isOnlyAway(Node node) {
    return node.spec().availability() == Availability.ACTIVE
        && (isRestarting(node) || node.status().state() == NodeState.UNKNOWN);
  }

  private static boolean isRestarting(Node node) {
    return node.status().state() == NodeState.DISCONNECTED
        && RestartNotice.of(node.description()).isPresent();
  }
}

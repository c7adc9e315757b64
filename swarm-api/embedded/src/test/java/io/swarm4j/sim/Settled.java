package io.swarm4j.sim;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Rebalancing;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks whether a simulated swarm has settled, that is, whether its nodes and tasks match their
 * specs.
 */
final class Settled {
  private Settled() {}

  /** Returns the reasons why the swarm has not settled, or an empty list if it has. */
  static List<String> problems(SimulatedCluster cluster) {
    List<String> problems = new ArrayList<>();
    SimulatedMembers members = cluster.membersIfAny();
    if (members != null) {
      problems.addAll(members.problems());
    }
    if (cluster.leader() == null) {
      problems.add("there is no leader");
      return problems;
    }
    View view = cluster.view();
    for (String machine : cluster.machines()) {
      Node node = view.node(cluster.node(machine));
      if (node == null || node.status().state() != NodeState.READY) {
        problems.add("node " + machine + " is " + (node == null ? "gone" : node.status()));
      } else if (node.spec().role() != node.role()
          || (node.role() == NodeRole.MANAGER) != cluster.isManager(machine)) {
        problems.add("node " + machine + " has not yet become a " + node.spec().role());
      }
    }
    cluster
        .revisions()
        .forEach((machine, revision) -> {
          if (revision != view.revision()) {
            problems.add(machine + " is at revision " + revision + " of " + view.revision());
          }
        });
    Rebalancing rebalancing = view.cluster().rebalancing();
    if (rebalancing != null && rebalancing.isUnderWay() && !waitsForARollout(rebalancing)) {
      problems.add("the rebalancing has not finished: " + rebalancing);
    }
    Instant now = cluster.time().now();
    view.services()
        .forEach(service -> new SettledService(view, service, now, problems::add).check());
    checkRuntimes(cluster, view, problems);
    return problems;
  }

  /**
   * Adds a problem for each machine whose running tasks differ from the committed state, or that
   * still has tasks which the state no longer lists.
   */
  private static void checkRuntimes(SimulatedCluster cluster, View view, List<String> problems) {
    for (String machine : cluster.machines()) {
      Set<TaskId> known = new HashSet<>();
      Set<TaskId> expected = new HashSet<>();
      for (Task task : view.tasksOn(cluster.node(machine))) {
        known.add(task.id());
        if (task.state() == TaskState.RUNNING) {
          expected.add(task.id());
        }
      }
      SimulatedRuntime runtime = cluster.runtime(machine);
      Set<TaskId> running = new HashSet<>(runtime.runningTasks());
      if (!running.equals(expected)) {
        problems.add(machine + " runs " + running + ", but the committed state lists " + expected);
      }
      Set<TaskId> left = new HashSet<>(runtime.tasks());
      left.removeAll(known);
      if (!left.isEmpty()) {
        problems.add(
            machine + " still has " + left + ", which the committed state does not assign to it");
      }
    }
  }

  /**
   * Returns whether the rebalancing of tasks is waiting for a service's roll-out to finish. Such a
   * rebalancing is not reported as a problem, because {@link SettledService} already checks the
   * roll-out.
   */
  private static boolean waitsForARollout(Rebalancing rebalancing) {
    return rebalancing.message().startsWith("waits for the roll-out");
  }
}

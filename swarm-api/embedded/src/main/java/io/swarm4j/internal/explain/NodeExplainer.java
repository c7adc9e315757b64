package io.swarm4j.internal.explain;

import io.swarm4j.Convergence.Problem;
import io.swarm4j.LeavingTask;
import io.swarm4j.NodeAccount;
import io.swarm4j.PortProblem;
import io.swarm4j.ServiceAccount.Standing;
import io.swarm4j.model.Drain;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.volume.internal.TransferPlans;
import io.swarm4j.volume.internal.VolumeFindings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Produces explanations of the status of nodes, such as why a node still runs tasks. All
 * explanations describe the same point in time.
 *
 * @param view the committed state of the swarm
 * @param ports the published ports that could not be opened
 * @param placement the source of the reasons why tasks cannot be scheduled
 * @param now the current time
 */
public record NodeExplainer(
    View view, List<PortProblem> ports, PlacementModels placement, Instant now) {

  /**
   * Returns an explanation of a node's status, with its number of running tasks and its problems.
   */
  public NodeAccount account(Node node) {
    boolean ready = node.status().state() == NodeState.READY;
    // Counts the node's running tasks. On an unreachable node, tasks that were ordered to stop are
    // left out, because the node cannot report that they have stopped.
    int running =
        (int)
            view.tasksOn(node.id()).stream()
                .filter(task -> task.state() == TaskState.RUNNING)
                .filter(task -> ready || task.isDesiredAlive())
                .count();
    if (!ready) {
      return unreachable(node, running);
    }
    List<LeavingTask> leaving = new LeavingTasks(view, placement, now).from(node);
    List<Problem> problems = new ArrayList<>();
    for (LeavingTask task : leaving) {
      problems.add(problem(node, task.toString()));
    }
    List<String> volumes =
        node.drain() == null ? List.of() : VolumeFindings.ofDrain(Confinement.whole(view), node);
    volumes.forEach(text -> problems.add(problem(node, text)));
    if (!node.trouble().isEmpty()) {
      problems.add(problem(node, node.trouble()));
    }
    for (PortProblem port : ports) {
      if (port.node().equals(node.hostname())) {
        problems.add(problem(node, port.toString()));
      }
    }
    Drain drain = node.drain();
    Standing standing = Standing.UNDER_WAY;
    String doing;
    Instant since = node.meta().updatedAt();
    if (node.role() != node.spec().role()) {
      doing =
          "the swarm is making it a "
              + (node.spec().role() == NodeRole.MANAGER ? "manager" : "worker");
    } else if (!leaving.isEmpty() && drain != null) {
      doing =
          Sentences.left(Math.max(0, drain.tasks() - leaving.size()), drain.tasks())
              + ", "
              + Sentences.drainDeadline(drain.until());
      since = drain.since();
    } else if (!leaving.isEmpty()) {
      doing = Sentences.tasks(leaving.size()) + " moving to other nodes";
    } else if (!volumes.isEmpty() && TransferPlans.isEmptied(node)) {
      doing = "its volumes are moving to other nodes";
    } else {
      standing = Standing.REACHED;
      doing = "nothing is left to do";
      since = drain == null ? node.status().since() : drain.since();
    }
    return new NodeAccount(node, standing, wanted(node), running, doing, since, problems);
  }

  private NodeAccount unreachable(Node node, int running) {
    String what =
        switch (node.status().state()) {
          case DOWN ->
              running == 0
                  ? "it is down, and other nodes take over its tasks"
                  : "it is down, and other nodes take over the tasks that may move";
          case DISCONNECTED ->
              RestartNotice.isAway(node)
                  ? "it is restarting, and its tasks keep running"
                  : "it cannot be reached, but its tasks keep running";
          default -> "it has not reported yet";
        };
    return new NodeAccount(
        node,
        node.status().state() == NodeState.DOWN ? Standing.STOPPED : Standing.UNDER_WAY,
        wanted(node),
        running,
        what,
        node.status().since(),
        node.trouble().isEmpty() ? List.of() : List.of(problem(node, node.trouble())));
  }

  private static Problem problem(Node node, String text) {
    return new Problem(null, node.hostname(), TaskState.RUNNING, null, text);
  }

  private static String wanted(Node node) {
    Availability availability = node.spec().availability();
    return switch (availability) {
      case ACTIVE -> "should run tasks";
      case PAUSE -> "should keep its tasks and get no new ones";
      case DRAIN -> "should run no tasks";
    };
  }
}

package io.swarm4j.internal.faults;

import io.swarm4j.model.Node;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until the cluster state reflects the effect of an injected fault. Without this, a test that
 * awaits a service right after a fault would see the state from before the fault. Nodes that cannot
 * reach a manager with a quorum are not awaited, and each wait ends after 15 seconds.
 */
record FaultEffectWaiter(Rules rules, LocalTasks tasks, NodePower power, List<String> managers) {
  private static final Logger LOG = LoggerFactory.getLogger(FaultEffectWaiter.class);
  private static final Duration LIMIT = Duration.ofSeconds(15);

  /**
   * Waits until the managers' state of the selected nodes is up to date. Each node must be ready,
   * and no task that was killed or has disappeared may still be listed as running. Nodes that
   * cannot report to the managers are skipped.
   *
   * @param names selects the nodes by host name
   */
  void awaitNodes(Predicate<String> names) {
    await(view ->
        view.nodes().stream()
            .filter(node -> names.test(node.hostname()) && canReport(node.hostname()))
            .allMatch(node -> isSettled(view, node)));
  }

  private boolean isSettled(View view, Node node) {
    return node.status().state() == Node.NodeState.READY
        && view.tasksOn(node.id()).stream()
            .filter(task -> task.state() == TaskState.RUNNING)
            .allMatch(this::isUpToDate);
  }

  private boolean isUpToDate(Task running) {
    return (!tasks.isKilled(running.id()) || running.status().isStopping())
        && tasks.get(running.id()) != null;
  }

  /**
   * Waits until the managers know that the task has exited or is stopping, or until the task's node
   * can no longer report to the managers.
   */
  void awaitEnd(TaskId id, String node) {
    await(view -> {
      Task task = view.task(id);
      return task == null
          || task.state().isTerminal()
          || task.status().isStopping()
          || !canReport(node);
    });
  }

  private boolean canReport(String node) {
    return power.hasAgent(node)
        && managers.stream()
            .anyMatch(manager ->
                rules.canCommunicate(node, manager) && rules.hasQuorum(manager, managers));
  }

  private void await(Predicate<View> condition) {
    try {
      if (!power.await(condition, LIMIT)) {
        LOG.warn(
            "the managers have not recorded the effect of an injected fault within {}; continuing"
                + " without waiting for it",
            LIMIT);
      }
    } catch (UnavailableException closedOrInterrupted) {
      LOG.debug("the effect of a fault was not awaited", closedOrInterrupted);
    }
  }
}

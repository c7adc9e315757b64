package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import java.util.concurrent.CompletionStage;

/**
 * Receives an agent's local view of its node and tasks, whether or not a manager is reachable. The
 * methods are called on the agent's loop and must not block.
 *
 * @since 0.2.0
 */
public interface AgentListener {
  AgentListener NONE = new AgentListener() {};

  /**
   * Called with true when the node has received its complete set of assignments from the leader,
   * and with false when its session ends.
   */
  default void inReach(boolean reached) {}

  /**
   * Called when the node learns that it was removed from the swarm.
   *
   * @param ended a stage that completes on the agent's loop once the node's tasks have stopped
   * @since 0.3.0
   */
  default void expelled(CompletionStage<Void> ended) {}

  /**
   * Called with the node's current description when the agent registers, and whenever the
   * description changes.
   */
  default void described(NodeDescription description) {}

  /**
   * Called when the leader assigns a task to the node or updates its assignment.
   *
   * @param status the task's current status as the node knows it
   */
  default void assigned(Assignment assignment, TaskStatus status) {}

  /** Called when the status of a task has changed. */
  default void changed(TaskId task, TaskStatus status) {}

  /** Called when a task is no longer assigned to this node. */
  default void removed(TaskId task) {}
}

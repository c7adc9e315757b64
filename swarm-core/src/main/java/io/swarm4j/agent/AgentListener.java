package io.swarm4j.agent;

import io.swarm4j.agent.protocol.Assignment;
import io.swarm4j.model.Internal;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import java.util.concurrent.CompletionStage;

/**
 * Hears what a node knows of itself and its tasks, with or without a manager in reach. Called on
 * the agent's loop, and must not block.
 */
@Internal
public interface AgentListener {
  AgentListener NONE = new AgentListener() {};

  /** The node has heard all its tasks from the manager that leads, or lost its session with it. */
  default void inReach(boolean reached) {}

  /**
   * The node has learnt that it was removed from the swarm.
   *
   * @param ended completes on the loop once its tasks have ended
   */
  default void expelled(CompletionStage<Void> ended) {}

  /** The node has looked at itself. */
  default void described(NodeDescription description) {}

  /**
   * A manager has said what shall become of a task.
   *
   * @param status what this node knows of it
   */
  default void assigned(Assignment assignment, TaskStatus status) {}

  /** A task has come further. */
  default void changed(TaskId task, TaskStatus status) {}

  /** A task is no longer this node's. */
  default void removed(TaskId task) {}
}

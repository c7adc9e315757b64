package io.swarm4j;

import io.swarm4j.model.TaskId;

/**
 * A task that has to leave its node, for example because the node is being drained, and has not
 * left yet.
 *
 * @param task the id of the task
 * @param name the name of the task, such as {@code web.4}
 * @param stage how far the move has progressed
 * @param to the host name of the node to which the task is moving, or an empty string if no node
 *     has been chosen
 * @param text the progress of the replacement task or, if the task is waiting, the reason and a
 *     possible remedy
 * @since 0.2.0
 */
public record LeavingTask(TaskId task, String name, Stage stage, String to, String text) {

  /** The stages that a task goes through when it leaves its node. */
  public enum Stage {
    /** The task is running, and its move has not begun or cannot continue. */
    WAITING,
    /** The task keeps running until its replacement on another node is ready to take over. */
    MOVING,
    /** The task has been told to stop. */
    ENDING
  }

  /** Returns a sentence for users that describes the progress of the move. */
  @Override
  public String toString() {
    return switch (stage) {
      case WAITING -> name + " is waiting: " + text;
      case MOVING -> name + " is moving" + (to.isEmpty() ? "" : " to " + to) + ": " + text;
      case ENDING -> name + " is stopping";
    };
  }
}

package io.swarm4j.model;

import java.util.Locale;

/**
 * The states of a task, in lifecycle order. A task never returns to an earlier state.
 *
 * <p>The names and numbers are the same as in Docker. This type also represents the desired state
 * of a task, which is always {@link #READY}, {@link #RUNNING}, {@link #COMPLETE}, {@link #SHUTDOWN}
 * or {@link #REMOVE}.
 */
public enum TaskState {
  /** The orchestrator has created the task. */
  NEW(0),
  /** The task has its network addresses and is waiting for a node. */
  PENDING(64),
  /** The scheduler has assigned the task to a node. */
  ASSIGNED(192),
  /** The node has accepted the task. */
  ACCEPTED(256),
  /** The node is pulling the image and setting up networks and mounts. */
  PREPARING(320),
  /** The task is prepared and can start immediately. */
  READY(384),
  /** The task is starting. A task with a health check stays in this state until it is healthy. */
  STARTING(448),
  /** The task is running, and has passed its health check if it has one. */
  RUNNING(512),
  /** The task's program exited successfully. */
  COMPLETE(576),
  /** The swarm stopped the task. */
  SHUTDOWN(640),
  /** The task's program exited with an error, or the task failed for another reason. */
  FAILED(704),
  /** The node could not run the task. */
  REJECTED(768),
  /** The task is to be stopped and then deleted. This value occurs only as a desired state. */
  REMOVE(800),
  /** The swarm has given up on the task because its node was lost. */
  ORPHANED(832);

  private final int number;

  TaskState(int number) {
    this.number = number;
  }

  /** {@return the number that represents this state in Docker's protocol} */
  public int number() {
    return number;
  }

  /** {@return whether this state means that the task has finished, whether successfully or not} */
  public boolean isTerminal() {
    return compareTo(RUNNING) > 0;
  }

  /**
   * {@return whether this state precedes the given state in the lifecycle}
   *
   * @param other the state to compare with
   */
  public boolean isBefore(TaskState other) {
    return compareTo(other) < 0;
  }

  /**
   * {@return whether this state follows the given state in the lifecycle}
   *
   * @param other the state to compare with
   */
  public boolean isAfter(TaskState other) {
    return compareTo(other) > 0;
  }

  /** {@return the name of this state in the Engine API, such as {@code running}} */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}

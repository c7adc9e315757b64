package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskStatus;

/**
 * The messages that stand for a state of storage, a fence or a task. Earlier versions have stored
 * some of these states only as text, and nodes still send others only as text. Never reword a
 * message that this class or the migration compares.
 */
public final class FormerTexts {

  /** The start of the error text of a task that waits for another writer of its storage. */
  public static final String STORAGE = "its storage allows one writer, and belongs to ";

  /** The start of the error text of a task that cannot end before its node has been fenced. */
  public static final String FENCE = "the fence command must succeed before a takeover from node ";

  /** The message of a writer that was ordered to stop while it still waited for its start. */
  public static final String NEVER_STARTED = "never started";

  /** The error text of a task that no longer exists on its node after the node has restarted. */
  public static final String NODE_RESTARTED = "the node was restarted, and what ran is gone";

  /** The error text of an ended task whose container an operator has started again. */
  public static final String STARTED_AGAIN = "the container was started again at the engine";

  /** The explanation with which a node reports its shutdown, and which the leader repeats. */
  public static final String SHUT_DOWN = "the node was shut down";

  /** The message of a task that has stopped working, but cannot finish yet. */
  public static final String STOPPING = "stopping";

  /** The message of a node that is down and whose lease has expired. */
  public static final String LEASE_EXPIRED = "heartbeat failure: its lease has expired";

  /** The start of the cause of a task that was preempted. */
  public static final String MADE_ROOM = "made room for ";

  /** The cause of a task without a restart policy that an injected fault has killed. */
  static final String KILLED_BY_FAULT = "killed by an injected fault";

  private FormerTexts() {}

  /** Checks whether the reason of a status says that an injected fault has killed the task. */
  static boolean wasKilledByFault(TaskStatus status) {
    return status.reason() instanceof Reason.Stopped why && why.cause().equals(KILLED_BY_FAULT);
  }

  /** Checks whether the reason of a status says that the task was preempted. */
  public static boolean hasMadeRoom(TaskStatus status) {
    return status.reason() instanceof Reason.Stopped why && why.cause().startsWith(MADE_ROOM);
  }

  /** Checks whether a status that 0.8.0 has stored says that the task waits for its storage. */
  public static boolean awaitsStorage(TaskStatus status) {
    return status.reason() instanceof Reason.AwaitingPredecessor
        && status.err().startsWith(STORAGE);
  }

  /** Checks whether a status says that the task was lost in a restart of its node. */
  public static boolean endedInRestart(TaskStatus status) {
    return status.err().equals(NODE_RESTARTED);
  }

  /** Checks whether an error text says that the task's container was started again. */
  public static boolean isStartedAgain(String error) {
    return error.equals(STARTED_AGAIN);
  }

  /** Checks whether the message of a task's status says that the task is stopping. */
  public static boolean isStopping(String message) {
    return STOPPING.equals(message);
  }

  /** Checks whether the message of a node's status says that the node's lease has expired. */
  public static boolean isLeaseExpired(String message) {
    return LEASE_EXPIRED.equals(message);
  }
}

package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskStatus;

/**
 * The messages from which nodes of version 0.8.0 read the state of storage, fences and tasks. Such
 * nodes still get and send these texts, and a swarm below feature level {@value #TYPED_LEVEL}
 * stores nothing else. The same holds below level 10 for the texts that stand for a {@link
 * TaskStatus.Mark} or an expired lease. Only this class interprets them. Never reword one.
 */
public final class FormerTexts {
  /** The first feature level at which the states of storage and fences are stored as data. */
  public static final int TYPED_LEVEL = 9;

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

  /** Checks whether a status in the form of 0.8.0 says that the task waits for its storage. */
  public static boolean awaitsStorage(TaskStatus status) {
    return status.reason() instanceof Reason.AwaitingPredecessor
        && status.err().startsWith(STORAGE);
  }

  /** Checks whether a status in the form of 0.8.0 says that the task never got an order to run. */
  public static boolean wasNeverStarted(TaskStatus status) {
    return status.message().equals(NEVER_STARTED);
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

  /** Checks whether a message of a node or a leader of 0.8.0 is about the node's shutdown. */
  public static boolean isShutdown(String why) {
    return SHUT_DOWN.equals(why);
  }
}

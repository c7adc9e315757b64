package io.swarm4j.agent.protocol;

import io.swarm4j.agent.internal.Sample;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a node says to a manager. */
public sealed interface ToManager {

  /**
   * Opens a session; an earlier one of the same node ends.
   *
   * @param node who asks
   * @param description what the node says of itself
   * @param address address under which its tasks and published ports are reached
   * @param inventory what it runs now; null from nodes that do not tell
   * @param remembered of a manager, totals of usage that an earlier leader may not have stored
   * @param clock the node's wall clock; null from older nodes
   */
  record Register(
      NodeId node,
      NodeDescription description,
      String address,
      @Nullable Inventory inventory,
      List<Sample> remembered,
      @Nullable Instant clock)
      implements ToManager {
    public Register {
      remembered = remembered == null ? List.of() : List.copyOf(remembered);
    }

    /** Of a node that does not tell its time. */
    public Register(
        NodeId node,
        NodeDescription description,
        String address,
        @Nullable Inventory inventory,
        List<Sample> remembered) {
      this(node, description, address, inventory, remembered, null);
    }

    /** Of a node that remembers no usage. */
    public Register(
        NodeId node, NodeDescription description, String address, @Nullable Inventory inventory) {
      this(node, description, address, inventory, List.of());
    }

    /** Of a node that does not tell what it runs. */
    public Register(NodeId node, NodeDescription description, String address) {
      this(node, description, address, null);
    }
  }

  /**
   * What a node runs at one moment.
   *
   * @param tasks all that it has and that have not ended
   */
  record Inventory(List<TaskId> tasks) {
    public Inventory {
      tasks = tasks == null ? List.of() : List.copyOf(tasks);
    }
  }

  /**
   * The node cannot run tasks now and opens no session; the answer is a refusal.
   *
   * @param node who says so
   * @param why what keeps it, such as an engine that does not answer
   * @param ended the tasks that it has ended because it shuts down
   * @param usage their final figures
   */
  record Unfit(NodeId node, String why, List<TaskReport> ended, List<Sample> usage)
      implements ToManager {
    public Unfit {
      ended = ended == null ? List.of() : List.copyOf(ended);
      usage = usage == null ? List.of() : List.copyOf(usage);
    }

    /** Without usage. */
    public Unfit(NodeId node, String why, List<TaskReport> ended) {
      this(node, why, ended, List.of());
    }

    /** Of a node that has ended no task. */
    public Unfit(NodeId node, String why) {
      this(node, why, List.of());
    }
  }

  /**
   * The node is alive.
   *
   * @param sent the node's monotonic clock, which means nothing elsewhere and which the answer
   *     repeats; null from older nodes in a swarm without a failover time
   * @param closing whether the node is ending its tasks, and takes no more
   * @param clock as in {@link Register}
   * @param deleted the orders to delete data that it has carried out
   */
  record Heartbeat(
      long session,
      @Nullable Instant sent,
      boolean closing,
      @Nullable Instant clock,
      List<String> deleted)
      implements ToManager {
    public Heartbeat {
      deleted = deleted == null ? List.of() : List.copyOf(deleted);
    }

    /** Of a node that has deleted nothing. */
    public Heartbeat(
        long session, @Nullable Instant sent, boolean closing, @Nullable Instant clock) {
      this(session, sent, closing, clock, List.of());
    }

    /** Of a node that does not tell its time. */
    public Heartbeat(long session, @Nullable Instant sent, boolean closing) {
      this(session, sent, closing, null);
    }

    /** In a swarm without leases. */
    public Heartbeat(long session) {
      this(session, null, false);
    }
  }

  /**
   * How far tasks have come, and how the node has changed; repeated until it is heard.
   *
   * @param description what the node says of itself now; null if that is as it was
   * @param usage the final figures of tasks that have ended
   */
  record Report(
      long session,
      long sequence,
      List<TaskReport> tasks,
      @Nullable NodeDescription description,
      List<Sample> usage)
      implements ToManager {
    public Report {
      usage = usage == null ? List.of() : List.copyOf(usage);
    }

    /** Without usage. */
    public Report(
        long session,
        long sequence,
        List<TaskReport> tasks,
        @Nullable NodeDescription description) {
      this(session, sequence, tasks, description, List.of());
    }

    /** Of tasks alone. */
    public Report(long session, long sequence, List<TaskReport> tasks) {
      this(session, sequence, tasks, null);
    }
  }

  /**
   * The node ends the session gracefully.
   *
   * @param why what keeps it from running tasks, such as an engine that does not answer; empty if
   *     it leaves or looks for another manager
   */
  record Goodbye(long session, String why) implements ToManager {}

  /** Something about a stream that the manager has opened; see {@link ToNode.StreamPart}. */
  record StreamPart(long session, long stream, FromTask part) implements ToManager {}

  /** How far one task has come. */
  record TaskReport(TaskId task, TaskStatus status) {}
}

package io.swarm4j.agent.internal.protocol;

import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message from a node's agent to a manager.
 *
 * <p>A node opens a session with {@link Register}, keeps it alive with {@link Heartbeat}, sends
 * task statuses in a {@link Report}, and closes the session with {@link Goodbye}. The answers are
 * defined in {@link ToNode}. Nodes of the previous release omit newer fields, which then arrive as
 * null or as empty lists.
 *
 * <p>Each message is a record that is not changed after it is sent, so it can be passed between
 * threads.
 */
public sealed interface ToManager {

  /**
   * Requests a new session, which replaces any earlier session of the same node.
   *
   * @param node the id of the registering node
   * @param description the node's platform, resources and other properties
   * @param address the address at which the node's tasks and published ports are reached
   * @param inventory the tasks that the node currently has, or null if the node does not report
   *     them
   * @param remembered the resource usage totals that the node has kept if it is a manager. They are
   *     sent because an earlier leader may not have stored them
   * @param clock the node's wall-clock time, or null if the node does not report it
   * @param volumes the named local volumes on the node, or null if the node does not know them
   * @param ledger ignored. Only a node of 0.12.0 sends it
   */
  record Register(
      NodeId node,
      NodeDescription description,
      String address,
      @Nullable Inventory inventory,
      List<Sample> remembered,
      @Nullable Instant clock,
      @Nullable List<Volumes.Held> volumes,
      @Nullable Payload ledger)
      implements ToManager {
    public Register {
      remembered = remembered == null ? List.of() : List.copyOf(remembered);
    }
  }

  /**
   * The tasks that a node has when it registers.
   *
   * @param tasks the ids of all tasks on the node that have not ended
   */
  record Inventory(List<TaskId> tasks) {
    public Inventory {
      tasks = tasks == null ? List.of() : List.copyOf(tasks);
    }
  }

  /**
   * Tells the manager that the node currently cannot run tasks. This message does not open a
   * session, and the manager answers it with {@link ToNode.Refused}.
   *
   * @param node the id of the reporting node
   * @param why the reason, such as a container engine that does not respond
   * @param ended the final statuses of the tasks that the node has stopped because it is shutting
   *     down. During an outage of its runtime, the node lists its fenced tasks instead. A task that
   *     may still run has the state {@code NEW} there, which no manager stores
   * @param usage the final resource usage of those tasks
   * @param closing whether the node is shutting down, as opposed to waiting for its runtime
   */
  record Unfit(NodeId node, String why, List<TaskReport> ended, List<Sample> usage, boolean closing)
      implements ToManager {
    public Unfit {
      ended = ended == null ? List.of() : List.copyOf(ended);
      usage = usage == null ? List.of() : List.copyOf(usage);
    }
  }

  /**
   * Keeps a node's session alive. The leader's answer renews the node's lease.
   *
   * @param sent the send time on the node's monotonic clock, which the answer echoes and which has
   *     no meaning on other nodes
   * @param closing whether the node is shutting down and accepts no new tasks
   * @param clock the node's wall-clock time, or null if the node does not report it
   * @param deleted the volume deletion orders that the node has carried out
   * @param volumes the named local volumes on the node, or null if they have not changed since the
   *     last report
   * @param images the pulled images for which the node asks whether the swarm still needs them. The
   *     list is usually empty
   * @param ledger the encoded state of the recorded volumes, or null if it has not changed
   * @param unreportedWriters whether the node may run a task with mounts of which the leader does
   *     not know, as after a restore
   */
  record Heartbeat(
      long session,
      @Nullable Instant sent,
      boolean closing,
      @Nullable Instant clock,
      List<String> deleted,
      @Nullable List<Volumes.Held> volumes,
      List<ImageUse> images,
      @Nullable Payload ledger,
      boolean unreportedWriters)
      implements ToManager {
    public Heartbeat {
      deleted = deleted == null ? List.of() : List.copyOf(deleted);
      images = images == null ? List.of() : List.copyOf(images);
    }
  }

  /**
   * Reports changed task statuses and changes to the node's description. The node repeats the
   * report until it receives {@link ToNode.ReportHeard}.
   *
   * @param description the node's new description, or null if it is unchanged
   * @param usage the final usage of tasks that have ended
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
  }

  /**
   * Closes the node's session gracefully.
   *
   * @param why the reason why the node cannot run tasks, such as an engine that does not answer. It
   *     is empty if the node is leaving or switching to another manager
   */
  record Goodbye(long session, String why) implements ToManager {}

  /**
   * Carries the node's message within a stream that the manager has opened with {@link
   * ToNode.StreamPart}.
   */
  record StreamPart(long session, long stream, FromTask part) implements ToManager {}

  /**
   * The current status of one task.
   *
   * @param data the encoded description of the data that only the node can recognize, or null
   */
  record TaskReport(TaskId task, TaskStatus status, @Nullable Payload data) {
    /** Creates the report of a task without such data. */
    public TaskReport(TaskId task, TaskStatus status) {
      this(task, status, null);
    }
  }
}

package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.SoleProcess;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.volume.internal.ManifestSender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A node's session with the leader, including the assignment changes that have not been sent yet.
 */
final class Session {
  final long id;
  final NodeId node;
  private final Consumer<ToNode> out;
  private final Map<TaskId, Assignment> updates = new LinkedHashMap<>();
  private final List<TaskId> removals = new ArrayList<>();

  /**
   * The listeners of this session's open streams, by stream id. May be accessed from any thread.
   */
  final Map<Long, StreamSwitch.Listener> streams = new ConcurrentHashMap<>();

  private long sequence;
  final ManifestSender manifests;
  MonotonicTime lastContact;

  /** Whether the node has announced that it is stopping its tasks in order to shut down. */
  boolean closing;

  /**
   * The highest report sequence number received so far. It identifies reports that the node has
   * sent again.
   */
  long lastReport;

  Timer expiry = Timer.NONE;

  /** The swarm's heartbeat period when the node last registered or sent a heartbeat. */
  Duration heartbeatPeriod = Duration.ZERO;

  Session(long id, NodeId node, Consumer<ToNode> out, MonotonicTime now) {
    this.id = id;
    this.node = node;
    this.manifests = new ManifestSender(node);
    this.out = out;
    this.lastContact = now;
  }

  boolean isOfSoleProcess() {
    return out instanceof SoleProcess;
  }

  void send(ToNode message) {
    out.accept(message);
  }

  /** Returns the number of assignment messages sent in this session. */
  long assignmentsSent() {
    return sequence;
  }

  void update(Assignment assignment) {
    updates.put(assignment.task().id(), assignment);
  }

  void remove(TaskId task) {
    updates.remove(task);
    removals.add(task);
  }

  /** Sends the buffered assignment updates and removals in one message, if there are any. */
  void flush() {
    Payload manifest = manifests.take();
    if (!updates.isEmpty() || !removals.isEmpty() || manifest != null) {
      send(
          new ToNode.Assignments(
              id,
              sequence++,
              false,
              List.copyOf(updates.values()),
              List.copyOf(removals),
              manifest));
      updates.clear();
      removals.clear();
    }
  }

  /** Sends the complete set of assignments, and discards the buffered changes. */
  void sendAll(List<Assignment> all) {
    updates.clear();
    removals.clear();
    send(new ToNode.Assignments(id, sequence++, true, all, List.of(), manifests.take()));
  }
}

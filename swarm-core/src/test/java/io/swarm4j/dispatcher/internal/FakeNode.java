package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToManager.TaskReport;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;

/**
 * A scripted node that sends the messages that the test specifies, and records the dispatcher's
 * responses.
 */
final class FakeNode {
  final NodeId id;
  final List<ToNode> heard = new ArrayList<>();
  private final VirtualTime time;
  private final Dispatcher.Peer peer;
  private long reports;

  FakeNode(VirtualTime time, Dispatcher dispatcher, NodeId id) {
    this.time = time;
    this.id = id;
    this.peer = dispatcher.accept(heard::add);
  }

  FakeNode register() {
    return register("10.0.0.1");
  }

  FakeNode register(String address) {
    say(
        new ToManager.Register(
            id,
            NodeDescription.UNKNOWN.withHostname("n"),
            address,
            null,
            List.of(),
            null,
            null,
            null));
    time.settle();
    return this;
  }

  void beat() {
    say(
        new ToManager.Heartbeat(
            session(), null, false, null, List.of(), null, List.of(), null, false));
    time.settle();
  }

  void report(Task task, TaskState state) {
    TaskStatus status = TaskStatus.of(state, time.now(), state.text());
    say(
        new ToManager.Report(
            session(), ++reports, List.of(new TaskReport(task.id(), status)), null, List.of()));
    time.settle();
  }

  void close() {
    peer.closed();
    time.settle();
  }

  /** Sends a message without running the work that results from it. */
  void say(ToManager message) {
    peer.hear(message);
  }

  /** Closes the connection without running the work that results from it. */
  void hangUp() {
    peer.closed();
  }

  long session() {
    return all(ToNode.Registered.class).get(0).session();
  }

  boolean isRegistered() {
    return !all(ToNode.Registered.class).isEmpty();
  }

  /** Returns the reasons of all rejections that the manager has sent. */
  List<String> refusals() {
    return all(ToNode.Refused.class).stream().map(ToNode.Refused::why).toList();
  }

  List<ToNode.Assignments> assignments() {
    return all(ToNode.Assignments.class);
  }

  ToNode.Assignments lastAssignments() {
    return assignments().get(assignments().size() - 1);
  }

  /** Returns the latest assignment of a task, or null if there was none. */
  Assignment asked(TaskId task) {
    Assignment last = null;
    for (ToNode.Assignments message : assignments()) {
      for (Assignment assignment : message.updates()) {
        if (assignment.task().id().equals(task)) {
          last = assignment;
        }
      }
    }
    return last;
  }

  TaskState desired(Task task) {
    return asked(task.id()).task().desiredState();
  }

  <T extends ToNode> List<T> all(Class<T> type) {
    return heard.stream().filter(type::isInstance).map(type::cast).toList();
  }
}

package io.swarm4j.node.internal;

import io.swarm4j.agent.internal.AgentListener;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.model.Endpoint;
import io.swarm4j.model.Id;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.time.Time;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Tracks a node's own tasks, with their services and networks, in the form of a swarm state. This
 * lets the {@code Swarm} API show the local tasks of a node that has no replica of the real state.
 * The agent calls this class on the agent's loop.
 */
final class OwnTasks implements AgentListener, AutoCloseable {
  /** The problem that a node reports after it has been removed from the swarm. */
  static final String REMOVED =
      "this node was removed from the swarm, and stops its tasks; run \"docker swarm leave\" here,"
          + " or move its data directory aside, before it joins again";

  private final Time time;
  private final Events events;
  private final FollowedState state = new FollowedState();
  private final Map<TaskId, List<Network>> networks = new HashMap<>();
  private Node self;

  /** Notifies the rest of the node. The methods must not block. */
  interface Events {
    /** Called when a session has delivered the node's assignments. */
    void reachedLeader();

    void ended(TaskId task, TaskStatus status);

    /** Called when a node that was removed from the swarm has stopped its tasks. */
    void vacated();
  }

  /**
   * Creates a local view of the swarm that initially has no tasks and only this node. The node's
   * state is {@code UNKNOWN}.
   *
   * @param address the address at which the node's tasks are reached
   */
  OwnTasks(NodeId node, String address, Time time, Events events) {
    this.events = events;
    this.time = time;
    NodeStatus status = new NodeStatus(NodeState.UNKNOWN, "", address, time.now());
    NodeSpec spec = NodeSpec.of(NodeRole.WORKER);
    NodeDescription nothing = NodeDescription.UNKNOWN;
    self = new Node(node, Meta.NEW, spec, nothing, status, NodeRole.WORKER, null);
    change(List.of(self), List.of());
  }

  private void change(UnaryOperator<Node> news) {
    Node now = news.apply(self);
    if (!now.equals(self)) {
      self = now;
      change(List.of(now), List.of());
    }
  }

  void moveTo(String address) {
    NodeStatus now = self.status();
    change(known ->
        known.withStatus(new NodeStatus(now.state(), now.message(), address, now.since())));
  }

  FollowedState state() {
    return state;
  }

  private void change(List<StoreObject> puts, List<Id> deletes) {
    state.change(state.view().revision() + 1, puts, deletes);
  }

  @Override
  public void described(NodeDescription description) {
    change(known -> known.withDescription(description));
  }

  @Override
  public void inReach(boolean reached) {
    if (reached) {
      events.reachedLeader();
    }
    NodeState now = reached ? NodeState.READY : NodeState.DISCONNECTED;
    change(known -> known.withStatus(known.status().to(now, "", time.now())));
  }

  @Override
  public void expelled(CompletionStage<Void> ended) {
    change(known -> known.withStatus(known.status().to(NodeState.DOWN, REMOVED, time.now())));
    ended.thenRun(events::vacated);
  }

  @Override
  public void assigned(Assignment assignment, TaskStatus status) {
    Task task = assignment.task();
    networks.put(task.id(), assignment.networks());
    List<StoreObject> puts = new ArrayList<>(assignment.networks());
    puts.add(service(task, assignment.service()));
    puts.add(task.withStatus(status));
    change(puts, List.of());
  }

  /**
   * Returns this node's copy of the task's service. If the copy lacks the spec version that the
   * task runs, the result has {@code spec} added as that version.
   */
  private Service service(Task task, ServiceSpec spec) {
    Service known = state.view().service(task.serviceId());
    if (known == null) {
      return new Service(
          task.serviceId(),
          Meta.NEW,
          spec,
          task.specVersion(),
          List.of(),
          0,
          Endpoint.NONE,
          null,
          null,
          null,
          List.of(),
          0,
          false,
          null,
          List.of(),
          0,
          null);
    } else if (known.specAt(task.specVersion()) != null) {
      return known;
    }
    List<SpecRevision> others = new ArrayList<>(known.history());
    if (task.specVersion() < known.specVersion()) {
      others.add(new SpecRevision(task.specVersion(), spec));
      return known.withHistory(others);
    }
    others.add(0, new SpecRevision(known.specVersion(), known.spec()));
    return known.withSpec(spec).withSpecVersion(task.specVersion()).withHistory(others);
  }

  @Override
  public void changed(TaskId id, TaskStatus status) {
    if (status.state().isTerminal()) {
      events.ended(id, status);
    }
    Task known = state.view().task(id);
    if (known != null) {
      change(List.of(known.withStatus(status)), List.of());
    }
  }

  @Override
  public void removed(TaskId id) {
    View view = state.view();
    Task known = view.task(id);
    List<Network> used = networks.remove(id);
    if (known == null || used == null) {
      return;
    }
    List<Id> gone = new ArrayList<>(List.of(id));
    if (view.tasksOf(known.serviceId()).size() == 1) {
      gone.add(known.serviceId());
    }
    used.stream()
        .filter(each -> networks.values().stream().noneMatch(others -> others.contains(each)))
        .map(Network::id)
        .forEach(gone::add);
    change(List.of(), gone);
  }

  @Override
  public void close() {
    state.close();
  }
}

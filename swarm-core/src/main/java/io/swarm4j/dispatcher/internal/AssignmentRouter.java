package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.FormerLeases;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.volume.internal.PendingDeletions;
import io.swarm4j.volume.internal.VolumeFeed;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns committed task changes into assignments and sends them to the nodes that run the tasks.
 *
 * <p>The order to stop a running task is delayed until the {@link EndpointGate} has withdrawn the
 * task's endpoint and its connections have drained. Stops therefore take longer, but clients are
 * not sent to a task that is shutting down. The router owns the set of delayed stops, and the
 * {@link VolumeFeed}. It is confined to the manager's loop.
 */
final class AssignmentRouter {
  private final Store store;
  private final Loop loop;
  private final EndpointGate gate;
  private final Sessions sessions;
  private final Leases leases;
  private final TaskConnections connections;
  private final Consumer<NodeId> removed;
  private VolumeFeed volumes = new VolumeFeed();
  private final Set<TaskId> withdrawing = new LinkedHashSet<>();

  /** Creates a router that calls {@code removed} for each node whose removal is committed. */
  AssignmentRouter(
      Store store,
      Loop loop,
      EndpointGate gate,
      Sessions sessions,
      Leases leases,
      TaskConnections connections,
      Consumer<NodeId> removed) {
    this.store = store;
    this.loop = loop;
    this.gate = gate;
    this.sessions = sessions;
    this.leases = leases;
    this.connections = connections;
    this.removed = removed;
  }

  /** Sends the complete set of a node's assignments to its newly opened session. */
  void sendAll(Session session) {
    View view = store.view();
    List<Assignment> all = new ArrayList<>();
    for (Task task : view.tasksOn(session.node)) {
      if (!task.state().isBefore(TaskState.ASSIGNED) && !PendingDeletions.blocks(view, task)) {
        boolean held = isStopping(task) && mustDelayStop(task, view.revision());
        all.add(assignment(session, view, held ? task.withDesiredState(TaskState.RUNNING) : task));
      }
    }
    volumes.begin(view, session.manifests);
    session.sendAll(all);
  }

  void committed(Commit commit) {
    Set<Session> touched = new LinkedHashSet<>();
    VolumeFeed.Affected affected = volumes.follow(commit);
    for (NodeId node : affected.volumes().keySet()) {
      Session session = sessions.of(node);
      if (session != null) {
        volumes.update(commit.after(), session.manifests, affected);
        touched.add(session);
      }
    }
    for (Task task : affected.tasks()) {
      Session session = sessions.of(task.nodeId());
      if (session != null) {
        session.update(assignment(session, commit.after(), task));
        touched.add(session);
      }
    }
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Task task && task.nodeId() != null) {
        taskChanged(task, change, commit, touched);
      } else if (change.before() instanceof Node node && change.after() == null) {
        removed.accept(node.id());
      } else if (change.before() instanceof StoredRecord record && change.after() == null) {
        releaseAfter(record, commit.after());
      } else if (change.before() == null && change.after() instanceof VersionedPayload news) {
        refresh(commit.after(), change.latest().scope(), news.which(), touched);
      } else if (change.before() instanceof Service before
          && change.after() instanceof Service after
          && (VolumeSharing.differ(before.spec(), after.spec())
              || !payloads(before).equals(payloads(after)))) {
        commit.after().tasksOf(after.id()).stream()
            .filter(task -> task.isDesiredAlive() && task.holdsNode())
            .filter(task -> !task.state().isBefore(TaskState.ASSIGNED))
            .forEach(task -> resend(task.id()));
      } else if (change.before() instanceof Cluster before
          && change.after() instanceof Cluster after
          && FormerLeases.of(before).recovered()
          && !FormerLeases.of(after).recovered()) {
        commit.before().tasks().stream()
            .filter(task -> Leases.awaitsLostLeases(commit.before(), task))
            .filter(task -> !task.state().isBefore(TaskState.ASSIGNED))
            .forEach(task -> resend(task.id()));
      }
    }
    touched.forEach(Session::flush);
  }

  /**
   * Resends the tasks that were withheld from a node while it was deleting a volume. A task that
   * mounts the volume must not start until the old data is gone. Does nothing unless the deleted
   * {@code record} was a request to delete a volume.
   */
  private void releaseAfter(StoredRecord record, View view) {
    NodeId node = PendingDeletions.node(record);
    if (node != null) {
      view.tasksOn(node).stream()
          .filter(task -> task.state() == TaskState.ASSIGNED && task.isDesiredAlive())
          .forEach(task -> resend(task.id()));
    }
  }

  private static List<PayloadReference> payloads(Service service) {
    return service.spec().task().container().payloads();
  }

  private void taskChanged(Task task, Change change, Commit commit, Set<Session> touched) {
    Task before = (Task) change.before();
    boolean expired = false;
    if (change.after() == null || task.state().isTerminal()) {
      expired = leases.ended(task.id());
    } else if (before == null || before.state().isBefore(TaskState.ASSIGNED)) {
      leases.assigned(commit.after(), task);
    }
    Session session = sessions.of(task.nodeId());
    if (session != null && expired && change.after() != null) {
      session.update(assignment(session, commit.after(), task));
      touched.add(session);
    } else if (session != null) {
      route(session, before, (Task) change.after(), commit, touched);
    }
  }

  /**
   * Builds the message that gives a node everything it needs to run a task. All such messages must
   * be built here. Some tasks may run only under a lease, and this method lets {@link Leases}
   * decide whether the node's session gets such a task.
   */
  private Assignment assignment(Session session, View view, Task task) {
    return AssignmentSource.of(
        view,
        view.specOf(task).isFenced() ? leases.asSeenBy(session, view, task) : task,
        volumes.needs(view, task));
  }

  private void refresh(View view, String scope, PayloadVersion news, Set<Session> touched) {
    for (Task task : AssignmentSource.refreshedBy(view.in(scope), news)) {
      Session session = sessions.of(task.nodeId());
      if (session != null && !PendingDeletions.blocks(view, task)) {
        session.update(assignment(session, view, task));
        touched.add(session);
      }
    }
  }

  private void route(
      Session session,
      @Nullable Task before,
      @Nullable Task after,
      Commit commit,
      Set<Session> touched) {
    if (after == null) {
      if (before != null) {
        withdrawing.remove(before.id());
        session.remove(before.id());
        touched.add(session);
      }
      return;
    }
    if (after.state().isBefore(TaskState.ASSIGNED) || after.state().isTerminal()) {
      return; // Sends nothing, because the task is not assigned yet or has already terminated.
    }
    if (PendingDeletions.blocks(commit.after(), after)) {
      return;
    }
    @Nullable Task known =
        before != null && !before.state().isBefore(TaskState.ASSIGNED) ? before : null;
    if (known != null && known.desiredState() == after.desiredState()) {
      return;
    }
    if (known != null && isStopping(after)) {
      boolean first = known.isDesiredAlive();
      if (first ? mustDelayStop(after, commit.revision()) : withdrawing.contains(after.id())) {
        return;
      }
    }
    session.update(assignment(session, commit.after(), after));
    touched.add(session);
  }

  private static boolean isStopping(Task task) {
    return !task.isDesiredAlive() && !task.state().isTerminal();
  }

  /**
   * Checks whether the order to stop a task must be delayed because load balancers may still send
   * traffic to the task. If so, arranges to send the order once the task has been removed from the
   * load balancers and its connections have closed or the drain timeout has passed.
   *
   * <p>The order is never delayed for a task that is not running yet. Such a task receives no
   * traffic, and during a delay its node might start it next to another task of the same slot.
   */
  private boolean mustDelayStop(Task task, long revision) {
    if (task.state() != TaskState.RUNNING) {
      return false;
    }
    if (withdrawing.contains(task.id())) {
      return true;
    }
    CompletionStage<Void> withdrawn =
        CompletableFuture.allOf(
            gate.withdrawn(task, revision).toCompletableFuture(), connections.drained(task.id()));
    if (withdrawn.toCompletableFuture().isDone()) {
      return false;
    }
    withdrawing.add(task.id());
    withdrawn.whenComplete((_, _) -> loop.execute(() -> stop(task.id())));
    return true;
  }

  private void stop(TaskId id) {
    if (withdrawing.remove(id)) {
      resend(id);
    }
  }

  /**
   * Sends the current assignment of a task to its node again. Does nothing while the order to stop
   * the task is being delayed so that the task's connections can drain.
   */
  private void resend(TaskId id) {
    Task task = store.view().task(id);
    if (!withdrawing.contains(id) && task != null && task.nodeId() != null) {
      Session session = sessions.of(task.nodeId());
      if (session != null && !PendingDeletions.blocks(store.view(), task)) {
        session.update(assignment(session, store.view(), task));
        session.flush();
      }
    }
  }

  /**
   * Forgets the stop orders that are being held back until their tasks have stopped receiving
   * traffic. Called when this manager loses leadership.
   */
  void end() {
    withdrawing.clear();
    volumes = new VolumeFeed();
  }
}

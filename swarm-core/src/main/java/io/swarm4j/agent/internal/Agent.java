package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Network;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.BrokenNotice;
import io.swarm4j.model.internal.FormerTexts;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of one node. The agent keeps a session with the leader, brings each assigned task
 * to its desired state through a {@link Runtime}, and reports the tasks' statuses.
 *
 * <p>The agent owns a state machine for each task, the session and the tasks' leases. This state is
 * confined to the agent's loop, which many agents may share. Each method states from which threads
 * it may be called.
 *
 * <p>Tasks keep running while no manager is reachable, unless their disconnect policy requires them
 * to stop. The agent stores nothing about its tasks. Instead, each new session begins with the
 * complete set of assignments and a report of every task, so that no task is run twice or
 * forgotten.
 */
public final class Agent implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

  /**
   * The longest stop grace period of a withdrawn task that may still write to a local volume. New
   * tasks with local volumes wait at most as long again for the removal of its container.
   */
  private static final Duration MAX_WAIT_FOR_WRITER = Duration.ofMinutes(1);

  /** How long {@link #prepareRestart} waits for the leader's confirmation. */
  private static final Duration MAX_WAIT_FOR_NOTICE = Duration.ofSeconds(15);

  /** How long the end of the agent waits for the containers that are still being adopted. */
  private static final Duration MAX_WAIT_FOR_ADOPTION = Duration.ofSeconds(10);

  private static final Duration NOTICE_POLL = Duration.ofMillis(50);

  private static final String WITHDRAWN =
      "the node had stopped the task before it was assigned again";

  private final NodeId node;
  private final Runtime runtime;
  private final Loop loop;
  private final NameResolver names;
  private final NodeMeter meter;
  private final NodeTransfers transfers;
  private final OwnStreams ownStreams;
  private volatile PublishedPorts publishedPorts =
      _ -> CompletableFuture.completedFuture(PublishedPorts.UNKNOWN);
  private final Fencing fencing;
  private final ManagerConnection connection;
  private final StatusReporter reporter;
  private final AgentShutdown shutdown;
  private final Map<TaskId, TaskRun> runs = new LinkedHashMap<>();
  private final Map<TaskId, List<Network>> networks = new ConcurrentHashMap<>();

  /** The tasks that the leader has withdrawn, and that may still write to their storage. */
  private final Set<TaskId> withdrawnWriters = new LinkedHashSet<>();

  /**
   * The latest assignment of each withdrawn writer that the leader has assigned again. A restored
   * swarm does that with a task that was still pending at the time of the backup.
   */
  private final Map<TaskId, Assignment> reassigned = new HashMap<>();

  private final CompletableFuture<Void> adoption = new CompletableFuture<>();

  private String address;
  private @Nullable TaskStreams streams;
  private AgentListener listener = AgentListener.NONE;
  private NodeDescription described = NodeDescription.UNKNOWN;
  private Duration restartWait = Duration.ZERO;
  private boolean withdrawalPending;
  private volatile boolean expelled;
  private volatile boolean adopts;

  /**
   * The number of containers that are being removed because the leader does not know their tasks,
   * and that may still write to a local volume. New tasks with local volumes wait until this number
   * is zero.
   */
  private int unknownWriters;

  /**
   * Creates an agent, which does nothing until {@link #start()} is called.
   *
   * @param address the node's address, at which its tasks and published ports are reached
   * @param names the resolver with which tasks look up services by name
   */
  public Agent(
      NodeId node,
      String address,
      Runtime runtime,
      Loop loop,
      Chance chance,
      Managers managers,
      NameResolver names) {
    this.node = node;
    this.address = address;
    this.runtime = runtime;
    this.loop = loop;
    this.fencing = new Fencing(node, loop);
    this.names = names;
    this.meter = new NodeMeter(loop, this::container);
    this.transfers = new NodeTransfers(this, loop, runs.values());
    this.ownStreams = new OwnStreams(loop, this::run, meter, transfers);
    this.connection =
        new ManagerConnection(
            node, runtime, loop, chance, managers, fencing, new SessionListener());
    this.reporter = new StatusReporter(loop, connection, meter, this::acknowledged, this::dataOf);
    this.shutdown =
        new AgentShutdown(
            node,
            loop,
            runtime,
            runs.values(),
            connection,
            reporter,
            fencing,
            reports -> new ShutdownReport(node, loop, managers, meter, reports, this::recorded),
            (task, end) -> listener.changed(task, end));
  }

  /**
   * Sets the listener that is notified of changes to the node's session, description and tasks.
   * Call this method before {@link #start}.
   *
   * @since 0.2.0
   */
  public void tell(AgentListener newListener) {
    listener = newListener;
  }

  /**
   * Sets a separate loop that stops fenced tasks when the node's lease from the leader expires. A
   * fenced task must never overlap with its replacement. By default, the agent's own loop stops
   * these tasks. Call this method before {@link #start}.
   *
   * <p>Use a separate loop if the agent's loop may block, for example on a DNS lookup during a
   * network partition.
   *
   * @since 0.3.0
   */
  public void watchLeaseOn(Loop watchdog) {
    fencing.watchOn(watchdog);
  }

  /**
   * Includes the connections that a load balancer has counted in this node's usage reports. Call
   * this method before {@link #start}.
   *
   * @since 0.3.0
   */
  public void countConnectionsOf(BalancedConnections balancer) {
    meter.countAlso(balancer);
  }

  /** Sets the source of the answers about published ports. Call this method before the start. */
  public void checkPortsWith(PublishedPorts ports) {
    publishedPorts = ports;
  }

  /**
   * Returns whether this node has ever been asked to measure its tasks' usage. If so, a new leader
   * waits for the usage totals that the node keeps. This method may be called from any thread.
   *
   * @since 0.3.0
   */
  public boolean keepsUsage() {
    return meter.wasAsked();
  }

  /**
   * Returns direct access to the logs, commands and connections of this node's own tasks, which
   * works without a manager. This method may be called from any thread.
   *
   * @since 0.2.0
   */
  public NodeStreams ownStreams() {
    return ownStreams;
  }

  /**
   * Starts the agent. It first adopts the containers from a previous run of the node, and then
   * registers with the leader. This method may be called from any thread.
   *
   * <p>If an outage of the runtime delays the adoption, the agent reports the outage to the leader
   * in the meantime.
   */
  public void start() {
    runtime.identify(node);
    CompletionStage<List<Container>> recovery = runtime.recover();
    adopts = true;
    if (!recovery.toCompletableFuture().isDone()) {
      loop.execute(connection::retryLater);
    }
    recovery.whenComplete((containers, failure) ->
        loop.execute(() -> {
          if (failure != null) {
            LOG.warn(
                "node {} could not recover the containers from its previous run", node, failure);
          } else {
            containers.forEach(
                container -> runs.put(container.task(), TaskRun.adopted(this, loop, container)));
          }
          adoption.complete(null);
          connection.recovered();
        }));
  }

  /** Returns the id of this agent's node. */
  public NodeId node() {
    return node;
  }

  /**
   * Returns the networks of this node's tasks, as listed in their assignments. This method may be
   * called from any thread.
   *
   * @since 0.2.0
   */
  public List<Network> networks() {
    return networks.values().stream().flatMap(List::stream).distinct().toList();
  }

  String address() {
    return address;
  }

  NameResolver names() {
    return names;
  }

  NodeTransfers transfers() {
    return transfers;
  }

  VolumeInventory volumes() {
    return connection.volumes();
  }

  /** Returns the state machine of a task, or null if this node does not have the task. */
  @Nullable TaskRun run(TaskId task) {
    return runs.get(task);
  }

  Runtime runtime() {
    return runtime;
  }

  /**
   * Returns whether a prepared task may start now. If not, {@link TaskRun#advance} is called again
   * after the next acknowledged heartbeat.
   */
  boolean admit(TaskRun run) {
    return !(unknownWriters > 0 && (run.keepsLocalData() || run.writesToFolder()))
        && fencing.admit(run, connection.hasAssignments());
  }

  @Nullable StopCause expiry(TaskRun run) {
    return fencing.expiry(run);
  }

  /**
   * Returns whether the node is shutting down and handing its tasks over, in which case it accepts
   * no new tasks.
   */
  boolean isClosing() {
    return connection.isClosing();
  }

  private @Nullable Container container(TaskId task) {
    TaskRun run = runs.get(task);
    return run == null ? null : run.container();
  }

  private @Nullable Payload dataOf(TaskId task) {
    TaskRun run = runs.get(task);
    return run == null ? null : run.dataUse();
  }

  private void acknowledged(TaskId task, TaskStatus status) {
    recorded(task, status);
    TaskRun run = runs.get(task);
    if (run != null) {
      run.acknowledged(status);
    }
  }

  /** Handles a status that the leader is known to have stored. */
  private void recorded(TaskId task, TaskStatus status) {
    TaskRun run = runs.get(task);
    if (run != null && status.state().isTerminal()) {
      run.endRecorded();
    }
  }

  /**
   * Notifies this agent that a leader has been elected for a term. Unless the agent already knows
   * of that term, it registers again immediately instead of waiting for the previous leader to time
   * out. This method may be called from any thread.
   *
   * @since 0.3.0
   */
  public void leaderElected(long term) {
    loop.execute(() -> connection.leaderElected(term));
  }

  private NodeDescription description() {
    NodeDescription own = runtime.describe().withFeatureLevel(FeatureLevel.LATEST);
    return restartWait.isZero() ? own : RestartNotice.add(own, restartWait);
  }

  private void updateDescription() {
    NodeDescription now = description();
    if (!now.equals(described)) {
      described = now;
      withdrawalPending = BrokenNotice.isIn(now);
      listener.described(now);
      reporter.describe(now);
    }
  }

  /**
   * Stops the workers that the node's description withdraws. This waits until the leader has stored
   * the description, because the leader would otherwise assign the replacements to this node.
   */
  private void stopWithdrawnWorkers() {
    if (!withdrawalPending
        || !connection.hasAssignments()
        || !reporter.isDescriptionAcknowledged()) {
      return;
    }
    // A worker that the leader assigns here later has no other node, and keeps running.
    withdrawalPending = false;
    for (TaskRun run : List.copyOf(runs.values())) {
      if (run.isLive()
          && run.isAssigned()
          && BrokenNotice.withdraws(described, run.assignment().service())) {
        run.stop(
            StopCause.withNode(
                fencing.timing().stopGrace(run.grace()),
                node,
                "the manager on its node is broken"));
      }
    }
  }

  private final class SessionListener implements ManagerConnection.Listener {
    @Override
    public ToManager.Register registration(@Nullable List<Volumes.Held> volumes) {
      described = description();
      withdrawalPending = BrokenNotice.isIn(described);
      listener.described(described);
      reporter.describe(null);
      List<TaskId> live =
          Stream.concat(
                  runs.values().stream().filter(run -> !run.isOver()).map(TaskRun::id),
                  withdrawnWriters.stream())
              .toList();
      return new ToManager.Register(
          node,
          described,
          address,
          new ToManager.Inventory(live),
          meter.remembered(),
          loop.now(),
          volumes,
          null);
    }

    @Override
    public List<ToManager.TaskReport> fencedTasks() {
      TaskStatus mayRun = TaskStatus.of(TaskState.NEW, loop.now(), "");
      // The policy of an adopted task is unknown until the task is assigned.
      return runs.values().stream()
          .filter(run -> run.isAssigned() ? run.isFenced() : run.isLive())
          .filter(run -> !run.isAbandoned() && run.status().state().isAfter(TaskState.READY))
          .map(run -> new ToManager.TaskReport(run.id(), run.isOver() ? run.status() : mayRun))
          .toList();
    }

    @Override
    public boolean keepsLocalData() {
      return runs.values().stream().anyMatch(run -> run.isLive() && run.keepsLocalData());
    }

    @Override
    public boolean isRemovingWriter() {
      return unknownWriters > 0;
    }

    @Override
    public boolean hasUnreportedWriters() {
      return !withdrawnWriters.isEmpty()
          || runs.values().stream()
              .anyMatch(run -> run.mayClaimStorage() && reporter.isPending(run.id()));
    }

    @Override
    public void opened(long session, Managers.Link link) {
      expelled = false;
      streams =
          new TaskStreams(
              loop, session, Agent.this::run, meter, transfers, publishedPorts, link::send);
      for (TaskRun run : runs.values()) {
        // Reports a task only if the leader has assigned it to this agent and the agent is still
        // monitoring it. For any other task, the leader's status is more accurate than the agent's.
        if (run.isAssigned() && !run.isAbandoned()) {
          reporter.add(run.id(), run.status());
        }
      }
      reporter.scheduleReport();
    }

    @Override
    public void closed() {
      listener.inReach(false);
      reporter.sessionClosed();
      Objects.requireNonNull(streams).close();
      streams = null;
    }

    @Override
    public void heartbeatSent() {
      reporter.repeat();
      updateDescription();
      stopWithdrawnWorkers();
      reporter.addUsageOfWithdrawn();
      reporter.scheduleReport();
    }

    @Override
    public void assigned(ToNode.Assignments message) {
      if (message.complete()) {
        removeAllBut(message.updates());
      }
      message.updates().forEach(Agent.this::assign);
      message.removals().forEach(Agent.this::remove);
      if (message.complete()) {
        listener.inReach(true);
      }
    }

    @Override
    public void reportAcknowledged(long sequence) {
      if (reporter.acknowledge(sequence)) {
        shutdown.checkAllAcknowledged();
      }
    }

    @Override
    public void streamPart(ToNode.StreamPart part) {
      Objects.requireNonNull(streams).handle(part.stream(), part.part());
    }

    /**
     * Stops all tasks gracefully, because the leader has reported that this node was removed from
     * the swarm. The agent keeps trying to register, because the report may be wrong. A manager
     * that has lost its leadership without noticing may not know a node that has just joined.
     */
    @Override
    public void expelled() {
      if (expelled && runs.isEmpty()) {
        return;
      }
      LOG.warn("node {} was removed from the swarm and is stopping its tasks", node);
      expelled = true;
      List<TaskRun> all = List.copyOf(runs.values());
      runs.clear();
      reporter.forgetAll();
      removeAllBut(List.of());
      listener.expelled(
          CompletableFuture.allOf(
              all.stream().map(shutdown::expel).toArray(CompletableFuture[]::new)));
    }
  }

  /**
   * Returns whether the leader has rejected this node as no longer being a member, and no session
   * has been opened since. This method may be called from any thread.
   *
   * @since 0.3.0
   */
  public boolean isRemoved() {
    return expelled;
  }

  private void assign(Assignment assignment) {
    Task task = assignment.task();
    networks.put(task.id(), assignment.networks());
    TaskRun run = runs.get(task.id());
    if (run == null && withdrawnWriters.contains(task.id())) {
      reassigned.put(task.id(), assignment); // The task still has its former container.
    } else if (run == null && !task.state().isTerminal()) {
      run = new TaskRun(this, loop, task.id());
      runs.put(run.id(), run);
      if (reporter.isPending(task.id())) {
        // The leader will receive the end of the former container, so no other may start.
        run.markLost(assignment, WITHDRAWN);
      } else if (!task.state().isBefore(TaskState.STARTING)) {
        run.markLost(assignment, FormerTexts.NODE_RESTARTED);
      }
    }
    if (run != null) {
      run.update(assignment);
      fencing.assigned(run);
      recorded(run.id(), task.status());
    }
    listener.assigned(assignment, run == null ? task.status() : run.status());
  }

  private void removeAllBut(List<Assignment> assignments) {
    Set<TaskId> wanted = new HashSet<>();
    assignments.forEach(assignment -> wanted.add(assignment.task().id()));
    Set<TaskId> unwanted = new LinkedHashSet<>(runs.keySet());
    // Also considers the tasks that ended before this node process started. Such tasks are not in
    // the runs map, but still have an entry in the networks map.
    unwanted.addAll(networks.keySet());
    unwanted.removeAll(wanted);
    unwanted.forEach(this::remove);
  }

  private void remove(TaskId id) {
    TaskRun run = runs.remove(id);
    networks.remove(id);
    reassigned.remove(id);
    boolean unreported = reporter.forget(id);
    listener.removed(id);
    if (run != null) {
      fencing.release(run);
      boolean mayWrite = run.mayWriteLocalData();
      // A writer needs time to save its data, but a fenced task must not outlive its lease.
      Duration grace =
          mayWrite && run.mayClaimStorage() ? run.graceWithin(MAX_WAIT_FOR_WRITER) : Duration.ZERO;
      CompletionStage<?> removed = run.remove(grace);
      if (mayWrite) {
        transfers.withdrawn(run, removed);
        holdBackWritersUntil(removed, grace.plus(MAX_WAIT_FOR_WRITER));
      }
      if (run.mayClaimStorage() && (unreported || !run.isOver() || !run.isAssigned())) {
        reportEnd(run, grace);
      }
    }
  }

  /**
   * Reports the end of a task that the leader has withdrawn. The leader may have deleted the task
   * while this node was down, and then keeps its claim on storage until this report.
   */
  private void reportEnd(TaskRun run, Duration grace) {
    Container container = run.container();
    withdrawnWriters.add(run.id());
    CompletionStage<Void> stopped =
        container == null ? CompletableFuture.completedFuture(null) : container.stop(grace);
    stopped.thenRunAsync(
        () -> {
          withdrawnWriters.remove(run.id());
          reporter.add(run.id(), TaskStatus.of(TaskState.SHUTDOWN, loop.now(), "shutdown"));
          Assignment again = reassigned.remove(run.id());
          if (again != null) {
            assign(again);
          }
          reporter.scheduleReport();
        },
        loop);
  }

  /**
   * Delays the start of all tasks with local volumes until an old container has been removed, or
   * until {@code longest} has passed.
   *
   * <p>After a backup was restored or this machine has rejoined the swarm, the leader may not know
   * a task that still writes to a volume on this node. The leader then cannot make that task's
   * replacement wait, so the agent does.
   */
  private void holdBackWritersUntil(CompletionStage<?> removed, Duration longest) {
    unknownWriters++;
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    Timer limit = loop.schedule(longest, () -> over.complete(false));
    removed.whenComplete((_, _) -> over.complete(true));
    var _ =
        over.thenRunAsync(
            () -> {
              limit.cancel();
              if (--unknownWriters == 0) {
                List.copyOf(runs.values()).stream()
                    .filter(run -> run.isLive() && (run.keepsLocalData() || run.writesToFolder()))
                    .forEach(TaskRun::advance);
              }
            },
            loop);
  }

  /**
   * Reports a task's new status to the leader and the listener, and releases the task's lease if
   * the task has ended.
   */
  void changed(TaskRun run) {
    if (run.isOver()) {
      fencing.release(run);
    }
    if (runs.containsKey(run.id())) {
      // Reports a task only after the leader has assigned it. A container that the agent found
      // running after a restart has no assignment at first.
      if (run.isOfJob() && !run.isOver() && WorkerLabels.isWorker(run.assignment().service())) {
        reporter.addProgress(run.id(), run.status());
      } else if (run.isAssigned()) {
        reporter.add(run.id(), run.status());
      }
      listener.changed(run.id(), run.status());
      reporter.scheduleReport();
    }
  }

  /**
   * Returns whether this node has an open session with the leader. This method may be called from
   * any thread.
   *
   * @since 0.2.0
   */
  public boolean hasSession() {
    return connection.hasSession();
  }

  /**
   * Returns a stage that completes once all tasks on this node have ended, or {@code limit} has
   * passed. This method may be called from any thread.
   *
   * @param staying the tasks that may keep running and are not waited for
   * @since 0.2.0
   */
  public CompletionStage<Void> idle(Duration limit, Set<TaskId> staying) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> shutdown.awaitIdle(limit, staying, done));
    return done;
  }

  /**
   * Closes the session and then stops all tasks gracefully, without reporting them to the leader.
   * Each task gets its stop signal, and is killed after its grace period. The {@linkplain #tell
   * listener} receives the final status of each task of a job. This method may be called from any
   * thread.
   *
   * @param limit the maximum grace period for any task
   * @return a stage that completes once all tasks have ended. The caller must still call {@link
   *     #close}
   * @since 0.2.0
   */
  public CompletionStage<Void> retire(Duration limit) {
    return retire(limit, false);
  }

  /**
   * Acts as {@link #retire}, but leaves those tasks running that can outlast this process. They are
   * the runtime's {@linkplain Runtime#detachableTasks detachable tasks}, unless they are fenced or
   * have a {@code StopAfter} policy. This method may be called from any thread.
   *
   * @param limit the maximum grace period for any task
   * @return a stage that completes once the other tasks have ended. The caller must then call
   *     {@link #detach}
   * @since 0.11.0
   */
  public CompletionStage<Void> retireToDetach(Duration limit) {
    return retire(limit, true);
  }

  private CompletionStage<Void> retire(Duration limit, boolean detaches) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    loop.execute(() ->
        afterPauses(() -> {
          shutdown.leave(true);
          afterAdoption(limit, () -> shutdown.retire(limit, detaches, ended));
        }));
    return ended;
  }

  /**
   * Runs a step once the containers of the previous run have been adopted, so that the step covers
   * them. The step runs after {@code limit} at the latest, and at once if the agent has not
   * started.
   */
  private void afterAdoption(Duration limit, Runnable step) {
    if (!adopts || adoption.isDone()) {
      step.run();
      return;
    }
    CompletableFuture<Void> due = new CompletableFuture<>();
    Timer late =
        loop.schedule(
            Collections.min(List.of(limit, MAX_WAIT_FOR_ADOPTION)), () -> due.complete(null));
    Callbacks.thenRun(adoption, () -> due.complete(null));
    Callbacks.thenRun(
        due,
        () -> {
          late.cancel();
          step.run();
        });
  }

  /**
   * Stops all tasks gracefully and closes the session. Use this method when this node shuts down
   * but the rest of the swarm keeps running. Unlike {@link #retire}, it reports each stopped task
   * to the leader, so that the task is replaced immediately. This method may be called from any
   * thread.
   *
   * @param limit the maximum grace period for any task
   * @return a stage that completes once all tasks have ended and the leader has acknowledged that.
   *     The stage waits at most two seconds for the acknowledgement
   * @since 0.3.0
   */
  public CompletionStage<Void> shutDown(Duration limit) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      shutdown.leaveUnlessHandingOver();
      afterAdoption(limit, () -> shutdown.shutDown(limit, done));
    });
    return done;
  }

  /**
   * Prepares for the replacement of this node's process, during which its tasks keep running. The
   * agent asks the leader to wait for the node, and then accepts no new tasks. It stops the tasks
   * whose disconnect policy needs a running agent to enforce it. The caller must then end the
   * process without closing the runtime. This method may be called from any thread.
   *
   * @param wait for how long the managers leave the node's tasks in place, or zero not to ask them
   * @return a stage that completes when the process may end. It fails with an {@link
   *     UnavailableException} if no leader has confirmed the wait within 15 seconds, and the agent
   *     then continues as before
   * @since 0.6.0
   */
  public CompletionStage<Void> prepareRestart(Duration wait) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      announce(
          wait, () -> afterPauses(() -> shutdown.stopLeasedTasks(done)), () -> refuseRestart(done));
    });
    return done;
  }

  private void refuseRestart(CompletableFuture<Void> done) {
    announceRestart(Duration.ZERO);
    done.completeExceptionally(
        new UnavailableException(
            "no leader has confirmed within "
                + MAX_WAIT_FOR_NOTICE.toSeconds()
                + " s that it will wait for this node, so the node keeps running; try again when"
                + " the node has a leader"));
  }

  /**
   * Acts as {@link #prepareRestart}, but also stops the tasks that the runtime cannot leave
   * running, and does so even if no leader confirms the wait. This method may be called from any
   * thread.
   *
   * @param wait for how long the managers leave the node's tasks in place, or zero not to ask them
   * @param limit the maximum grace period for the tasks that end with this process
   * @return a stage that completes with whether the managers wait as asked. The caller must then
   *     call {@link #detach}
   * @since 0.11.0
   */
  public CompletionStage<Boolean> prepareToDetach(Duration wait, Duration limit) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Consumer<Boolean> stop =
        confirmed ->
            afterAdoption(
                limit,
                () ->
                    Callbacks.thenRun(
                        shutdown.stopAllButLasting(limit), () -> done.complete(confirmed)));
    loop.execute(() ->
        announce(
            wait,
            () -> afterPauses(() -> stop.accept(true)),
            () -> afterPauses(() -> stop.accept(false))));
    return done;
  }

  /** Resumes the tasks that archives have paused, and then runs a step that ends this process. */
  private void afterPauses(Runnable step) {
    shutdown.afterResumption(transfers.endPauses(), step);
  }

  private void announce(Duration wait, Runnable confirmed, Runnable unconfirmed) {
    announceRestart(wait);
    awaitConfirmation(MonotonicTime.now(loop).plus(MAX_WAIT_FOR_NOTICE), confirmed, unconfirmed);
  }

  private void announceRestart(Duration wait) {
    restartWait = wait;
    updateDescription();
    reporter.scheduleReport();
  }

  private void awaitConfirmation(MonotonicTime end, Runnable confirmed, Runnable unconfirmed) {
    if (restartWait.isZero()
        || (connection.hasAssignments() && reporter.isDescriptionAcknowledged())) {
      confirmed.run();
    } else if (MonotonicTime.now(loop).isBefore(end)) {
      loop.schedule(NOTICE_POLL, () -> awaitConfirmation(end, confirmed, unconfirmed));
    } else {
      unconfirmed.run();
    }
  }

  /**
   * Closes the session and the runtime, which kills all remaining tasks. This method is idempotent
   * and returns within a bounded time. It must not be called on the agent's loop.
   */
  @Override
  public void close() {
    end(true, runtime::close);
  }

  /**
   * Closes the session and {@linkplain Runtime#detach detaches} the runtime, without stopping a
   * task first. This method must not be called on the agent's loop.
   *
   * @since 0.11.0
   */
  public void detach() {
    end(true, runtime::detach);
  }

  /**
   * Kills all tasks and drops the connection without notifying the leader, as if the machine had
   * failed. This method must not be called on the agent's loop.
   */
  public void halt() {
    end(false, runtime::close);
  }

  private void end(boolean inGoodOrder, Runnable endRuntime) {
    loop.execute(() -> {
      shutdown.leave(inGoodOrder);
      ownStreams.close();
      runs.values().forEach(TaskRun::abandon);
      runs.values().forEach(fencing::release);
    });
    endRuntime.run();
  }

  /**
   * Changes the node's address, and opens a new session to report it to the leader. This method may
   * be called from any thread.
   *
   * @since 0.3.0
   */
  public void moveTo(String newAddress) {
    loop.execute(() -> {
      address = newAddress;
      if (connection.isConnected()) {
        connection.reconnect("the node's address has changed");
      }
    });
  }

  /**
   * Drops the connection to the manager, as a network failure would. The agent then reconnects.
   * This method may be called from any thread.
   */
  public void disconnect() {
    loop.execute(() -> connection.reconnect("disconnected on request"));
  }
}

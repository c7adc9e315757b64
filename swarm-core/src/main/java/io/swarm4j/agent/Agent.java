package io.swarm4j.agent;

import io.swarm4j.agent.internal.BalancedConnections;
import io.swarm4j.agent.protocol.Assignment;
import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Network;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import java.time.Duration;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's worker: holds a session with a manager, brings its tasks to their desired state, and
 * reports how far they are.
 *
 * <p>Tasks run on while no manager is in reach. Each new session begins with the complete set of
 * assignments and a report of every task, so that nothing is run twice and nothing is forgotten.
 * Many agents may share one loop.
 */
public final class Agent implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

  private final NodeId node;
  private final Runtime runtime;
  private final Loop loop;
  private final NameResolver names;
  private final NodeMeter meter;
  private final OwnStreams ownStreams;
  private final Fencing fencing;
  private final ManagerConnection connection;
  private final StatusReporter reporter;
  private final AgentShutdown shutdown;
  private final Map<TaskId, TaskRun> runs = new LinkedHashMap<>();
  private final Map<TaskId, List<Network>> networks = new ConcurrentHashMap<>();
  private String address;
  private @Nullable TaskStreams streams;
  private AgentListener listener = AgentListener.NONE;
  private NodeDescription described = NodeDescription.UNKNOWN;
  private volatile boolean expelled;

  /**
   * Makes an agent; {@link #start()} lets it begin.
   *
   * @param address address of the node under which its tasks and published ports are reached
   * @param names how tasks find services by name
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
    this.ownStreams = new OwnStreams(loop, this::container, meter);
    this.connection =
        new ManagerConnection(
            node, runtime, loop, chance, managers, fencing, new SessionListener());
    this.reporter = new StatusReporter(loop, connection, meter);
    this.shutdown =
        new AgentShutdown(
            node,
            loop,
            runs.values(),
            connection,
            reporter,
            fencing,
            connected -> new ShutdownReport(node, loop, managers, meter, connected));
  }

  /** Tells what this agent knows from now on; before {@link #start}. */
  public void tell(AgentListener newListener) {
    listener = newListener;
  }

  /**
   * Has {@code watchdog} stop the fenced tasks when the node's lease expires; before {@link
   * #start}. For an agent whose own loop may block, as on a name server that a partition has cut
   * off.
   */
  public void watchLeaseOn(Loop watchdog) {
    fencing.watchOn(watchdog);
  }

  /**
   * Reports the connections of a balancer, too; before {@link #start}.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  public void countConnectionsOf(BalancedConnections balancer) {
    meter.countAlso(balancer);
  }

  /**
   * Whether usage is in use, so that a new leader waits for it. Any thread.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  public boolean keepsUsage() {
    return meter.wasAsked();
  }

  /** Ways into this node's own tasks, which need no manager. Any thread. */
  public NodeStreams ownStreams() {
    return ownStreams;
  }

  /**
   * Takes over what a previous incarnation left behind, then looks for a manager. Any thread.
   *
   * <p>While that is hindered the managers hear why.
   */
  public void start() {
    CompletionStage<List<Container>> recovery = runtime.recover();
    if (!recovery.toCompletableFuture().isDone()) {
      loop.execute(connection::retryLater);
    }
    recovery.whenComplete(
        (containers, failure) ->
            loop.execute(
                () -> {
                  if (failure != null) {
                    LOG.warn("node {} cannot list its earlier containers", node, failure);
                  } else {
                    containers.forEach(
                        container ->
                            runs.put(container.task(), TaskRun.adopted(this, loop, container)));
                  }
                  connection.recovered();
                }));
  }

  /** Which node this is. */
  public NodeId node() {
    return node;
  }

  /** The networks that this node's tasks are on, as managers have told them. Any thread. */
  public List<Network> networks() {
    return networks.values().stream().flatMap(List::stream).distinct().toList();
  }

  String address() {
    return address;
  }

  NameResolver names() {
    return names;
  }

  Runtime runtime() {
    return runtime;
  }

  /** Whether a prepared task may start now; if not, it is asked to try again later. */
  boolean admit(TaskRun run) {
    return fencing.admit(run, connection.hasAssignments());
  }

  @Nullable StopCause expiry(TaskRun run) {
    return fencing.expiry(run);
  }

  /** Whether it is handing its tasks over, and starts no more. */
  boolean isClosing() {
    return connection.isClosing();
  }

  private @Nullable Container container(TaskId task) {
    TaskRun run = runs.get(task);
    return run == null ? null : run.container();
  }

  /**
   * Tells this agent that a leader has begun its term. Unless it has a session with that one, it
   * registers at once instead of waiting for the former leader, which may be silent. Any thread.
   */
  public void leaderElected(long term) {
    loop.execute(() -> connection.leaderElected(term));
  }

  private NodeDescription description() {
    return runtime.describe().withFeatureLevel(FeatureLevel.LATEST);
  }

  private final class SessionListener implements ManagerConnection.Listener {
    @Override
    public ToManager.Register registration() {
      described = description();
      listener.described(described);
      reporter.describe(null);
      List<TaskId> live =
          runs.values().stream().filter(run -> !run.isOver()).map(TaskRun::id).toList();
      return new ToManager.Register(
          node, described, address, new ToManager.Inventory(live), meter.remembered(), loop.now());
    }

    @Override
    public void opened(long session, Managers.Link link) {
      expelled = false;
      streams = new TaskStreams(loop, session, Agent.this::container, meter, link::send);
      for (TaskRun run : runs.values()) {
        if (run.isAssigned() && !run.isAbandoned()) { // of others the manager knows more
          reporter.add(run.id(), run.status());
        }
      }
      reporter.plan();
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
      NodeDescription now = description();
      if (!now.equals(described)) {
        described = now;
        listener.described(now);
        reporter.describe(now);
      }
      reporter.addUsageOfWithdrawn();
      reporter.plan();
    }

    @Override
    public void assigned(ToNode.Assignments message) {
      if (message.complete()) {
        removeAllBut(message.updates());
      }
      for (Assignment assignment : message.updates()) {
        networks.put(assignment.task().id(), assignment.networks());
        TaskRun run = runs.get(assignment.task().id());
        if (run == null && !assignment.task().state().isTerminal()) {
          run = new TaskRun(Agent.this, loop, assignment.task().id());
          runs.put(run.id(), run);
          if (!assignment.task().state().isBefore(TaskState.STARTING)) {
            run.markLost(assignment);
          }
        }
        if (run != null) {
          run.update(assignment);
          fencing.assigned(run);
        }
        listener.assigned(assignment, run == null ? assignment.task().status() : run.status());
      }
      message.removals().forEach(Agent.this::remove);
      if (message.complete()) {
        listener.inReach(true);
      }
    }

    @Override
    public void reportHeard(long sequence) {
      if (reporter.heard(sequence)) {
        shutdown.checkAllHeard();
      }
    }

    @Override
    public void streamPart(ToNode.StreamPart part) {
      Objects.requireNonNull(streams).handle(part.stream(), part.part());
    }

    /**
     * Ends all tasks gracefully. The agent keeps asking all the same: a deposed leader may not know
     * a node that has just joined.
     */
    @Override
    public void expelled() {
      if (expelled && runs.isEmpty()) {
        return;
      }
      LOG.warn("node {} was removed from the swarm, and stops its tasks", node);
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

  /** Whether the leader has last said that this node is no member. Any thread. */
  public boolean isRemoved() {
    return expelled;
  }

  private void removeAllBut(List<Assignment> assignments) {
    Set<TaskId> wanted = new HashSet<>();
    assignments.forEach(assignment -> wanted.add(assignment.task().id()));
    Set<TaskId> unwanted = new LinkedHashSet<>(runs.keySet());
    unwanted.addAll(networks.keySet()); // some had ended before this life of the node
    unwanted.removeAll(wanted);
    unwanted.forEach(this::remove);
  }

  private void remove(TaskId id) {
    TaskRun run = runs.remove(id);
    networks.remove(id);
    reporter.forget(id);
    listener.removed(id);
    if (run != null) {
      fencing.release(run);
      run.remove();
    }
  }

  /** Called by a task's run when it has come further. */
  void changed(TaskRun run) {
    if (run.isOver()) {
      fencing.release(run);
    }
    if (runs.containsKey(run.id())) {
      if (run.isAssigned()) { // a container that was found is reported when a manager asks for it
        reporter.add(run.id(), run.status());
      }
      listener.changed(run.id(), run.status());
      reporter.plan();
    }
  }

  /** Whether a manager that leads hears this node. Any thread. */
  public boolean hasSession() {
    return connection.hasSession();
  }

  /**
   * Completes once no task runs here, or the time is over. Any thread.
   *
   * @param staying the tasks that do not count
   */
  public CompletionStage<Void> idle(Duration limit, Set<TaskId> staying) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> shutdown.awaitIdle(limit, staying, done));
    return done;
  }

  /**
   * Ends the session, and then all tasks gracefully: each gets its stop signal, and its grace
   * period before it is ended by force. Any thread.
   *
   * @param limit longest grace period
   * @return completes once all have ended; {@link #close} is still to follow
   */
  public CompletionStage<Void> retire(Duration limit) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    loop.execute(() -> shutdown.retire(limit, ended));
    return ended;
  }

  /**
   * The same as {@link #retire} for a node whose swarm keeps running: it tells the leader of each
   * task that has ended, so that the task is replaced at once. Any thread.
   *
   * @param limit longest grace period
   * @return completes once all have ended and the leader has answered, or has had two seconds to
   */
  public CompletionStage<Void> shutDown(Duration limit) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> shutdown.shutDown(limit, done));
    return done;
  }

  /**
   * Ends the session and, with its runtime, all tasks by force. Idempotent, bounded in time. Any
   * thread but the loop's.
   */
  @Override
  public void close() {
    end(true);
  }

  /**
   * Ends all tasks and the connection without a word, as the death of the machine would. Any thread
   * but the loop's.
   */
  public void halt() {
    end(false);
  }

  private void end(boolean inGoodOrder) {
    loop.execute(
        () -> {
          shutdown.leave(inGoodOrder);
          ownStreams.close();
          runs.values().forEach(TaskRun::abandon);
          runs.values().forEach(fencing::release);
        });
    runtime.close();
  }

  /** The node has another address, which it tells in a new session. Any thread. */
  public void moveTo(String newAddress) {
    loop.execute(
        () -> {
          address = newAddress;
          if (connection.isConnected()) {
            connection.reconnect("the node has another address");
          }
        });
  }

  /**
   * Breaks the connection to the manager, as a failing network would; the agent looks for a new
   * one. Any thread.
   */
  public void disconnect() {
    loop.execute(() -> connection.reconnect("disconnected on request"));
  }
}

package io.swarm4j.agent;

import io.swarm4j.agent.internal.BalancedConnections;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.protocol.Assignment;
import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToManager.TaskReport;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Network;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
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

  private static final Duration OUTAGE_POLL = Duration.ofMillis(250);

  /** When a beat is repeated, unless its answer names another time. */
  private static final Duration UNANSWERED_BEAT = Duration.ofSeconds(5);

  /** How often it is looked whether tasks still run. */
  private static final Duration LOOK = Duration.ofMillis(50);

  /** Beats without an answer after which the connection is given up. */
  private static final int SILENT_BEATS = 3;

  /** The same for a node with a lease, which has to find the next leader before that expires. */
  private static final int SILENT_BEATS_WITH_LEASE = 2;

  /**
   * The same for one that is told of elections. A leader that stays in office is merely slow, and a
   * new connection would only slow it down more.
   */
  private static final int SILENT_BEATS_OF_A_MANAGER = 5;

  private final NodeId node;
  private final Runtime runtime;
  private final Loop loop;
  private final Backoff backoff;
  private final Managers managers;
  private final NameResolver names;
  private final NodeMeter meter;
  private final OwnStreams ownStreams;
  private final List<Sample> unreportedUsage = new ArrayList<>();
  private final Map<TaskId, TaskRun> runs = new LinkedHashMap<>();
  private final Map<TaskId, TaskStatus> unreported = new LinkedHashMap<>();
  private final Map<TaskId, List<Network>> networks = new ConcurrentHashMap<>();
  private String address;
  private Managers.@Nullable Link link;
  private long connection;
  private volatile long session = -1;
  private long latestTerm;
  private long expectedSequence;
  private long reportSequence;
  private int unansweredBeats;
  private final SelfFencing fencing;
  private final NodeLease lease;
  private Instant asked;
  private long soughtTerm;
  private boolean toldOfElections;
  private boolean closing;
  private @Nullable CompletableFuture<Void> allHeard;
  private ToManager.@Nullable Report unheard;
  private boolean unheardForABeat;
  private boolean reportPlanned;
  private @Nullable TaskStreams streams;
  private AgentListener listener = AgentListener.NONE;
  private Timer retry = Timer.NONE;
  private Timer heartbeat = Timer.NONE;
  private NodeDescription described = NodeDescription.UNKNOWN;
  private boolean describedAnew;
  private boolean recovered;
  private volatile boolean expelled;
  private boolean closed;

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
    this.fencing = new SelfFencing(loop);
    this.lease = new NodeLease(loop, this::leaseExpired);
    this.asked = loop.now();
    this.backoff = new Backoff(chance);
    this.managers = managers;
    this.names = names;
    this.meter = new NodeMeter(loop, this::container);
    this.ownStreams = new OwnStreams(loop, this::container, meter);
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
    lease.watchOn(watchdog);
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
   * Takes over what an earlier life left behind, then looks for a manager. Any thread.
   *
   * <p>While that is hindered the managers hear why.
   */
  public void start() {
    CompletionStage<List<Container>> recovery = runtime.recover();
    if (!recovery.toCompletableFuture().isDone()) {
      loop.execute(this::retryLater);
    }
    recovery.whenComplete(
        (containers, failure) ->
            loop.execute(
                () -> {
                  if (failure != null) {
                    LOG.warn(
                        "node {}: leftovers of an earlier run could not be looked up",
                        node,
                        failure);
                  } else {
                    containers.forEach(
                        container ->
                            runs.put(container.task(), TaskRun.adopted(this, loop, container)));
                  }
                  recovered = true;
                  connect();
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

  NodeLease lease() {
    return lease;
  }

  /** Without a lease, an assignment may have been so long on its way that a successor runs. */
  boolean mayStartFenced() {
    return lease.timing() == null || (!lease.isExpired() && hasSession() && expectedSequence > 0);
  }

  /** Whether it is handing its tasks over, and starts no more. */
  boolean isClosing() {
    return closing;
  }

  private @Nullable Container container(TaskId task) {
    TaskRun run = runs.get(task);
    return run == null ? null : run.container();
  }

  private void connect() {
    if (closed || link != null) {
      return;
    }
    Optional<String> outage = runtime.outage();
    if (!recovered && outage.isEmpty()) {
      retryLater();
      return;
    }
    long mine = ++connection;
    Instant begun = loop.now();
    try {
      ToManager first = outage.isPresent() ? new ToManager.Unfit(node, outage.get()) : register();
      Managers.Link fresh =
          managers.connect(
              message ->
                  loop.execute(
                      () -> {
                        if (mine == connection) {
                          hear(message);
                        }
                      }),
              () -> loop.execute(() -> connectionClosed(mine, begun)));
      link = fresh;
      fresh.send(first);
      heartbeat.cancel();
      heartbeat =
          loop.schedule(
              backoff.limit(lease.timing()),
              () -> {
                backoff.timedOut();
                lost(mine, "no answer to the registration");
              });
    } catch (RuntimeException unreachable) {
      LOG.debug("node {}: no manager in reach", node, unreachable);
      hangUp();
      retryLater();
    }
  }

  /**
   * Tells this agent that a leader has begun its term. Unless it has a session with that one, it
   * registers at once instead of waiting for the former leader, which may be silent. Any thread.
   */
  public void leaderElected(long term) {
    loop.execute(
        () -> {
          toldOfElections = true;
          if (recovered && !closed && term > Math.max(latestTerm, soughtTerm)) {
            soughtTerm = term;
            retry.cancel();
            backoff.reset();
            hangUp();
            connect();
          }
        });
  }

  private NodeDescription description() {
    return runtime.describe().withFeatureLevel(FeatureLevel.LATEST);
  }

  private ToManager register() {
    described = description();
    listener.described(described);
    describedAnew = false;
    asked = loop.now();
    List<TaskId> live =
        runs.values().stream().filter(run -> !run.isOver()).map(TaskRun::id).toList();
    return new ToManager.Register(
        node, described, address, new ToManager.Inventory(live), meter.remembered());
  }

  private void connectionClosed(long which, Instant begun) {
    if (which == connection && !hasSession()) {
      backoff.closedAfter(Duration.between(begun, loop.now()));
    }
    lost(which, "connection closed");
  }

  private void lost(long which, String why) {
    if (which != connection || closed) {
      return;
    }
    LOG.debug("node {}: session lost: {}", node, why);
    hangUp();
    retryLater();
  }

  private void reconnect(String why) {
    backoff.skipSpread();
    lost(connection, why);
  }

  private void hangUp() {
    connection++;
    if (session >= 0) {
      listener.inReach(false);
    }
    session = -1;
    unheard = null;
    if (streams != null) {
      streams.close();
      streams = null;
    }
    heartbeat.cancel();
    Managers.Link old = link;
    link = null;
    if (old != null) {
      old.close();
    }
  }

  private void retryLater() {
    retry.cancel();
    retryAfter(backoff.next(lease.timing()));
  }

  /** The end of an outage of the runtime cuts the wait short. */
  private void retryAfter(Duration wait) {
    if (wait.compareTo(OUTAGE_POLL) <= 0 || runtime.outage().isEmpty()) {
      retry = loop.schedule(wait, this::connect);
      return;
    }
    retry =
        loop.schedule(
            OUTAGE_POLL,
            () -> retryAfter(runtime.outage().isEmpty() ? Duration.ZERO : wait.minus(OUTAGE_POLL)));
  }

  private void hear(ToNode message) {
    if (message instanceof ToNode.Registered registered) {
      registered(registered);
    } else if (message instanceof ToNode.Refused refused) {
      lost(connection, refused.why());
      if (refused.equals(ToNode.Refused.NO_MEMBER)) {
        expel();
      }
    } else if (message instanceof ToNode.HeartbeatHeard heard && heard.session() == session) {
      fencing.answered(asked);
      renewLease(
          heard.failover(), heard.unconfirmed(), Objects.requireNonNullElse(heard.sent(), asked));
      unansweredBeats = 0;
      backoff.spreadOver(heard.spread());
      if (heard.assignments() > expectedSequence) {
        lost(connection, missing(heard.assignments()));
      } else {
        fencing.asksAfter(heard.next());
        planBeat(heard.next());
        fencing.resume();
      }
    } else if (message instanceof ToNode.ReportHeard heard
        && heard.session() == session
        && heard.sequence() == reportSequence) {
      unheard = null;
      planReport();
      lookWhetherHeard();
    } else if (message instanceof ToNode.StreamPart part
        && part.session() == session
        && streams != null) {
      streams.hear(part.stream(), part.part());
    } else if (message instanceof ToNode.Assignments assignments
        && assignments.session() == session) {
      assigned(assignments);
    }
  }

  private void renewLease(
      @Nullable Duration failover, @Nullable Duration unconfirmed, Instant sent) {
    boolean had = lease.timing() != null;
    lease.renew(failover, unconfirmed, sent);
    if (had && failover == null) {
      fencing.watch(); // each fence has its own time again
    }
  }

  /**
   * Ends all tasks in good order. The agent keeps asking all the same: a deposed leader may not
   * know a node that has just joined.
   */
  private void expel() {
    if (expelled && runs.isEmpty()) {
      return;
    }
    LOG.warn("node {} was removed from the swarm, and stops its tasks", node);
    expelled = true;
    List<TaskRun> all = List.copyOf(runs.values());
    runs.clear();
    all.forEach(fencing::removed);
    unreported.clear();
    removeAllBut(List.of());
    listener.expelled(
        CompletableFuture.allOf(
            all.stream().map(TaskRun::expel).toArray(CompletableFuture[]::new)));
  }

  /** Whether the leader has last said that this node is no member. Any thread. */
  public boolean isRemoved() {
    return expelled;
  }

  private void leaseExpired(FailoverTiming timing) {
    if (runs.values().stream().anyMatch(run -> run.isFenced() && !run.isOver())) {
      LOG.warn(
          "node {}: no leader has renewed its lease of {}; it stops its fenced tasks",
          node,
          FailoverTiming.text(timing.lease()));
    }
    fencing.loseLease(timing.stopGrace());
  }

  private void registered(ToNode.Registered registered) {
    if (registered.term() < latestTerm) {
      // A deposed leader may not know yet that others have moved this node's tasks elsewhere.
      lost(
          connection,
          "the manager leads in term "
              + registered.term()
              + ", but there was one in "
              + latestTerm);
      return;
    }
    latestTerm = registered.term();
    expelled = false;
    fencing.answered(asked);
    renewLease(registered.failover(), registered.unconfirmed(), asked);
    session = registered.session();
    streams =
        new TaskStreams(loop, session, this::container, meter, Objects.requireNonNull(link)::send);
    expectedSequence = 0;
    backoff.reset();
    unansweredBeats = 0;
    fencing.asksAfter(registered.heartbeat());
    planBeat(registered.heartbeat());
    if (closing) {
      beat();
    }
    for (TaskRun run : runs.values()) {
      if (run.isAssigned()) { // of others the manager knows more
        unreported.put(run.id(), run.status());
      }
    }
    planReport();
  }

  private void describe() {
    NodeDescription now = description();
    if (!now.equals(described)) {
      described = now;
      listener.described(now);
      describedAnew = true;
      planReport();
    }
  }

  private void planBeat(Duration delay) {
    heartbeat.cancel();
    heartbeat = loop.schedule(delay, this::beat);
  }

  private void beat() {
    Managers.Link open = link;
    if (open == null || session < 0) {
      return;
    }
    Optional<String> outage = runtime.outage();
    if (outage.isPresent()) {
      open.send(new ToManager.Goodbye(session, outage.get()));
      lost(connection, outage.get());
      return;
    }
    FailoverTiming timing = lease.timing();
    int withLease = toldOfElections ? SILENT_BEATS_OF_A_MANAGER : SILENT_BEATS_WITH_LEASE;
    if (++unansweredBeats > (timing == null ? SILENT_BEATS : withLease)) {
      lost(connection, "the manager no longer answers");
      return;
    }
    if (unansweredBeats == 1) {
      asked = loop.now();
    }
    open.send(new ToManager.Heartbeat(session, timing == null ? null : loop.now(), closing));
    repeatReport(open);
    planBeat(timing == null ? UNANSWERED_BEAT : timing.heartbeat());
    describe();
    unreportedUsage.addAll(meter.ofWithdrawn());
    planReport();
  }

  /** A report that was not heard for a whole beat may be lost; to hear it twice does no harm. */
  private void repeatReport(Managers.Link open) {
    if (unheard != null && unheardForABeat) {
      open.send(unheard);
    }
    unheardForABeat = unheard != null;
  }

  private void assigned(ToNode.Assignments message) {
    if (message.sequence() != expectedSequence) {
      lost(connection, missing(message.sequence()));
      return;
    }
    expectedSequence++;
    if (message.complete()) {
      removeAllBut(message.updates());
    }
    for (Assignment assignment : message.updates()) {
      networks.put(assignment.task().id(), assignment.networks());
      TaskRun run = runs.get(assignment.task().id());
      if (run == null && !assignment.task().state().isTerminal()) {
        run = new TaskRun(this, loop, assignment.task().id());
        runs.put(run.id(), run);
        if (!assignment.task().state().isBefore(TaskState.STARTING)) {
          run.mourn(assignment);
        }
      }
      if (run != null) {
        run.update(assignment);
        fencing.assigned(run);
        lease.assigned(run);
      }
      listener.assigned(assignment, run == null ? assignment.task().status() : run.status());
    }
    message.removals().forEach(this::remove);
    if (message.complete()) {
      listener.inReach(true);
    }
    fencing.watch();
  }

  private String missing(long sequence) {
    return "assignments " + expectedSequence + " to " + sequence + " are missing";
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
    unreported.remove(id);
    listener.removed(id);
    if (run != null) {
      fencing.removed(run);
      lease.removed(run);
      run.remove();
    }
  }

  /** Called by a task's run when it has come further. */
  void changed(TaskRun run) {
    if (runs.containsKey(run.id())) {
      unreported.put(run.id(), run.status());
      listener.changed(run.id(), run.status());
      planReport();
    }
  }

  private void planReport() {
    if (!reportPlanned && unheard == null && session >= 0 && hasNews()) {
      reportPlanned = true;
      loop.execute(this::report);
    }
  }

  private boolean hasNews() {
    return describedAnew || !unreported.isEmpty() || !unreportedUsage.isEmpty();
  }

  private void report() {
    reportPlanned = false;
    Managers.Link open = link;
    if (open == null || session < 0 || unheard != null || !hasNews()) {
      return;
    }
    List<TaskReport> reports = new ArrayList<>(unreported.size());
    unreported.forEach(
        (id, status) -> {
          reports.add(new TaskReport(id, status));
          if (status.state().isTerminal()) {
            unreportedUsage.addAll(meter.ofEnded(id));
          }
        });
    unreported.clear();
    NodeDescription news = describedAnew ? described : null;
    describedAnew = false;
    unheard = new ToManager.Report(session, ++reportSequence, reports, news, unreportedUsage);
    unreportedUsage.clear();
    unheardForABeat = false;
    open.send(unheard);
  }

  /** Whether a manager that leads hears this node. Any thread. */
  public boolean hasSession() {
    return session >= 0;
  }

  /**
   * Completes once no task runs here, or the time is over. Any thread.
   *
   * @param staying the tasks that do not count
   */
  public CompletionStage<Void> idle(Duration limit, Set<TaskId> staying) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> lookForTasks(loop.now().plus(limit), staying, done));
    return done;
  }

  private void lookForTasks(Instant end, Set<TaskId> staying, CompletableFuture<Void> done) {
    boolean idle =
        runs.entrySet().stream()
            .allMatch(run -> run.getValue().isOver() || staying.contains(run.getKey()));
    if (idle || !loop.now().isBefore(end)) {
      done.complete(null);
    } else {
      loop.schedule(LOOK, () -> lookForTasks(end, staying, done));
    }
  }

  /**
   * Ends the session, and then all tasks in good order: each gets its stop signal, and its grace
   * period before it is ended by force. Any thread.
   *
   * @param limit longest grace period
   * @return completes once all have ended; {@link #close} is still to follow
   */
  public CompletionStage<Void> retire(Duration limit) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    loop.execute(
        () -> {
          leave(true);
          endAll(run -> run.retire(limit), limit)
              .whenComplete((done, failure) -> ended.complete(null));
        });
    return ended;
  }

  /** Completes once each task has ended, or cannot be ended. */
  private CompletionStage<Void> endAll(
      Function<TaskRun, CompletionStage<Void>> end, Duration limit) {
    return CompletableFuture.allOf(
        runs.values().stream()
            .map(run -> end.apply(run).acceptEither(run.giveUpAfter(limit), over -> {}))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new));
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
    loop.execute(
        () -> {
          if (lease.timing() != null && !closed) {
            handOver(limit, done);
            return;
          }
          ShutdownReport report = new ShutdownReport(node, loop, managers, meter, hasSession());
          if (unheard != null) {
            unheard.tasks().forEach(task -> report.add(task.task(), task.status()));
          }
          unreported.forEach(report::add);
          leave(true);
          endAll(run -> run.shutDown(limit, report), limit)
              .whenComplete((ended, failure) -> loop.execute(() -> report.finish(done)));
        });
    return done;
  }

  /**
   * A node with a lease keeps its session until its tasks have ended: their successors must wait
   * for that, however long the grace period is. If the lease expires meanwhile, the grace is cut
   * short.
   */
  private void handOver(Duration limit, CompletableFuture<Void> done) {
    closing = true;
    unansweredBeats = 0;
    beat();
    CompletableFuture<Void> heard = new CompletableFuture<>();
    var unused =
        heard.thenRun(
            () -> {
              leave(true);
              done.complete(null);
            });
    endAll(run -> run.handOver(limit), limit)
        .whenCompleteAsync(
            (ended, failure) -> {
              allHeard = heard;
              loop.schedule(ShutdownReport.LIMIT, () -> heard.complete(null));
              lookWhetherHeard();
            },
            loop);
  }

  private void lookWhetherHeard() {
    boolean told = hasSession() ? unheard == null && unreported.isEmpty() : runs.isEmpty();
    if (allHeard != null && told) {
      allHeard.complete(null);
    }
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
          leave(inGoodOrder);
          ownStreams.close();
          runs.values().forEach(TaskRun::abandon);
        });
    runtime.close();
  }

  private void leave(boolean inGoodOrder) {
    closed = true;
    Managers.Link open = link;
    if (open != null && session >= 0 && inGoodOrder) {
      open.send(new ToManager.Goodbye(session, ""));
    }
    retry.cancel();
    fencing.close();
    lease.close();
    hangUp();
  }

  /** The node has another address, which it tells in a new session. Any thread. */
  public void moveTo(String newAddress) {
    loop.execute(
        () -> {
          address = newAddress;
          if (link != null) {
            reconnect("the node has another address");
          }
        });
  }

  /**
   * Breaks the connection to the manager, as a failing network would; the agent looks for a new
   * one. Any thread.
   */
  public void disconnect() {
    loop.execute(() -> reconnect("disconnected on request"));
  }
}

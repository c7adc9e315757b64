package io.swarm4j.agent.internal;

import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a node's session with the leader. It registers the node, sends heartbeats, and
 * registers again with backoff when the session is lost.
 *
 * <p>This class owns the current link, the session id, the latest leader term and the sequence
 * number of the next expected assignments. Lost assignments are not retransmitted. Instead, a gap
 * in the sequence or too many unanswered heartbeats end the session, and the next session starts
 * from the complete set. That keeps the protocol simple, at the cost of a full resynchronization
 * after each loss.
 *
 * <p>This class is confined to the agent's loop, unless a method states otherwise.
 */
final class ManagerConnection {
  private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

  private static final Duration OUTAGE_POLL = Duration.ofMillis(250);
  private static final Duration IMAGE_POLL = Duration.ofSeconds(15);
  private static final int SEARCHES_PER_BEAT = 3;

  /** Connects the session to the rest of the agent. The methods are called on the agent's loop. */
  interface Listener {
    /** Returns the registration message with which the node requests a new session. */
    ToManager.Register registration(@Nullable List<Volumes.Held> volumes);

    /** Returns the reports on fenced tasks for a {@link ToManager.Unfit} message. */
    List<ToManager.TaskReport> fencedTasks();

    /** Checks whether a live task of the node mounts a local volume. */
    boolean keepsLocalData();

    /** Checks whether a task that the leader has withdrawn may still write to a local volume. */
    boolean isRemovingWriter();

    /**
     * Checks whether a withdrawn task with mounts has yet to stop, or the leader has yet to store
     * the status of another task with mounts.
     */
    boolean hasUnreportedWriters();

    /** Called when the leader has opened a session. */
    void opened(long session, Managers.Link link);

    /** Called when the open session has ended. */
    void closed();

    /** Called after each heartbeat has been sent. */
    void heartbeatSent();

    /** Called for each assignments message of the session, in order and without gaps. */
    void assigned(ToNode.Assignments assignments);

    /** Called when the leader has committed the status report with the given sequence number. */
    void reportAcknowledged(long sequence);

    void streamPart(ToNode.StreamPart part);

    /** Called when the leader has rejected this node because it is not a member of the swarm. */
    void expelled();
  }

  private final NodeId node;
  private final Runtime runtime;
  private final VolumeDeleter deleter;
  private final VolumeInventory volumes;
  private final Loop loop;
  private final RegistrationDelays backoff;
  private final Managers managers;
  private final Fencing fencing;
  private final Listener listener;
  private final LeaderTerm latestTerm = new LeaderTerm();
  private final MonotonicTime origin;
  private final Instant originStamp;
  private Managers.@Nullable Link link;
  private long connection;
  private volatile long session = -1;
  private long expectedSequence;
  private int unansweredBeats;
  private MonotonicTime firstUnansweredAt;
  private MonotonicTime askedAboutImages;
  private long soughtTerm;
  private boolean notifiedOfElections;
  private boolean closing;
  private Timer retry = Timer.NONE;
  private Timer heartbeat = Timer.NONE;
  private Timer search = Timer.NONE;
  private boolean recovered;
  private boolean closed;

  ManagerConnection(
      NodeId node,
      Runtime runtime,
      Loop loop,
      Chance chance,
      Managers managers,
      Fencing fencing,
      Listener listener) {
    this.node = node;
    this.runtime = runtime;
    this.volumes = new VolumeInventory(runtime, loop, this::beatSoon);
    this.deleter = new VolumeDeleter(runtime, loop);
    this.loop = loop;
    this.backoff = new RegistrationDelays(chance);
    this.managers = managers;
    this.fencing = fencing;
    this.listener = listener;
    this.origin = MonotonicTime.now(loop);
    this.originStamp = loop.now();
    this.firstUnansweredAt = origin;
    this.askedAboutImages = origin;
  }

  /**
   * Returns whether this node has an open session with the leader. This method may be called from
   * any thread.
   */
  boolean hasSession() {
    return session >= 0;
  }

  VolumeInventory volumes() {
    return volumes;
  }

  long session() {
    return session;
  }

  /** Returns whether the node has received its assignments in the current session. */
  boolean hasAssignments() {
    return hasSession() && expectedSequence > 0;
  }

  /**
   * Returns whether the node is shutting down and handing its tasks over, in which case it accepts
   * no new tasks.
   */
  boolean isClosing() {
    return closing;
  }

  boolean isClosed() {
    return closed;
  }

  /** Sends a message to the leader. A session must be open. */
  void send(ToManager message) {
    Objects.requireNonNull(link).send(message);
  }

  /**
   * Records that the agent has adopted the containers from its previous run, and starts the
   * registration.
   */
  void recovered() {
    volumes.begin(() -> {
      recovered = true;
      connect();
    });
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
    MonotonicTime begun = MonotonicTime.now(loop);
    try {
      ToManager first =
          outage.isPresent()
              ? new ToManager.Unfit(node, outage.get(), listener.fencedTasks(), List.of(), false)
              : register();
      Managers.Link fresh =
          managers.connect(
              message ->
                  loop.execute(() -> {
                    if (mine == connection) {
                      handle(message);
                    }
                  }),
              () -> loop.execute(() -> connectionClosed(mine, begun)));
      link = fresh;
      fresh.send(first);
      planSearch();
      heartbeat.cancel();
      Duration limit = backoff.limit(fencing.timing());
      heartbeat = loop.schedule(limit, () -> registrationIsLate(limit));
    } catch (RuntimeException unreachable) {
      LOG.debug("node {} cannot reach a manager", node, unreachable);
      closeLink();
      retryLater();
    }
  }

  /**
   * Gives up an unanswered registration. A node that has completed its handshake first waits as
   * long as it would for heartbeats, because another handshake would only add to the leader's load.
   */
  private void registrationIsLate(Duration waited) {
    if (link instanceof ReplicatedLink slow && slow.isEstablished() && canWaitForBusyLeader()) {
      NodeTiming timing = fencing.timing();
      Duration longest =
          timing
              .heartbeatRetry(slow.hasOtherManagers())
              .multipliedBy(1L + timing.maxUnansweredHeartbeats(notifiedOfElections));
      if (longest.compareTo(waited) > 0) {
        heartbeat = loop.schedule(longest.minus(waited), () -> registrationIsLate(longest));
        return;
      }
    }
    backoff.timedOut();
    lost(connection, "the manager did not answer the registration");
  }

  private boolean canWaitForBusyLeader() {
    return !fencing.timing().hasFailoverTime() && !fencing.limitsAnyTask();
  }

  /**
   * Reconnects immediately if a leader was elected in a term that the node has not seen yet. See
   * {@link Agent#leaderElected}.
   */
  void leaderElected(long term) {
    notifiedOfElections = true;
    // The node's own manager announces its term again when it is ready to lead.
    boolean sought = term < soughtTerm || (term == soughtTerm && link != null);
    if (recovered && !closed && term > latestTerm.get() && !sought) {
      soughtTerm = term;
      retry.cancel();
      backoff.reset();
      closeLink();
      connect();
    }
  }

  /**
   * Searches for another leader until the current link is answered or closed. Waiting for the
   * link's timeout could take the rest of the lease. The node's fenced tasks would then stop, and
   * in a swarm with a failover time, its other tasks could be moved away from their data. All other
   * nodes accept that wait, and do not add to the load of an election.
   */
  private void planSearch() {
    search.cancel();
    if (link instanceof ReplicatedLink silent
        && silent.hasOtherManagers()
        && !notifiedOfElections
        && (fencing.holdsLeases()
            || (fencing.timing().hasFailoverTime() && listener.keepsLocalData()))) {
      search =
          loop.schedule(
              fencing.timing().heartbeat().dividedBy(SEARCHES_PER_BEAT),
              () -> {
                silent.seekOtherLeader();
                planSearch();
              });
    }
  }

  private ToManager register() {
    firstUnansweredAt = MonotonicTime.now(loop);
    return listener.registration(volumes.forRegistration());
  }

  private void connectionClosed(long which, MonotonicTime begun) {
    if (which == connection && !hasSession()) {
      boolean busy = backoff.closedAfter(begun.until(MonotonicTime.now(loop)));
      if (busy && link instanceof ReplicatedLink dropped && canWaitForBusyLeader()) {
        dropped.retryBusyLeader();
      }
    }
    lost(which, "the connection was closed");
  }

  private void lost(long which, String why) {
    if (which != connection || closed) {
      return;
    }
    LOG.debug("node {} lost its session with the leader: {}", node, why);
    closeLink();
    retryLater();
  }

  /**
   * Closes the connection to the manager and schedules a new attempt. The attempt omits the random
   * delay that normally keeps many nodes from reconnecting at once, because only this node is
   * reconnecting.
   */
  void reconnect(String why) {
    backoff.skipSpread();
    lost(connection, why);
  }

  boolean isConnected() {
    return link != null;
  }

  private void closeLink() {
    connection++;
    if (session >= 0) {
      volumes.records().disconnected();
      listener.closed();
    }
    session = -1;
    heartbeat.cancel();
    search.cancel();
    Managers.Link old = link;
    link = null;
    if (old != null) {
      old.close();
    }
  }

  void retryLater() {
    retry.cancel();
    retryAfter(backoff.next(fencing.timing()));
  }

  /**
   * Schedules the next connection attempt after {@code wait}. If the runtime has an outage, the
   * attempt is made as soon as the outage ends.
   */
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

  private void handle(ToNode message) {
    switch (message) {
      case ToNode.Registered registered -> registered(registered);
      case ToNode.Refused refused -> {
        lost(connection, refused.why());
        if (refused.equals(ToNode.Refused.NO_MEMBER)) {
          listener.expelled();
        }
      }
      case ToNode.HeartbeatHeard heard when heard.session() == session -> {
        fencing.renew(
            NodeTiming.of(heard.failover(), heard.next()), sentAt(heard), heard.unconfirmed());
        search.cancel();
        unansweredBeats = 0;
        backoff.spreadOver(heard.spread());
        if (!listener.isRemovingWriter()) { // The leader repeats its orders.
          deleter.handle(heard.deletions());
        }
        volumes.confirm();
        if (heard.answersImages()) {
          runtime.releaseImages(
              Set.copyOf(heard.unneededImages()),
              Set.copyOf(heard.abandonedImages()),
              Set.copyOf(heard.supersededImages()));
        }
        if (heard.assignments() > expectedSequence) {
          lost(connection, missing(heard.assignments()));
        } else {
          planBeat(heard.next());
          fencing.resume();
        }
      }
      case ToNode.ReportHeard heard when heard.session() == session ->
          listener.reportAcknowledged(heard.sequence());
      case ToNode.StreamPart part when part.session() == session -> listener.streamPart(part);
      case ToNode.Assignments assignments when assignments.session() == session ->
          assigned(assignments);
      case ToNode.HeartbeatHeard _,
          ToNode.ReportHeard _,
          ToNode.Assignments _,
          ToNode.StreamPart _ -> {
        // The message belongs to an earlier session.
      }
    }
  }

  private void assigned(ToNode.Assignments message) {
    if (message.sequence() != expectedSequence) {
      lost(connection, missing(message.sequence()));
      return;
    }
    expectedSequence++;
    if (message.manifest() != null) {
      volumes.receive(Encoded.read(VolumeManifest.class, message.manifest()));
    }
    listener.assigned(message);
  }

  private String missing(long sequence) {
    return "assignments " + expectedSequence + " to " + sequence + " are missing";
  }

  /**
   * Converts a monotonic time to an {@link Instant}, so that a heartbeat can carry it as its send
   * time. The leader echoes the value in its answer, and {@link #sentAt} converts it back.
   */
  private Instant stamp(MonotonicTime time) {
    return originStamp.plus(origin.until(time));
  }

  /** Returns the time at which the acknowledged heartbeat was sent. */
  private MonotonicTime sentAt(ToNode.HeartbeatHeard answer) {
    return origin.plus(Duration.between(originStamp, Objects.requireNonNull(answer.sent())));
  }

  private void registered(ToNode.Registered registered) {
    long formerTerm = latestTerm.get();
    if (!latestTerm.accept(registered, firstUnansweredAt, MonotonicTime.now(loop))) {
      lost(
          connection,
          "the manager leads in term "
              + registered.term()
              + ", but the node has already seen a leader of term "
              + formerTerm);
      return;
    }
    if (registered.term() < formerTerm) {
      LOG.info("node {} now follows the leader of a restored or recovered swarm", node);
      soughtTerm = 0;
    }
    fencing.renew(
        NodeTiming.of(registered.failover(), registered.heartbeat()),
        firstUnansweredAt,
        registered.unconfirmed());
    session = registered.session();
    search.cancel();
    expectedSequence = 0;
    backoff.reset();
    unansweredBeats = 0;
    planBeat(registered.heartbeat());
    listener.opened(session, Objects.requireNonNull(link));
    if (closing) {
      beat();
    }
  }

  /** Sends the next heartbeat at once, unless one is still unanswered. */
  private void beatSoon() {
    if (hasSession() && unansweredBeats == 0) {
      planBeat(Duration.ZERO);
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
    NodeTiming timing = fencing.timing();
    if (++unansweredBeats > timing.maxUnansweredHeartbeats(notifiedOfElections)) {
      lost(connection, "the manager no longer answers");
      return;
    }
    if (unansweredBeats == 1) {
      firstUnansweredAt = MonotonicTime.now(loop);
    } else {
      planSearch();
    }
    open.send(
        new ToManager.Heartbeat(
            session,
            stamp(MonotonicTime.now(loop)),
            closing,
            loop.now(),
            deleter.done(),
            volumes.forHeartbeat(!deleter.done().isEmpty()),
            imagesToAskAbout(),
            volumes.reportForHeartbeat(),
            !hasAssignments() || listener.hasUnreportedWriters()));
    planBeat(timing.heartbeatRetry(open instanceof ReplicatedLink to && to.hasOtherManagers()));
    listener.heartbeatSent();
  }

  /**
   * Notifies the leader that the node is shutting down, in an immediate heartbeat and in all later
   * heartbeats.
   */
  void announceClosing() {
    closing = true;
    unansweredBeats = 0;
    beat();
  }

  /**
   * Closes the session permanently. If {@code gracefully} is true, a goodbye message is sent to the
   * leader first.
   */
  void close(boolean gracefully) {
    closed = true;
    Managers.Link open = link;
    if (open != null && session >= 0 && gracefully) {
      open.send(new ToManager.Goodbye(session, ""));
    }
    retry.cancel();
    closeLink();
  }

  private List<ImageUse> imagesToAskAbout() {
    MonotonicTime now = MonotonicTime.now(loop);
    if (askedAboutImages.until(now).compareTo(IMAGE_POLL) < 0) {
      return List.of();
    }
    askedAboutImages = now;
    return runtime.imageUses();
  }
}

package io.swarm4j.agent;

import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's session with the leader: registers, sends heartbeats, backs off and registers again. For
 * use on the agent's loop only, unless a method says otherwise.
 */
final class ManagerConnection {
  private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

  private static final Duration OUTAGE_POLL = Duration.ofMillis(250);

  /** What the rest of the agent does in a session. */
  interface Listener {
    /** The first message of a new session. */
    ToManager.Register registration();

    /** The leader has opened a session. */
    void opened(long session, Managers.Link link);

    /** The session that was open is over. */
    void closed();

    /** A heartbeat was sent. */
    void heartbeatSent();

    /** The next assignments of the session, none missing before them. */
    void assigned(ToNode.Assignments assignments);

    /** The leader has committed a report. */
    void reportHeard(long sequence);

    void streamPart(ToNode.StreamPart part);

    /** The leader has said that this node is no member. */
    void expelled();
  }

  private final NodeId node;
  private final Runtime runtime;
  private final VolumeDeleter deleter;
  private final Loop loop;
  private final Backoff backoff;
  private final Managers managers;
  private final Fencing fencing;
  private final Listener listener;
  private final MonotonicTime origin;
  private final Instant originStamp;
  private Managers.@Nullable Link link;
  private long connection;
  private volatile long session = -1;
  private long latestTerm;
  private long expectedSequence;
  private int unansweredBeats;
  private MonotonicTime asked;
  private long soughtTerm;
  private boolean toldOfElections;
  private boolean closing;
  private Timer retry = Timer.NONE;
  private Timer heartbeat = Timer.NONE;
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
    this.deleter = new VolumeDeleter(runtime, loop);
    this.loop = loop;
    this.backoff = new Backoff(chance);
    this.managers = managers;
    this.fencing = fencing;
    this.listener = listener;
    this.origin = MonotonicTime.now(loop);
    this.originStamp = loop.now();
    this.asked = origin;
  }

  /** Whether a manager that leads hears this node. Any thread. */
  boolean hasSession() {
    return session >= 0;
  }

  long session() {
    return session;
  }

  /** Whether the leader of the open session has said which tasks the node has. */
  boolean hasAssignments() {
    return hasSession() && expectedSequence > 0;
  }

  /** Whether the node is handing its tasks over, and starts no more. */
  boolean isClosing() {
    return closing;
  }

  boolean isClosed() {
    return closed;
  }

  /** Sends a message of the open session. */
  void send(ToManager message) {
    Objects.requireNonNull(link).send(message);
  }

  /** The agent knows what its previous incarnation has left behind, and may register. */
  void recovered() {
    recovered = true;
    connect();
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
      ToManager first = outage.isPresent() ? new ToManager.Unfit(node, outage.get()) : register();
      Managers.Link fresh =
          managers.connect(
              message ->
                  loop.execute(
                      () -> {
                        if (mine == connection) {
                          handle(message);
                        }
                      }),
              () -> loop.execute(() -> connectionClosed(mine, begun)));
      link = fresh;
      fresh.send(first);
      heartbeat.cancel();
      heartbeat =
          loop.schedule(
              backoff.limit(fencing.timing()),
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

  /** See {@link Agent#leaderElected}. */
  void leaderElected(long term) {
    toldOfElections = true;
    if (recovered && !closed && term > Math.max(latestTerm, soughtTerm)) {
      soughtTerm = term;
      retry.cancel();
      backoff.reset();
      hangUp();
      connect();
    }
  }

  private ToManager register() {
    asked = MonotonicTime.now(loop);
    return listener.registration();
  }

  private void connectionClosed(long which, MonotonicTime begun) {
    if (which == connection && !hasSession()) {
      backoff.closedAfter(begun.until(MonotonicTime.now(loop)));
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

  /** Gives the connection up for a reason of this node alone, and opens another. */
  void reconnect(String why) {
    backoff.skipSpread();
    lost(connection, why);
  }

  boolean isConnected() {
    return link != null;
  }

  private void hangUp() {
    connection++;
    if (session >= 0) {
      listener.closed();
    }
    session = -1;
    heartbeat.cancel();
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

  private void handle(ToNode message) {
    if (message instanceof ToNode.Registered registered) {
      registered(registered);
    } else if (message instanceof ToNode.Refused refused) {
      lost(connection, refused.why());
      if (refused.equals(ToNode.Refused.NO_MEMBER)) {
        listener.expelled();
      }
    } else if (message instanceof ToNode.HeartbeatHeard heard && heard.session() == session) {
      fencing.renew(
          NodeTiming.of(heard.failover(), heard.next()), sentAt(heard), heard.unconfirmed());
      unansweredBeats = 0;
      backoff.spreadOver(heard.spread());
      deleter.handle(heard.deletions());
      if (heard.assignments() > expectedSequence) {
        lost(connection, missing(heard.assignments()));
      } else {
        planBeat(heard.next());
        fencing.resume();
      }
    } else if (message instanceof ToNode.ReportHeard heard && heard.session() == session) {
      listener.reportHeard(heard.sequence());
    } else if (message instanceof ToNode.StreamPart part && part.session() == session) {
      listener.streamPart(part);
    } else if (message instanceof ToNode.Assignments assignments
        && assignments.session() == session) {
      assigned(assignments);
    }
  }

  private void assigned(ToNode.Assignments message) {
    if (message.sequence() != expectedSequence) {
      lost(connection, missing(message.sequence()));
      return;
    }
    expectedSequence++;
    listener.assigned(message);
  }

  private String missing(long sequence) {
    return "assignments " + expectedSequence + " to " + sequence + " are missing";
  }

  /**
   * The monotonic clock as an {@link Instant}, which is what a heartbeat carries there and back.
   */
  private Instant stamp(MonotonicTime time) {
    return originStamp.plus(origin.until(time));
  }

  /** When the heartbeat was sent that is answered; a leader of version 0.2.0 does not say. */
  private MonotonicTime sentAt(ToNode.HeartbeatHeard answer) {
    return answer.sent() == null
        ? asked
        : origin.plus(Duration.between(originStamp, answer.sent()));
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
    fencing.renew(
        NodeTiming.of(registered.failover(), registered.heartbeat()),
        asked,
        registered.unconfirmed());
    session = registered.session();
    expectedSequence = 0;
    backoff.reset();
    unansweredBeats = 0;
    planBeat(registered.heartbeat());
    listener.opened(session, Objects.requireNonNull(link));
    if (closing) {
      beat();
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
    if (++unansweredBeats > timing.maxUnansweredHeartbeats(toldOfElections)) {
      lost(connection, "the manager no longer answers");
      return;
    }
    if (unansweredBeats == 1) {
      asked = MonotonicTime.now(loop);
    }
    open.send(
        new ToManager.Heartbeat(
            session, stamp(MonotonicTime.now(loop)), closing, loop.now(), deleter.done()));
    planBeat(timing.heartbeatRetry());
    listener.heartbeatSent();
  }

  /** Tells the leader, now and with each heartbeat, that the node is ending its tasks. */
  void announceClosing() {
    closing = true;
    unansweredBeats = 0;
    beat();
  }

  /** Ends the session for good. */
  void close(boolean gracefully) {
    closed = true;
    Managers.Link open = link;
    if (open != null && session >= 0 && gracefully) {
      open.send(new ToManager.Goodbye(session, ""));
    }
    retry.cancel();
    hangUp();
  }
}

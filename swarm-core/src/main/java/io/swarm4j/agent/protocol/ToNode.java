package io.swarm4j.agent.protocol;

import io.swarm4j.model.TaskId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a manager says to a node. */
public sealed interface ToNode {

  /**
   * The session is open; the complete set of assignments follows.
   *
   * @param session identity of the session, named in all that follows
   * @param heartbeat time until the first heartbeat is due
   * @param term the leader's term in the log; a node that has heard of a later one does not listen
   * @param failover the swarm's setting, from which the lease follows; null if it has no leases
   * @param unconfirmed how long ago a majority last confirmed the leader; the lease is that much
   *     shorter
   */
  record Registered(
      long session,
      Duration heartbeat,
      long term,
      @Nullable Duration failover,
      @Nullable Duration unconfirmed)
      implements ToNode {
    /** In a swarm without leases. */
    public Registered(long session, Duration heartbeat, long term) {
      this(session, heartbeat, term, null, null);
    }
  }

  /** The session is not, or no longer, valid; the node shall register anew after a while. */
  record Refused(String why) implements ToNode {
    /** The node is no member: it was removed, and its tasks run elsewhere. */
    public static final Refused NO_MEMBER = new Refused("node not registered");
  }

  /**
   * A heartbeat was heard.
   *
   * @param next time until the next one is due
   * @param assignments how many {@link Assignments} the manager has sent in this session before; a
   *     node that has got fewer has missed something and must register anew
   * @param failover as in {@link Registered}
   * @param unconfirmed as in {@link Registered}
   * @param sent what the heartbeat said of itself
   * @param spread the time over which nodes shall spread their return if they lose this leader
   * @param clock the swarm's time; null from older leaders
   * @param deletions data that the node shall delete
   */
  record HeartbeatHeard(
      long session,
      Duration next,
      long assignments,
      @Nullable Duration failover,
      @Nullable Duration unconfirmed,
      @Nullable Instant sent,
      @Nullable Duration spread,
      @Nullable Instant clock,
      List<String> deletions)
      implements ToNode {
    public HeartbeatHeard {
      deletions = deletions == null ? List.of() : List.copyOf(deletions);
    }

    /** Without deletions. */
    public HeartbeatHeard(
        long session,
        Duration next,
        long assignments,
        @Nullable Duration failover,
        @Nullable Duration unconfirmed,
        @Nullable Instant sent,
        @Nullable Duration spread,
        @Nullable Instant clock) {
      this(session, next, assignments, failover, unconfirmed, sent, spread, clock, List.of());
    }

    /** Of a leader that does not tell the time. */
    public HeartbeatHeard(
        long session,
        Duration next,
        long assignments,
        @Nullable Duration failover,
        @Nullable Duration unconfirmed,
        @Nullable Instant sent,
        @Nullable Duration spread) {
      this(session, next, assignments, failover, unconfirmed, sent, spread, null);
    }

    /** In a swarm without leases. */
    public HeartbeatHeard(long session, Duration next, long assignments) {
      this(session, next, assignments, null, null, null, null);
    }
  }

  /** A report is committed and need not be repeated. */
  record ReportHeard(long session, long sequence) implements ToNode {}

  /**
   * What the node shall do.
   *
   * @param sequence numbers the messages of a session from 0; one that does not follow on the last
   *     means that the node has missed something and must register anew
   * @param complete whether this is the whole set, so that all else is to be removed
   * @param updates tasks that are new or shall come to another state
   * @param removals tasks to be removed with all their traces
   */
  record Assignments(
      long session,
      long sequence,
      boolean complete,
      List<Assignment> updates,
      List<TaskId> removals)
      implements ToNode {}

  /**
   * Something about a stream to one of the node's tasks.
   *
   * @param stream number of the stream in this session; {@link ToTask.Open} begins it
   */
  record StreamPart(long session, long stream, ToTask part) implements ToNode {}
}

package io.swarm4j.node.internal;

import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a manager is broken, and whether it must give up its workers or its leadership.
 * See {@code docs/replication.md#when-a-manager-is-broken}.
 *
 * <p>The checks run on a loop of their own, which does not access the disk. Durations are measured
 * by counting checks, so a pause of the JVM makes no manager broken. The results may be read on any
 * thread.
 */
final class ManagerHealth {
  private static final Logger LOG = LoggerFactory.getLogger(MemberNode.class);

  private static final Duration PERIOD = Duration.ofMillis(500);

  /** The least time that a node may need for a connection, however short the failover time is. */
  private static final Duration MIN_CONNECT_TIME = Duration.ofSeconds(5);

  /** The time for which a former leader that could not be called must also miss entries. */
  private static final Duration CONFIRMATION = Duration.ofSeconds(1);

  private static final Duration MIN_BLOCKED_TIME = Duration.ofSeconds(10);
  private static final Duration BLOCKED_UNTIL_RESTART = Duration.ofMinutes(5);
  private static final Duration FIRST_HANDOVER_PAUSE = Duration.ofMinutes(5);

  /** The facts about a manager. The methods are called on the loop of the checks. */
  interface Subject {
    String id();

    /** Returns the swarm's failover time, or a substitute if the swarm has none. */
    Duration failover();

    /** Returns a fault that is certain, such as a failed log. */
    Optional<Trouble> fault();

    /** Returns the part of a period that counts, which is less than 1 if CPU time is short. */
    double cpuWeight();

    /** Checks whether the manager's loop has yet to run a probe that this method has queued. */
    boolean isLoopBusy();

    boolean isLeading();

    /** Returns the id of the leader, or an empty string if the manager knows of none. */
    String leader();

    boolean hasSession();

    /** Describes the direction in which the Raft connection of a follower with a session fails. */
    Optional<Trouble> blockedDirection();

    /** Returns the other voters of a leader, sorted by id. */
    List<Voter> voters();

    /**
     * Starts to transfer the leadership, and runs {@code onFailure} on any thread if that fails.
     */
    void transferLeadership(String successor, Runnable onFailure);
  }

  /**
   * Another voter, as the leader sees it.
   *
   * @param answers whether the voter answers the leader's calls
   * @param calls whether the voter's own calls reach the leader
   * @param broken whether the voter has reported a fault of its own
   */
  record Voter(String id, boolean answers, boolean calls, boolean broken) {}

  private final Subject manager;
  private final Loop loop;
  private final Streak busy = new Streak();
  private final Streak blocked = new Streak();
  private final Streak broken = new Streak();
  private final Streak uncalled = new Streak();
  private final Streak settled = new Streak();
  private String lastLeader = "";
  private Duration handoverPause = FIRST_HANDOVER_PAUSE;
  private Duration untilNextHandover = Duration.ZERO;
  private Duration untilUncallableIsForgotten = PERIOD.negated();
  private volatile @Nullable Trouble cause;
  private volatile boolean givesUpWorkers;
  private volatile boolean uncallable;

  /** The time for which a condition has held at every check. */
  private static final class Streak {
    private Duration length = Duration.ZERO;

    boolean update(boolean holds, Duration limit) {
      update(holds ? PERIOD : Duration.ZERO);
      return exceeds(limit);
    }

    /** Extends the streak by the time of a check, or ends the streak if that time is zero. */
    void update(Duration step) {
      length = step.isZero() ? step : length.plus(step);
    }

    boolean exceeds(Duration limit) {
      return length.compareTo(limit) > 0;
    }
  }

  /** Starts the checks, which end when the loop is closed. */
  ManagerHealth(Subject manager, Loop loop) {
    this.manager = manager;
    this.loop = loop;
    loop.schedule(PERIOD, this::check);
  }

  /** Returns the reason why the manager is broken. */
  Optional<Trouble> cause() {
    return Optional.ofNullable(cause);
  }

  boolean givesUpWorkers() {
    return givesUpWorkers;
  }

  /** Checks whether this manager leads although most of the voters cannot call it. */
  boolean isUncallable() {
    return uncallable;
  }

  private void check() {
    loop.schedule(PERIOD, this::check);
    Duration failover = manager.failover();
    Duration connectTime = Collections.max(List.of(failover, MIN_CONNECT_TIME));
    Trouble found = findCause(connectTime);
    if (found != null && cause == null) {
      LOG.warn("this manager is broken, and steps aside if that lasts: {}", found.message());
    } else if (found == null && cause != null) {
      LOG.info("this manager works again");
    }
    cause = found;
    givesUpWorkers = broken.update(found != null, failover.dividedBy(2));
    checkLeadership(connectTime);
  }

  private @Nullable Trouble findCause(Duration connectTime) {
    busy.update(manager.isLoopBusy() ? weighted() : Duration.ZERO);
    Trouble own = manager.fault().orElse(null);
    if (own == null && busy.exceeds(Collections.max(List.of(connectTime, MIN_BLOCKED_TIME)))) {
      own =
          new Trouble(
              busy.exceeds(BLOCKED_UNTIL_RESTART) ? Cause.BLOCKED_FOR_GOOD : Cause.BLOCKED,
              "the thread of this manager is blocked, so it applies no more entries. Take a thread dump, and restart the node if the problem lasts");
    }
    Trouble direction =
        own == null && !manager.isLeading() && manager.hasSession()
            ? manager.blockedDirection().orElse(null)
            : null;
    // The voters have already failed to call this manager for the whole time while it was leading.
    boolean wasUncallable = !untilUncallableIsForgotten.isNegative();
    untilUncallableIsForgotten = untilUncallableIsForgotten.minus(PERIOD);
    blocked.update(direction == null ? Duration.ZERO : weighted());
    return blocked.exceeds(wasUncallable ? CONFIRMATION : connectTime) ? direction : own;
  }

  private Duration weighted() {
    return Duration.ofNanos(Math.max(1, (long) (PERIOD.toNanos() * manager.cpuWeight())));
  }

  /**
   * Passes the leadership to the next healthy voter in the order of the ids, so that each voter
   * gets a turn. A manager does that once, and then pauses unless some leader has worked meanwhile.
   * The leadership therefore comes to rest even if no voter can be called.
   */
  private void checkLeadership(Duration connectTime) {
    List<Voter> voters = manager.isLeading() ? manager.voters() : List.of();
    int needed = (voters.size() + 1) / 2;
    boolean few =
        voters.stream().filter(Voter::calls).count() < needed
            && voters.stream().filter(Voter::answers).count() >= needed;
    uncallable = uncalled.update(few, connectTime);
    if (uncallable) {
      untilUncallableIsForgotten = connectTime.multipliedBy(3);
    }
    String leader = manager.leader();
    boolean works =
        leader.equals(lastLeader)
            && (manager.isLeading() ? !few && cause == null : manager.hasSession());
    lastLeader = leader;
    // A leader that cannot be called hands over before it has worked for this long.
    if (settled.update(works, connectTime.multipliedBy(3))) {
      handoverPause = FIRST_HANDOVER_PAUSE;
      untilNextHandover = Duration.ZERO;
    }
    untilNextHandover = untilNextHandover.minus(PERIOD);
    List<String> successors =
        voters.stream().filter(voter -> voter.answers() && !voter.broken()).map(Voter::id).toList();
    Trouble trouble = cause;
    // If the disk has stalled, the log hands over by itself, but only if the other disks work.
    boolean mustHandOver =
        givesUpWorkers && trouble != null && trouble.cause() != Cause.DISK_STALLED;
    if ((uncallable || mustHandOver) && untilNextHandover.isNegative() && !successors.isEmpty()) {
      String successor =
          successors.stream()
              .filter(id -> id.compareTo(manager.id()) > 0)
              .findFirst()
              .orElse(successors.get(0));
      LOG.warn(
          "this manager hands the leadership to {}, because {}",
          successor,
          uncallable || trouble == null ? "the other managers cannot call it" : trouble.message());
      untilNextHandover = handoverPause;
      handoverPause = handoverPause.multipliedBy(2);
      manager.transferLeadership(successor, () -> loop.execute(() -> retryIfLeading(connectTime)));
    }
  }

  private void retryIfLeading(Duration delay) {
    if (manager.isLeading()) {
      untilNextHandover = delay;
      handoverPause = FIRST_HANDOVER_PAUSE;
    }
  }
}

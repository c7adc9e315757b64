package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.AdvancingLoop;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.SwarmClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Detects jumps of the leader's wall clock by comparing it with the monotonic clock.
 *
 * <p>Some delays must survive a change of leader, so they are measured from a wall-clock timestamp
 * in the swarm's state. Callers {@linkplain #adjust adjust} that timestamp first, so that a jump of
 * the clock does not lengthen or shorten the delay.
 *
 * <p>If an earlier leader's clock was ahead, a timestamp that it stored can lie in the future. The
 * delay then starts when this leader first reads that timestamp.
 *
 * <p>Only the last 16 jumps are remembered, and only in memory. This class is confined to the
 * leader's loop.
 */
final class ClockSteps {
  private static final Duration MIN_STEP = Duration.ofSeconds(1);
  private static final int MAX_KEPT = 16;
  private static final int MAX_AHEAD = 10_000;

  /**
   * How far a timestamp may be ahead of the leader's clock without being corrected. Some tolerance
   * is needed, because followers also write timestamps, and their clocks can be slightly ahead.
   */
  private static final Duration MAX_LEAD = Duration.ofSeconds(2);

  /** Implemented by a {@link Control} that tracks the jumps of its clock. */
  interface Known {
    ClockSteps steps();
  }

  /**
   * A period during which the wall clock did not jump.
   *
   * @param origin the wall-clock time that corresponds to zero on the monotonic clock in this
   *     period
   */
  private record Period(Instant origin, Instant from, Instant to) {}

  private final Loop loop;
  private final ArrayDeque<Period> past = new ArrayDeque<>();

  /**
   * Maps each stored timestamp that lies in the future to the time when this leader first read it.
   * Such a timestamp comes from an earlier leader whose clock was ahead. A wait that starts at the
   * timestamp is measured from the mapped time instead.
   */
  private final Map<Instant, MonotonicTime> ahead = new LinkedHashMap<>();

  private Instant origin;
  private Instant from = Instant.MIN;

  ClockSteps(Loop loop) {
    this.loop = loop;
    this.origin = MonotonicTime.now(loop).originOf(loop.now());
  }

  /**
   * Corrects a stored timestamp for the jumps that the wall clock has made since the timestamp was
   * taken.
   */
  static Instant adjust(Control control, Instant stamp) {
    return control instanceof Known known ? known.steps().adjust(stamp) : stamp;
  }

  /**
   * Returns the remaining time of a wait that began at the stored timestamp {@code since}. The
   * result is negative if the wait is over.
   */
  static Duration remaining(Control control, Instant since, Duration wait) {
    return wait.minus(Duration.between(adjust(control, since), control.now()));
  }

  /**
   * Returns the earliest and latest possible current time according to the managers' clocks, or an
   * empty value while too few managers have reported their clocks.
   */
  static Optional<SwarmClock.Bounds> bounds(Control control, Transaction tx) {
    if (control instanceof Known known && known.steps().loop instanceof SwarmClock clock) {
      return clock.bounds(
          (int) tx.nodes().stream().filter(node -> node.role() == Node.NodeRole.MANAGER).count());
    }
    // Returns the leader's time as both the earliest and the latest possible time. All managers
    // share one clock in this case, so they cannot disagree.
    return Optional.of(new SwarmClock.Bounds(tx.now(), tx.now()));
  }

  /**
   * Runs {@code work} in a transaction each time that a test advances the leader's clock, until the
   * result is cancelled.
   */
  static Timer onAdvance(Control control, Consumer<Transaction> work) {
    return control instanceof Known known
            && SwarmClock.unwrap(known.steps().loop) instanceof AdvancingLoop loop
        ? loop.onAdvance(() -> control.after(Duration.ZERO, work))
        : Timer.NONE;
  }

  /**
   * Starts afresh if the wall clock has jumped while this manager was not the leader. Called when
   * the manager becomes the leader.
   *
   * <p>Such a jump is typically the correction of a follower's wrong clock. Other leaders have
   * stored the timestamps in the meantime, so adjusting them would end their delays early.
   */
  void beginTerm() {
    Instant present = MonotonicTime.now(loop).originOf(loop.now());
    if (hasJumpedTo(present)) {
      past.clear();
      ahead.clear();
      from = Instant.MIN;
      origin = present;
    }
  }

  private boolean hasJumpedTo(Instant presentOrigin) {
    return Duration.between(origin, presentOrigin).abs().compareTo(MIN_STEP) >= 0;
  }

  /**
   * Detects and records a jump of the wall clock. Called in each iteration of the control loop,
   * before any timestamp is taken.
   */
  void check() {
    MonotonicTime monotonic = MonotonicTime.now(loop);
    Instant now = loop.now();
    Instant present = monotonic.originOf(now);
    if (hasJumpedTo(present)) {
      past.add(new Period(origin, from, monotonic.since(origin)));
      if (past.size() > MAX_KEPT) {
        past.remove();
      }
      from = now;
      origin = present;
    }
  }

  private Instant adjust(Instant stamp) {
    MonotonicTime met = ahead.get(stamp);
    if (met != null) {
      return met.since(origin);
    }
    Instant latest = loop.now().plus(MAX_LEAD);
    if (isWithin(stamp, from, latest)) {
      return stamp;
    }
    for (Iterator<Period> periods = past.descendingIterator(); periods.hasNext(); ) {
      Period period = periods.next();
      if (isWithin(stamp, period.from(), period.to())) {
        return stamp.plus(Duration.between(period.origin(), origin));
      }
    }
    if (!stamp.isAfter(latest)) {
      return stamp;
    }
    ahead.put(stamp, MonotonicTime.now(loop));
    if (ahead.size() > MAX_AHEAD) {
      ahead.remove(ahead.keySet().iterator().next());
    }
    return adjust(stamp);
  }

  private static boolean isWithin(Instant stamp, Instant from, Instant to) {
    return !stamp.isBefore(from) && !stamp.isAfter(to);
  }
}

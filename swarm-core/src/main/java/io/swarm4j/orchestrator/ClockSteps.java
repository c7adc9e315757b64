package io.swarm4j.orchestrator;

import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The steps of the leader's wall clock, measured against its monotonic clock. A wait that is
 * counted from a stored time stamp {@linkplain #adjust adjusts} the stamp first, so that no step
 * makes it longer or shorter. A stamp from the future, which an earlier leader has left, counts
 * from the moment at which it is first met. For use on the leader's loop only.
 */
final class ClockSteps {
  private static final Duration MIN_STEP = Duration.ofSeconds(1);
  private static final int MAX_KEPT = 16;
  private static final int MAX_AHEAD = 10_000;

  /** Followers stamp the requests that they run, by a clock that may be a little ahead. */
  private static final Duration MAX_LEAD = Duration.ofSeconds(2);

  /** A control that knows the steps of its clock. */
  interface Known {
    ClockSteps steps();
  }

  /**
   * A time in which the wall clock has not stepped.
   *
   * @param origin what the wall clock showed when the monotonic one showed zero
   */
  private record Period(Instant origin, Instant from, Instant to) {}

  private final Loop loop;
  private final ArrayDeque<Period> past = new ArrayDeque<>();

  /** Stamps of an earlier leader that lie in the future, and when they were first met. */
  private final Map<Instant, MonotonicTime> ahead = new LinkedHashMap<>();

  private Instant origin;
  private Instant from = Instant.MIN;

  ClockSteps(Loop loop) {
    this.loop = loop;
    this.origin = MonotonicTime.now(loop).originOf(loop.now());
  }

  /** A stamp as the clock of today would have made it. */
  static Instant adjust(Control control, Instant stamp) {
    return control instanceof Known known ? known.steps().adjust(stamp) : stamp;
  }

  /** What is left of a wait that began at a stamp; negative if it is over. */
  static Duration remaining(Control control, Instant since, Duration wait) {
    return wait.minus(Duration.between(adjust(control, since), control.now()));
  }

  /** Notices a step; before anything is stamped in a turn. */
  void check() {
    MonotonicTime monotonic = MonotonicTime.now(loop);
    Instant now = loop.now();
    Instant present = monotonic.originOf(now);
    if (Duration.between(origin, present).abs().compareTo(MIN_STEP) >= 0) {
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

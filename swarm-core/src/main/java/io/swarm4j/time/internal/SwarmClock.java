package io.swarm4j.time.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A manager's loop whose wall clock is that of the swarm: the median of the managers' clocks. So
 * all stamps in the state come from one clock, whoever leads, and a minority of wrong clocks moves
 * neither them nor a schedule.
 *
 * <p>The leader gets the managers' readings with their heartbeats, and answers with the median.
 * Between readings every clock is continued on the monotonic one. A manager whose own clock is near
 * the swarm's uses its own. Thread-safe.
 */
public final class SwarmClock implements Loop {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmClock.class);

  /** Clocks that differ by less count as the same; a reading takes time to arrive. */
  private static final Duration TOLERANCE = Duration.ofSeconds(1);

  /** A late message looks like a clock that was set back, but not for this long. */
  private static final Duration SETBACK_DELAY = Duration.ofSeconds(10);

  /** A first reading that is behind by less may have waited for its connection. */
  private static final Duration MAX_DELAY = Duration.ofSeconds(30);

  private final Loop own;
  private final Map<Object, RemoteClock> managers = new HashMap<>();
  private @Nullable RemoteClock leader;
  private boolean warned;

  /** The swarm's time when the monotonic clock showed zero; null if the own clock counts. */
  private volatile @Nullable Instant origin;

  /** Until it is told of others, it shows the time of {@code own}. */
  public SwarmClock(Loop own) {
    this.own = own;
  }

  /** The same loop with the clock of its machine. */
  public static Loop unwrap(Loop loop) {
    return loop instanceof SwarmClock clock ? clock.own : loop;
  }

  @Override
  public Instant now() {
    Instant local = own.now();
    Instant agreed = origin;
    if (agreed == null) {
      return local;
    }
    Instant time = MonotonicTime.now(own).since(agreed);
    return differ(time, local) ? time : local;
  }

  /**
   * Takes the reading of a manager's clock; on the leader.
   *
   * @param all the managers of the swarm
   */
  public synchronized void vote(Object manager, Instant reading, Set<?> all) {
    managers.put(manager, read(managers.get(manager), reading));
    managers.keySet().retainAll(all);
    List<Instant> votes = new ArrayList<>();
    managers.values().forEach(clock -> votes.add(clock.origin()));
    RemoteClock before = leader;
    while (before != null && votes.size() < all.size()) {
      votes.add(before.origin()); // for a manager that has not been heard yet
    }
    agree(all.size() < 2 || votes.isEmpty() ? null : median(votes, before));
  }

  /** Of two in the middle, the one that was the swarm's so far; else nothing shall be early. */
  private static Instant median(List<Instant> votes, @Nullable RemoteClock before) {
    Collections.sort(votes);
    Instant earlier = votes.get((votes.size() - 1) / 2);
    Instant later = votes.get(votes.size() / 2);
    boolean keepsLater =
        before != null && differ(earlier, before.origin()) && !differ(later, before.origin());
    return keepsLater ? later : earlier;
  }

  /** Takes the swarm's time as the leader has told it. */
  public synchronized void follow(Instant reading) {
    RemoteClock told = read(leader, reading);
    leader = told;
    if (managers.isEmpty()) {
      agree(told.origin());
    }
  }

  /** This manager no longer leads. */
  public synchronized void forgetVotes() {
    managers.clear();
  }

  private void agree(@Nullable Instant agreed) {
    origin = agreed;
    Duration error = Duration.between(now(), own.now());
    boolean wrong = error.abs().compareTo(TOLERANCE.multipliedBy(2)) > 0;
    if (wrong && !warned) {
      LOG.warn(
          "the clock of this manager is {} s {} that of the other managers; the swarm uses theirs."
              + " Synchronize the clocks, for example with NTP",
          error.abs().plusMillis(500).toSeconds(),
          error.isNegative() ? "behind" : "ahead of");
    }
    warned = wrong;
  }

  private RemoteClock read(@Nullable RemoteClock known, Instant reading) {
    MonotonicTime now = MonotonicTime.now(own);
    Instant seen = now.originOf(reading);
    if (known == null) {
      Instant present = now.originOf(now());
      boolean maybeLate = seen.isAfter(present.minus(MAX_DELAY));
      return maybeLate
          ? read(new RemoteClock(present, null), reading)
          : new RemoteClock(seen, null);
    } else if (seen.isAfter(known.origin())) {
      return new RemoteClock(seen, null);
    }
    MonotonicTime behindSince = known.behindSince();
    if (!differ(seen, known.origin())) {
      return new RemoteClock(known.origin(), null);
    } else if (behindSince == null) {
      return new RemoteClock(known.origin(), now);
    }
    return now.isBefore(behindSince.plus(SETBACK_DELAY)) ? known : new RemoteClock(seen, null);
  }

  private static boolean differ(Instant one, Instant other) {
    return Duration.between(one, other).abs().compareTo(TOLERANCE) > 0;
  }

  /**
   * Another machine's wall clock.
   *
   * @param origin what it showed when this process's monotonic clock showed zero
   * @param behindSince since when its readings are earlier than that suggests
   */
  private record RemoteClock(Instant origin, @Nullable MonotonicTime behindSince) {}

  @Override
  public long nanoTime() {
    return own.nanoTime();
  }

  @Override
  public void execute(Runnable task) {
    own.execute(task);
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    return own.schedule(delay, task);
  }

  @Override
  public boolean isCurrent() {
    return own.isCurrent();
  }

  @Override
  public void close() {
    own.close();
  }
}

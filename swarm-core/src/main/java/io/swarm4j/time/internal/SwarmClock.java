package io.swarm4j.time.internal;

import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps a manager's loop so that its wall clock shows the swarm's time, which is the median of all
 * managers' clocks.
 *
 * <p>All timestamps in the state thus come from one logical clock, whichever manager leads. A
 * minority of wrong clocks can shift neither timestamps nor job schedules.
 *
 * <p>The leader receives each manager's clock reading with its heartbeat, and replies with the
 * median. This class keeps the latest reading of each remote clock, and extrapolates it with the
 * local monotonic clock. Readings are delayed in transit, so the agreement is only accurate to
 * about a second. A manager whose own clock is that close to the swarm's time uses its own clock.
 *
 * <p>This class is thread-safe.
 */
public final class SwarmClock extends ForwardingLoop {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmClock.class);

  /**
   * The maximum difference at which two clocks are considered equal. It allows for the time that a
   * reading takes to arrive.
   */
  private static final Duration TOLERANCE = Duration.ofSeconds(1);

  /**
   * How long a remote clock must appear to be behind before it is assumed to have been set back. A
   * delayed message looks the same, but only for a shorter time.
   */
  private static final Duration SETBACK_DELAY = Duration.ofSeconds(10);

  /**
   * How far the first reading of another manager's clock may be behind the current time without
   * indicating a wrong clock. A smaller difference is assumed to be the delay of a slow connection
   * setup.
   */
  private static final Duration MAX_DELAY = Duration.ofSeconds(30);

  /**
   * The largest difference between the managers' clocks that is tolerated without a warning.
   * Scheduled jobs wait for the slower clock, but a delay up to this length does not make their
   * runs count as late.
   */
  private static final Duration MAX_DISAGREEMENT = Duration.ofMinutes(1);

  /**
   * How long a new leader waits for the first clock readings from the other managers before it
   * reports them as missing.
   */
  private static final Duration FIRST_READINGS = Duration.ofSeconds(30);

  private final Loop delegate;
  private final Map<Object, RemoteClock> managers = new HashMap<>();

  /**
   * The last wall-clock reading from each manager. To make the readings comparable, each is
   * converted to the time that the manager's clock showed when the local monotonic clock was at
   * zero. The value is too early if the message with the reading was delayed.
   */
  private final Map<Object, Instant> lastReadings = new HashMap<>();

  private int managerCount;
  private @Nullable MonotonicTime votingSince;
  private boolean warnedOfDisagreement;
  private @Nullable RemoteClock leader;
  private boolean warned;

  /**
   * The base from which the swarm's time is computed, by adding the reading of the local monotonic
   * clock. Null if this manager uses its own wall clock.
   */
  private volatile @Nullable Instant origin;

  /**
   * Creates a clock that wraps the given loop. It shows that loop's own time until it receives the
   * clock times of other managers.
   */
  public SwarmClock(Loop delegate) {
    super(delegate);
    this.delegate = delegate;
  }

  /**
   * Returns the underlying loop, which uses the machine's own clock, if the given loop is a {@code
   * SwarmClock}. Otherwise returns the given loop.
   */
  public static Loop unwrap(Loop loop) {
    return loop instanceof SwarmClock clock ? clock.delegate : loop;
  }

  @Override
  public Instant now() {
    Instant local = delegate.now();
    Instant agreed = origin;
    if (agreed == null) {
      return local;
    }
    Instant time = monotonic().since(agreed);
    return differ(time, local) ? time : local;
  }

  /**
   * Records a reading of one manager's clock, and recomputes the swarm's time as the median. This
   * method is called on the leader.
   *
   * @param manager the key that identifies the manager
   * @param all the keys of all current managers
   */
  public synchronized void vote(Object manager, Instant reading, Set<?> all) {
    managers.put(manager, read(managers.get(manager), reading));
    managers.keySet().retainAll(all);
    lastReadings.put(manager, monotonic().originOf(reading));
    lastReadings.keySet().retainAll(all);
    managerCount = all.size();
    votingSince = votingSince == null ? monotonic() : votingSince;
    List<Instant> votes = new ArrayList<>();
    managers.values().forEach(clock -> votes.add(clock.origin()));
    RemoteClock before = leader;
    while (before != null && votes.size() < all.size()) {
      // Fills in a reading for each manager that has not reported its clock yet, so that the median
      // covers all managers. The previously agreed swarm time serves as that reading.
      votes.add(before.origin());
    }
    agree(all.size() < 2 || votes.isEmpty() ? null : median(votes, before));
    Optional<String> problem = disagreement();
    if (problem.isPresent() && !warnedOfDisagreement) {
      LOG.warn("{}", problem.get());
    }
    warnedOfDisagreement = problem.isPresent();
  }

  /**
   * A lower and an upper bound for the true time, derived from the managers' clocks.
   *
   * <p>The bounds assume that only a minority of the clocks is wrong, so that every majority
   * contains a correct clock. With an odd number of managers, both bounds are the median of the
   * clocks once all managers have reported their time.
   *
   * @param earliest the lower bound, which is the latest time that a majority of the clocks has
   *     reached
   * @param latest the upper bound, which is the earliest time that a majority of the clocks has not
   *     passed
   */
  public record Bounds(Instant earliest, Instant latest) {}

  /**
   * Returns the range in which the true time lies, judging by the clock readings that the leader
   * has collected from the managers. A manager that has not reported its clock is ignored for both
   * bounds.
   *
   * @param count the number of managers, including those that are down
   * @return the range, or an empty optional until a majority of the managers has reported its clock
   */
  public synchronized Optional<Bounds> bounds(int count) {
    Instant now = now();
    int majority = count / 2 + 1;
    if (count < 2) {
      return Optional.of(new Bounds(now, now));
    } else if (managers.size() < majority) {
      return Optional.empty();
    }
    List<Instant> reached =
        lastReadings.values().stream().sorted(Comparator.reverseOrder()).toList();
    return Optional.of(
        new Bounds(
            timeOf(reached.get(majority - 1), now),
            timeOf(sortedOrigins().get(majority - 1), now)));
  }

  private List<Instant> sortedOrigins() {
    return managers.values().stream().map(RemoteClock::origin).sorted().toList();
  }

  private Instant timeOf(Instant clockOrigin, Instant now) {
    Instant time = monotonic().since(clockOrigin);
    return differ(time, now) ? time : now;
  }

  /**
   * Returns a message that explains why the leader cannot determine the swarm's time, either
   * because too few managers have reported their clocks or because the clocks differ too much.
   * Returns an empty optional if there is no such problem.
   */
  public synchronized Optional<String> disagreement() {
    if (managerCount < 2 || votingSince == null) {
      return Optional.empty();
    }
    int majority = managerCount / 2 + 1;
    List<Instant> origins = sortedOrigins();
    if (origins.size() < majority) {
      return monotonic().isBefore(votingSince.plus(FIRST_READINGS))
          ? Optional.empty()
          : Optional.of(
              "schedules wait because only "
                  + origins.size()
                  + " of "
                  + managerCount
                  + " managers have reported their clocks; check that the other managers are running and connected");
    }
    Duration spread =
        Duration.between(origins.get(origins.size() - majority), origins.get(majority - 1));
    return spread.compareTo(MAX_DISAGREEMENT) <= 0
        ? Optional.empty()
        : Optional.of(
            "the managers' clocks differ by "
                + spread.plusMillis(500).toSeconds()
                + " s and no majority agrees on the time, so schedules wait for the earlier clock;"
                + " synchronize the clocks, for example with NTP, or start the managers that are down");
  }

  /**
   * Sets the leader's clock to the swarm time that the leader itself has announced to the other
   * managers. Does nothing unless a majority of the managers' clocks agrees with that time.
   *
   * <p>The adopted time later serves as a tie-breaker for the median of the clocks. The majority is
   * required so that a wrong clock cannot become that tie-breaker.
   */
  public synchronized void followOwn(Instant reading) {
    Instant announced = monotonic().originOf(reading);
    if (2 * sortedOrigins().stream().filter(each -> !differ(each, announced)).count()
        > managerCount) {
      follow(reading);
    }
  }

  /**
   * Returns the median of the managers' clocks, which becomes the swarm's time.
   *
   * <p>An even number of clocks has two middle values. The earlier value is normally chosen, so
   * that nothing scheduled happens too early. The later value is chosen only if it agrees with the
   * swarm's previous time and the earlier value does not.
   */
  private static Instant median(List<Instant> votes, @Nullable RemoteClock before) {
    Collections.sort(votes);
    Instant earlier = votes.get((votes.size() - 1) / 2);
    Instant later = votes.get(votes.size() / 2);
    boolean keepsLater =
        before != null && differ(earlier, before.origin()) && !differ(later, before.origin());
    return keepsLater ? later : earlier;
  }

  /**
   * Synchronizes this clock with the swarm's time as the leader has reported it. If this manager is
   * itself the leader and computes that time from the managers' clocks, the reported time is only
   * stored.
   */
  public synchronized void follow(Instant reading) {
    RemoteClock told = read(leader, reading);
    leader = told;
    if (managers.isEmpty()) {
      agree(told.origin());
    }
  }

  /**
   * Discards the collected readings of the managers' clocks. This method is called when this
   * manager stops being the leader.
   */
  public synchronized void forgetVotes() {
    managers.clear();
    lastReadings.clear();
    votingSince = null;
  }

  private void agree(@Nullable Instant agreed) {
    origin = agreed;
    Duration error = Duration.between(now(), delegate.now());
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
    MonotonicTime now = monotonic();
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

  /**
   * Reads the monotonic clock from which remote clocks are extrapolated. A test that advances the
   * time moves the clocks of all its managers, so their estimates must move at once too.
   */
  private MonotonicTime monotonic() {
    MonotonicTime now = MonotonicTime.now(delegate);
    return delegate instanceof AdvancingLoop loop ? now.plus(loop.advanced()) : now;
  }

  private static boolean differ(Instant one, Instant other) {
    return Duration.between(one, other).abs().compareTo(TOLERANCE) > 0;
  }

  /**
   * An estimate of another machine's wall clock. The estimated remote time is {@code origin} plus
   * the value of the local monotonic clock.
   *
   * @param origin the time that the remote clock showed when the local monotonic clock was at zero
   * @param behindSince when the other machine began to report times that are earlier than the
   *     estimate, or null if its reports agree with the estimate
   */
  private record RemoteClock(Instant origin, @Nullable MonotonicTime behindSince) {}
}

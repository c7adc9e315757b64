package io.swarm4j.time;

import io.swarm4j.time.internal.AdvancingLoop;
import io.swarm4j.time.internal.ForwardingLoop;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;

/**
 * Real time whose wall clock a test can move forward, so that the code of a schedule runs without a
 * wait for its due time.
 *
 * <pre>{@code
 * AdjustableTime time = new AdjustableTime();
 * Workers workers =
 *     Workers.builder()
 *         .scheduled("report", "30 2 * * *", ZoneOffset.UTC, call -> System.out.println(call.due()))
 *         .build();
 * try (Swarm swarm = Swarm.builder().time(time).declare(workers).start()) {
 *   swarm.services().awaitConverged("report", Duration.ofMinutes(1));
 *   time.advanceTo(LocalTime.of(2, 30), ZoneOffset.UTC);
 * }
 * }</pre>
 *
 * <p>The wall clock starts at the machine's time and keeps running. Schedules and timestamps follow
 * it. Leases, heartbeats, timeouts and restart delays use the monotonic clock, which this class
 * never moves. {@link Instant#now()} is not affected either.
 *
 * <p>This class is thread-safe. See {@code docs/jobs.md} in the manual.
 *
 * @since 0.6.0
 */
public final class AdjustableTime implements Time {
  private final Time real = new RealTime(this);
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Object advancing = new Object();
  private volatile Duration advanced = Duration.ZERO;
  private volatile Duration skew = Duration.ZERO;

  /** Creates a time whose wall clock shows the machine's time. */
  public AdjustableTime() {}

  /**
   * Moves the wall clock forward. Schedules treat the due times in between as if the swarm had been
   * down, except for a due time within the last minute. This method does not wait for their runs.
   *
   * @param duration how far to move the clock
   * @return the new time
   * @throws IllegalArgumentException if the duration is negative
   */
  public Instant advance(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException(
          "the clock cannot advance by " + duration + "; pass a positive duration");
    }
    synchronized (advancing) {
      advanced = advanced.plus(duration);
    }
    listeners.forEach(Runnable::run);
    return now();
  }

  /**
   * Moves the wall clock forward to an instant, as {@link #advance} does.
   *
   * @param instant the new time
   * @return the given instant
   * @throws IllegalArgumentException if the clock has already passed the instant
   */
  public Instant advanceTo(Instant instant) {
    synchronized (advancing) {
      Instant now = now();
      if (instant.isBefore(now)) {
        throw new IllegalArgumentException(
            "the clock already shows "
                + now
                + " and cannot advance to "
                + instant
                + "; pass a later time, or call setSkew before the swarm starts");
      }
      advance(Duration.between(now, instant));
    }
    return instant;
  }

  /**
   * Moves the wall clock forward to the next occurrence of a time of day, as {@link #advance} does.
   * A time that daylight saving time skips is moved later by the length of the gap.
   *
   * @param time the time of day, such as 02:30
   * @param zone the time zone of {@code time}
   * @return the instant to which the clock was moved
   */
  public Instant advanceTo(LocalTime time, ZoneId zone) {
    synchronized (advancing) {
      ZonedDateTime now = now().atZone(zone);
      ZonedDateTime next = ZonedDateTime.of(now.toLocalDate(), time, zone);
      if (!next.isAfter(now)) {
        next = ZonedDateTime.of(now.toLocalDate().plusDays(1), time, zone);
      }
      advance(Duration.between(now, next));
      return next.toInstant();
    }
  }

  /**
   * Sets the wall clock off by a fixed amount, like a machine whose clock is wrong. Unlike {@link
   * #advance}, this method does not notify a running swarm, which has to detect the jump itself.
   * Call it before a swarm starts to run that swarm at another date.
   *
   * @param newSkew how far the clock is ahead, or behind if negative; the default is zero
   * @return this time
   */
  public AdjustableTime setSkew(Duration newSkew) {
    skew = newSkew;
    return this;
  }

  @Override
  public Instant now() {
    return real.now().plus(skew).plus(advanced);
  }

  @Override
  public long nanoTime() {
    return real.nanoTime();
  }

  @Override
  public Loop newLoop(String name) {
    return new AdjustedLoop(real.newLoop(name));
  }

  @Override
  public Chance newChance() {
    return real.newChance();
  }

  @Override
  public ThreadFactory newThreads(String name) {
    return real.newThreads(name);
  }

  @Override
  public ThreadFactory newThreads(String name, ThreadGroup group) {
    return real.newThreads(name, group);
  }

  private final class AdjustedLoop extends ForwardingLoop implements AdvancingLoop {
    private final List<Runnable> own = new CopyOnWriteArrayList<>();

    AdjustedLoop(Loop loop) {
      super(loop);
    }

    @Override
    public Duration advanced() {
      return advanced;
    }

    @Override
    public Timer onAdvance(Runnable task) {
      Runnable listener = () -> execute(task);
      own.add(listener);
      listeners.add(listener);
      return () -> {
        listeners.remove(listener);
        own.remove(listener);
      };
    }

    @Override
    public Instant now() {
      return AdjustableTime.this.now();
    }

    @Override
    public void close() {
      listeners.removeAll(own);
      super.close();
    }
  }
}

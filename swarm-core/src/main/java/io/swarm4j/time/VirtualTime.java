package io.swarm4j.time;

import io.swarm4j.model.internal.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated {@link Time} for deterministic tests. The clock advances only when no task is ready
 * to run, and then jumps directly to the next timer.
 *
 * <p>One task queue and one timer queue serve all loops. They run on the thread that calls {@link
 * #runUntil}, {@link #advance} or {@link #settle}, in a global order that depends only on the seed
 * and the calls. A test can therefore simulate long periods quickly and replay them exactly, but no
 * task may block.
 *
 * <p>This class is not thread-safe, and must be used by a single thread.
 */
public final class VirtualTime implements Time {
  private static final int MAX_STEPS_PER_INSTANT = 50_000_000;

  private static final Duration MAX_WAIT = Duration.ofDays(36_500);

  private final Chance seeds;
  private final Instant start;
  private final ArrayDeque<Entry> queue = new ArrayDeque<>();
  private final PriorityQueue<Entry> timers = new PriorityQueue<>();
  private final List<Runnable> observers = new ArrayList<>();
  private long now; // nanoseconds since the start
  private long sequence;
  private int maxStepsPerInstant = MAX_STEPS_PER_INSTANT;
  private @Nullable VirtualLoop running;

  /**
   * Creates a virtual time that starts at 2026-01-01T00:00:00Z.
   *
   * @param seed the seed from which all random numbers are derived
   */
  public VirtualTime(long seed) {
    this(seed, Instant.parse("2026-01-01T00:00:00Z"));
  }

  /**
   * Creates a virtual time that starts at the given instant.
   *
   * @param seed the seed from which all random numbers are derived
   */
  public VirtualTime(long seed, Instant start) {
    this.seeds = Chance.seeded(seed);
    this.start = start;
  }

  @Override
  public Instant now() {
    return start.plusNanos(now);
  }

  @Override
  public long nanoTime() {
    return now;
  }

  /** Returns the virtual time that has elapsed since the start. */
  public Duration elapsed() {
    return Duration.ofNanos(now);
  }

  @Override
  public Loop newLoop(String name) {
    return new VirtualLoop(name);
  }

  /**
   * Offsets the wall clock of one loop by the given amount, to simulate a machine with a wrong
   * clock. The loop's timers are not affected.
   *
   * @throws IllegalArgumentException if the loop was not created by this object
   */
  public void skew(Loop loop, Duration skew) {
    if (!(loop instanceof VirtualLoop mine) || mine.time() != this) {
      throw new IllegalArgumentException(
          "the loop " + loop + " was not created by this VirtualTime");
    }
    mine.skew = skew;
  }

  /**
   * Sets the maximum number of tasks that may run without the clock advancing. Beyond that number,
   * the run is assumed to be in an endless loop and fails with an {@link IllegalStateException}.
   * The default is 50 million, which only a swarm of a million tasks approaches.
   *
   * @since 0.2.0
   */
  public void limitActivity(int steps) {
    maxStepsPerInstant = steps;
  }

  /**
   * Registers an observer that runs after each step. A step consists of all tasks that run at one
   * instant of virtual time. The observer must not change any state, and an exception from it
   * aborts the run.
   */
  public void afterEachStep(Runnable observer) {
    observers.add(observer);
  }

  @Override
  public Chance newChance() {
    return seeds.fork();
  }

  @Override
  public ThreadFactory newThreads(String name) {
    throw new UnsupportedOperationException(
        name
            + " requested a thread, but blocking work cannot run under virtual time; use RealTime"
            + " for this component");
  }

  @Override
  public ThreadFactory newVirtualThreads(String name) {
    return newThreads(name);
  }

  /**
   * Runs all tasks that are ready, including timers that are due, without advancing the clock.
   *
   * @throws IllegalStateException if the number of tasks exceeds the limit set by {@link
   *     #limitActivity}
   */
  public void settle() {
    int steps = 0;
    for (Entry next = nextNow(); next != null; next = nextNow()) {
      if (++steps > maxStepsPerInstant) {
        throw new IllegalStateException(
            "more than "
                + maxStepsPerInstant
                + " tasks ran at "
                + now()
                + " without virtual time advancing; look for an endless loop, or raise the limit"
                + " with VirtualTime.limitActivity");
      }
      run(next);
    }
    if (steps > 0) {
      observers.forEach(Runnable::run);
    }
  }

  private @Nullable Entry nextNow() {
    Entry queued = queue.poll();
    if (queued != null) {
      return queued;
    }
    Entry timer = timers.peek();
    return timer == null || timer.due > now ? null : timers.remove();
  }

  /** Advances the clock by the given duration, and runs all tasks and timers that become due. */
  public void advance(Duration span) {
    runUntil(() -> false, span);
  }

  /**
   * Advances the clock and runs tasks until the condition is true or the limit is reached.
   *
   * @param limit the maximum virtual time that may elapse
   * @return whether the condition became true within the limit
   */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    long end = now + Durations.bounded(limit).toNanos();
    settle();
    while (!condition.getAsBoolean()) {
      Entry next = timers.peek();
      if (next == null || next.due > end) {
        // Never moves the clock backwards. A nested wait inside a task may already have advanced it
        // beyond the limit.
        now = Math.max(now, end);
        return condition.getAsBoolean();
      }
      step();
    }
    return true;
  }

  /**
   * Advances the clock to the next timer, and runs that timer and everything else that is due at
   * the same instant.
   */
  private void step() {
    Entry next = timers.remove();
    if (!next.cancelled && !next.loop.closed) {
      now = next.due;
      queue.add(next);
      settle();
    }
  }

  private void run(Entry entry) {
    if (entry.cancelled || entry.loop.closed) {
      return;
    }
    VirtualLoop before = running;
    running = entry.loop;
    try {
      entry.task.run();
    } finally {
      running = before;
    }
  }

  private static final class Entry implements Comparable<Entry>, Timer {
    private final VirtualLoop loop;
    private final long due;
    private final long sequence;
    private final Runnable task;
    private boolean cancelled;

    Entry(VirtualLoop loop, long due, long sequence, Runnable task) {
      this.loop = loop;
      this.due = due;
      this.sequence = sequence;
      this.task = task;
    }

    @Override
    public void cancel() {
      cancelled = true;
    }

    @Override
    public int compareTo(Entry other) {
      int byTime = Long.compare(due, other.due);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }

  private final class VirtualLoop implements Loop {
    private final String name;
    private Duration skew = Duration.ZERO;
    private boolean closed;

    VirtualLoop(String name) {
      this.name = name;
    }

    private VirtualTime time() {
      return VirtualTime.this;
    }

    @Override
    public void execute(Runnable task) {
      if (!closed) {
        queue.add(new Entry(this, now, sequence++, task));
      }
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      long wait = delay.compareTo(MAX_WAIT) > 0 ? MAX_WAIT.toNanos() : delay.toNanos();
      Entry entry = new Entry(this, now + Math.max(0, wait), sequence++, task);
      if (!closed) {
        timers.add(entry);
      }
      return entry;
    }

    @Override
    public Instant now() {
      return start.plusNanos(now + skew.toNanos());
    }

    @Override
    public long nanoTime() {
      return now;
    }

    @Override
    public boolean isCurrent() {
      return running == this;
    }

    @Override
    public void close() {
      closed = true;
    }

    @Override
    public String toString() {
      return name;
    }
  }
}

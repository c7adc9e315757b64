package io.swarm4j.examples.faults;

import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ThreadFactory;

/**
 * Real time with a wall clock that can be shifted, as an administrator or NTP would do. The
 * monotonic clock is not affected.
 */
final class SteppingTime implements Time {
  private final Time real = new RealTime();
  private volatile Duration offset = Duration.ZERO;

  void setOffset(Duration newOffset) {
    offset = newOffset;
  }

  @Override
  public Instant now() {
    return real.now().plus(offset);
  }

  @Override
  public long nanoTime() {
    return real.nanoTime();
  }

  @Override
  public Loop newLoop(String name) {
    return new SteppingLoop(real.newLoop(name), this);
  }

  @Override
  public Chance newChance() {
    return real.newChance();
  }

  @Override
  public ThreadFactory newThreads(String name) {
    return real.newThreads(name);
  }

  private record SteppingLoop(Loop loop, Time time) implements Loop {
    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      return loop.schedule(delay, task);
    }

    @Override
    public Instant now() {
      return time.now();
    }

    @Override
    public long nanoTime() {
      return loop.nanoTime();
    }

    @Override
    public boolean isCurrent() {
      return loop.isCurrent();
    }

    @Override
    public void close() {
      loop.close();
    }
  }
}

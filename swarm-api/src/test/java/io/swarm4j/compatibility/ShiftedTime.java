package io.swarm4j.compatibility;

import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ThreadFactory;

/**
 * Real threads and timers with a shifted clock, so that a test can run at the date on which stored
 * data was written.
 */
record ShiftedTime(Time real, Duration shift) implements Time {

  static Time startingAt(Instant start) {
    Time real = new RealTime();
    return new ShiftedTime(real, Duration.between(real.now(), start));
  }

  @Override
  public Instant now() {
    return real.now().plus(shift);
  }

  @Override
  public Loop newLoop(String name) {
    return new ShiftedLoop(real.newLoop(name), shift);
  }

  @Override
  public Chance newChance() {
    return real.newChance();
  }

  @Override
  public ThreadFactory newThreads(String name) {
    return real.newThreads(name);
  }

  private record ShiftedLoop(Loop real, Duration shift) implements Loop {
    @Override
    public void execute(Runnable task) {
      real.execute(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      return real.schedule(delay, task);
    }

    @Override
    public Instant now() {
      return real.now().plus(shift);
    }

    @Override
    public boolean isCurrent() {
      return real.isCurrent();
    }

    @Override
    public void close() {
      real.close();
    }
  }
}

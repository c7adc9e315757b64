package io.swarm4j.testing;

import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.time.Instant;
import java.util.concurrent.ThreadFactory;

/** Forwards each call to real time. A test overrides the methods that it observes or breaks. */
public abstract class ForwardingTime implements Time {
  private final Time real = new RealTime();

  @Override
  public Instant now() {
    return real.now();
  }

  @Override
  public long nanoTime() {
    return real.nanoTime();
  }

  @Override
  public Loop newLoop(String name) {
    return real.newLoop(name);
  }

  @Override
  public Chance newChance() {
    return real.newChance();
  }

  @Override
  public ThreadFactory newThreads(String name) {
    return real.newThreads(name);
  }
}

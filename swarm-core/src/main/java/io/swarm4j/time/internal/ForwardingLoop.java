package io.swarm4j.time.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;

/** Forwards each call to another loop. A decorator overrides the methods that it changes. */
public abstract class ForwardingLoop implements Loop {
  private final Loop loop;

  protected ForwardingLoop(Loop loop) {
    this.loop = loop;
  }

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
    return loop.now();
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

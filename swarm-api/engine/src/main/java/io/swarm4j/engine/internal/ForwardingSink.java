package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.http.Sink;
import java.time.Duration;

/**
 * A sink that delegates every call to another sink. Subclasses override the methods that they need
 * to change.
 */
public abstract class ForwardingSink implements Sink {
  private final Sink sink;

  protected ForwardingSink(Sink sink) {
    this.sink = sink;
  }

  @Override
  public boolean write(byte[] bytes) {
    return sink.write(bytes);
  }

  @Override
  public long pending() {
    return sink.pending();
  }

  @Override
  public void whenReady(Runnable action) {
    sink.whenReady(action);
  }

  @Override
  public void awaitReady() {
    sink.awaitReady();
  }

  @Override
  public void pauseReading() {
    sink.pauseReading();
  }

  @Override
  public void resumeReading() {
    sink.resumeReading();
  }

  @Override
  public void end() {
    sink.end();
  }

  @Override
  public void endAfter(Duration time) {
    sink.endAfter(time);
  }

  @Override
  public void abort() {
    sink.abort();
  }

  @Override
  public void whenEnded(Runnable action) {
    sink.whenEnded(action);
  }
}

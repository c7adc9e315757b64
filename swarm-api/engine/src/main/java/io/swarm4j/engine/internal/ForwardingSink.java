package io.swarm4j.engine.internal;

import io.swarm4j.engine.http.Sink;
import java.time.Duration;

/** Passes each call on to another sink. */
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

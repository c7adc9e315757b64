package io.swarm4j.engine.internal.callers;

import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A client that reads a response only when the test calls {@link #takeAll}. */
final class StalledClient implements Sink {
  final CompletableFuture<Boolean> aborted = new CompletableFuture<>();
  Response.Incoming input;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final AtomicLong pending = new AtomicLong();

  StalledClient(Response response) {
    if (response instanceof Response.Streamed streamed) {
      streamed.source().start(this);
    } else if (response instanceof Response.TakenOver taken) {
      input = taken.takeover().start(this);
    } else {
      write(((Response.Whole) response).body());
    }
  }

  void takeAll() {
    pending.set(0);
  }

  @Override
  public boolean write(byte[] bytes) {
    pending.addAndGet(bytes.length);
    return false;
  }

  @Override
  public long pending() {
    return aborted.isDone() ? 0 : pending.get();
  }

  @Override
  public void whenReady(Runnable action) {
    if (pending.get() == 0) {
      action.run();
    }
  }

  @Override
  public void awaitReady() {
    ended.join();
  }

  @Override
  public void pauseReading() {}

  @Override
  public void resumeReading() {}

  @Override
  public void end() {
    ended.complete(true);
  }

  @Override
  public void endAfter(Duration time) {}

  @Override
  public void abort() {
    aborted.complete(true);
    ended.completeAsync(() -> true);
  }

  @Override
  public void whenEnded(Runnable action) {
    var _ = ended.thenRun(action);
  }
}

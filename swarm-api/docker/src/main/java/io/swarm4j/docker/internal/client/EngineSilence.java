package io.swarm4j.docker.internal.client;

import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Detects an engine that has stopped answering while its runtime closes. It pings the engine only
 * from the first request on. This class is thread-safe.
 */
public final class EngineSilence {
  /** This is long enough for a restart of the engine, and lets closing end within 20 seconds. */
  private static final Duration LIMIT = Duration.ofSeconds(15);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final EngineConnection engine;
  private final Loop loop;
  private final BlockingWork work;
  private @Nullable CompletableFuture<Void> silent;
  private Timer expiry = Timer.NONE;

  public EngineSilence(EngineConnection engine, Loop loop, BlockingWork work) {
    this.engine = engine;
    this.loop = loop;
    this.work = work;
  }

  /** Returns a stage that completes when the engine has answered no ping for 15 seconds. */
  public synchronized CompletionStage<?> whenSilent() {
    return (silent == null ? restartTimer() : silent).minimalCompletionStage();
  }

  private synchronized CompletableFuture<Void> restartTimer() {
    CompletableFuture<Void> next =
        silent == null || silent.isDone() ? new CompletableFuture<>() : silent;
    silent = next;
    expiry.cancel();
    expiry = loop.schedule(LIMIT, () -> next.complete(null));
    loop.schedule(PAUSE, this::ping);
    return next;
  }

  private void ping() {
    Callbacks.whenComplete(
        work.call(() -> {
          engine.ping();
          return restartTimer().isDone();
        }),
        (_, failure) -> {
          if (failure != null) {
            loop.schedule(PAUSE, this::ping);
          }
        });
  }
}

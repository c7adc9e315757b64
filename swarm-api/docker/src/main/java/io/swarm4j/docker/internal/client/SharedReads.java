package io.swarm4j.docker.internal.client;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.SharedCall;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/**
 * Lets concurrent callers share the same blocking read of an engine, so that the tasks of one
 * service do not each ask for their image. Each caller gets the result of a read that began after
 * its call. This class is thread-safe.
 */
public final class SharedReads<T> {
  private final Map<String, SharedCall<T>> calls = new ConcurrentHashMap<>();
  private final ThreadFactory threads;
  private final Function<String, T> read;

  /** Creates an instance for a read whose argument is the name of the object to read. */
  public SharedReads(Time time, EngineAddress engine, Function<String, T> read) {
    this.threads = EngineThreads.forCalls(time, "swarm-engine-read", engine);
    this.read = read;
  }

  /** Performs a read that needs no name. */
  public T get() {
    return get("");
  }

  /** Blocks until the read has ended. An interrupt ends only the wait of its own caller. */
  public T get(String name) {
    SharedCall<T> call = calls.computeIfAbsent(name, _ -> new SharedCall<>(() -> begin(name)));
    try {
      return call.call().get();
    } catch (ExecutionException failed) {
      throw Failures.cause(Objects.requireNonNull(failed.getCause()))
              instanceof RuntimeException own
          ? own
          : new IllegalStateException(failed);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new InterruptedIOException());
    } finally {
      calls.remove(name, call);
    }
  }

  private CompletableFuture<T> begin(String name) {
    return CompletableFuture.supplyAsync(
        () -> read.apply(name), work -> threads.newThread(work).start());
  }
}

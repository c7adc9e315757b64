package io.swarm4j.docker.internal.server;

import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.RetryQueue;
import io.swarm4j.model.StuckRemoval;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the removals of containers from the engine, which a {@link RetryQueue} retries until they
 * succeed. Removals that the engine has refused are listed for the node's status. This class is
 * thread-safe, and its methods do not block.
 */
public final class ContainerRemovals {
  private final Function<String, ?> engine;
  private final RetryQueue calls;
  private final Loop loop;
  private final Map<String, Removal> pendingRemovals = new ConcurrentHashMap<>();

  /**
   * Creates the removals of one engine.
   *
   * @param engine makes one blocking attempt to remove the container with the given id
   */
  public ContainerRemovals(Function<String, ?> engine, RetryQueue calls, Loop loop) {
    this.engine = engine;
    this.calls = calls;
    this.loop = loop;
  }

  /** Starts removing a container, or returns the removal that is already in progress. */
  Removal remove(String id, @Nullable TaskId task, String name) {
    Removal fresh = new Removal(id, task, name);
    Removal present = pendingRemovals.putIfAbsent(id, fresh);
    if (present == null) {
      fresh.start();
    }
    return present == null ? fresh : present;
  }

  /** Returns the pending removals that have failed at least once, oldest first. */
  public List<StuckRemoval> stuck() {
    return pendingRemovals.values().stream()
        .map(removal -> removal.refused)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(StuckRemoval::since).thenComparing(StuckRemoval::name))
        .toList();
  }

  /** The removal of one container. */
  final class Removal {
    private final String id;
    private final @Nullable TaskId task;
    private final String name;
    private final CompletableFuture<Void> tried = new CompletableFuture<>();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private volatile @Nullable StuckRemoval refused;

    private Removal(String id, @Nullable TaskId task, String name) {
      this.id = id;
      this.task = task;
      this.name = name;
    }

    /**
     * Returns a stage that completes after the first removal attempt, whether it succeeded or
     * failed.
     */
    CompletionStage<Void> tried() {
      return tried;
    }

    /**
     * Returns a stage that completes once the container has been removed. The stage fails only if
     * the runtime is closed first.
     */
    CompletionStage<Void> gone() {
      return gone;
    }

    private void start() {
      Callbacks.whenComplete(
          calls.getRetryingAllErrors(
              "the removal of container " + name, () -> engine.apply(id), this::recordRefusal),
          (_, failure) -> {
            pendingRemovals.remove(id);
            if (failure == null) {
              gone.complete(null);
            } else {
              // The runtime is closing. The node's next run will find the container.
              gone.completeExceptionally(failure);
            }
            tried.complete(null);
          });
    }

    private void recordRefusal(Throwable failure) {
      StuckRemoval before = refused;
      int attempts = before == null ? 1 : before.attempts() + 1;
      Instant since = before == null ? loop.now() : before.since();
      refused = new StuckRemoval(task, name, EngineFailures.text(failure), attempts, since);
      tried.complete(null);
    }
  }
}

package io.swarm4j.docker;

import io.swarm4j.model.StuckRemoval;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes containers from the engine, and retries failed removals with exponential backoff until
 * they succeed. Removals that have failed are listed for the node's status. This class is
 * thread-safe, and its methods do not block.
 */
final class ContainerRemovals {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerRemovals.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
  private static final double JITTER = 0.2;

  /**
   * The number of failed attempts at which a warning is logged. A few failures are normal, for
   * example while another removal of the container is in progress.
   */
  private static final int WARN_AFTER_FAILURES = 4;

  private final Function<String, CompletionStage<?>> engine;
  private final Loop loop;
  private final Chance chance;
  private final Map<String, Removal> pendingRemovals = new ConcurrentHashMap<>();

  /**
   * Creates the removal queue for one engine.
   *
   * @param engine makes one attempt to remove the container with the given id, and returns a stage
   *     that completes once the container is gone
   * @param chance the source of jitter, which is used only on {@code loop}
   */
  ContainerRemovals(Function<String, CompletionStage<?>> engine, Loop loop, Chance chance) {
    this.engine = engine;
    this.loop = loop;
    this.chance = chance;
  }

  /** Starts removing a container, or returns the removal that is already in progress. */
  Removal remove(String id, @Nullable TaskId task, String name) {
    Removal fresh = new Removal(id, task, name);
    Removal present = pendingRemovals.putIfAbsent(id, fresh);
    if (present == null) {
      loop.execute(fresh::attempt);
    }
    return present == null ? fresh : present;
  }

  /** Returns the pending removals that have failed at least once, oldest first. */
  List<StuckRemoval> stuck() {
    return pendingRemovals.values().stream()
        .map(removal -> removal.refused)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(StuckRemoval::since).thenComparing(StuckRemoval::name))
        .toList();
  }

  /**
   * Retries all waiting removals immediately. This is called when the engine reconnects, because
   * the cause of the failures may have gone away.
   */
  void tryNow() {
    loop.execute(() -> pendingRemovals.values().forEach(Removal::hurry));
  }

  /** The removal of one container, together with its retry state. */
  final class Removal {
    private final String id;
    private final @Nullable TaskId task;
    private final String name;
    private final CompletableFuture<Void> tried = new CompletableFuture<>();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private volatile @Nullable StuckRemoval refused;
    private Duration pause = FIRST_PAUSE;
    private @Nullable Timer next;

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

    private void attempt() {
      next = null;
      engine
          .apply(id)
          .whenComplete(
              (done, failure) ->
                  loop.execute(
                      () -> {
                        if (failure == null) {
                          succeeded();
                        } else {
                          failed(failure);
                        }
                        tried.complete(null);
                      }));
    }

    private void succeeded() {
      StuckRemoval before = refused;
      if (before != null && before.attempts() >= WARN_AFTER_FAILURES) {
        LOG.info("container={} was removed after {} failed attempts", name, before.attempts());
      }
      pendingRemovals.remove(id);
      gone.complete(null);
    }

    private void failed(Throwable failure) {
      if (failure instanceof InterruptedException
          || failure instanceof RejectedExecutionException) {
        pendingRemovals.remove(id);
        // Stops retrying, because the runtime is closing. The node's next run will find the
        // container.
        gone.completeExceptionally(failure);
        return;
      }
      StuckRemoval before = refused;
      int attempts = before == null ? 1 : before.attempts() + 1;
      Instant since = before == null ? loop.now() : before.since();
      String detail = EngineFailures.text(failure);
      refused = new StuckRemoval(task, name, detail, attempts, since);
      if (attempts == WARN_AFTER_FAILURES) {
        LOG.warn(
            "container={} could not be removed, and the node keeps retrying: {}", name, detail);
      }
      next = loop.schedule(chance.jitter(pause, JITTER), this::attempt);
      Duration longer = pause.multipliedBy(2);
      pause = longer.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : longer;
    }

    private void hurry() {
      Timer waiting = next;
      if (waiting != null) {
        waiting.cancel();
        pause = FIRST_PAUSE;
        attempt();
      }
    }
  }
}

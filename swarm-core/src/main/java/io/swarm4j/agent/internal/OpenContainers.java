package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the containers that a runtime has created and not yet removed, so that the runtime can
 * remove them when it is closed. This class is thread-safe.
 */
public final class OpenContainers<C extends Container> {
  private static final Logger LOG = LoggerFactory.getLogger(OpenContainers.class);

  private final String runtime;
  private final Set<C> containers = new LinkedHashSet<>();
  private boolean shut;

  /**
   * Creates an empty set.
   *
   * @param runtime the name of the runtime in messages, such as {@code the Docker runtime}
   */
  public OpenContainers(String runtime) {
    this.runtime = runtime;
  }

  /**
   * Adds a container.
   *
   * @throws UnavailableException if {@link #shut} has been called
   */
  public synchronized void add(C container) {
    if (shut) {
      throw new UnavailableException(runtime + " is closed");
    }
    containers.add(container);
  }

  /** Stops tracking a container that has been removed. */
  public synchronized void remove(C container) {
    containers.remove(container);
  }

  /** Returns the ids of the tasks that the tracked containers run. */
  public synchronized Set<TaskId> tasks() {
    return containers.stream().map(Container::task).collect(Collectors.toUnmodifiableSet());
  }

  /** Returns a snapshot of the tracked containers. */
  public synchronized List<C> all() {
    return List.copyOf(containers);
  }

  /** Rejects all further containers, and returns whether this was the first call of this method. */
  public synchronized boolean shut() {
    boolean first = !shut;
    shut = true;
    return first;
  }

  /**
   * Removes all tracked containers and waits until they are gone. A warning is logged if a removal
   * fails or does not finish in time.
   *
   * @param loop the loop on which the containers run their steps. When called on that loop, this
   *     method does not wait
   * @param limit the maximum time to wait
   */
  public void removeAll(Loop loop, Duration limit) {
    Map<Container, CompletableFuture<Void>> removals = new LinkedHashMap<>();
    all().forEach(container -> removals.put(container, container.remove().toCompletableFuture()));
    if (loop.isCurrent()) {
      return;
    }
    List<CompletableFuture<?>> waits = new ArrayList<>();
    removals.forEach((container, removal) ->
        waits.add(
            CompletableFuture.anyOf(
                removal, ContainerAbilities.of(container).whenOutOfReach().toCompletableFuture())));
    Throwable cause =
        await(CompletableFuture.allOf(waits.toArray(CompletableFuture[]::new)), limit);
    removals.values().removeIf(removal -> removal.isDone() && !removal.isCompletedExceptionally());
    if (!removals.isEmpty()) {
      LOG.warn(
          "some containers could not be removed before {} closed, and may remain: {}",
          runtime,
          removals.keySet().stream()
              .map(container ->
                  ContainerAbilities.of(container)
                      .nameOnEngine()
                      .orElse("task " + container.task()))
              .collect(Collectors.joining(", ")),
          cause);
    }
  }

  /** Waits for the removals, and returns the failure of one, if there is any. */
  private static @Nullable Throwable await(CompletableFuture<Void> all, Duration limit) {
    try {
      all.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      return failed.getCause();
    } catch (TimeoutException late) {
      // The caller names the containers that remain.
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    return null;
  }
}

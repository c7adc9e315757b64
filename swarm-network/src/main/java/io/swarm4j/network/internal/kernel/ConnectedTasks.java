package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which tasks on a node can already connect to services, and lets callers wait until a task
 * can. A task can connect once its network namespace has the rules that translate the virtual IP
 * addresses of services.
 */
final class ConnectedTasks {
  /**
   * The maximum time to wait until a task's network namespace is set up. The task's DNS queries are
   * not answered during the wait, so this time is shorter than the timeout of DNS resolvers.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

  private final Loop loop;
  private final Map<TaskId, NetworkNamespace> connected = new ConcurrentHashMap<>();
  private final Map<TaskId, NetworkNamespace> expected = new ConcurrentHashMap<>();
  private final Map<TaskId, CompletableFuture<Void>> awaited = new HashMap<>();

  ConnectedTasks(Loop loop) {
    this.loop = loop;
  }

  /**
   * Records that the network of a task is about to be set up in a container's namespace. A
   * standalone container has one task for each of its networks, and {@link #await} waits for all
   * tasks that were recorded for the container. May be called from any thread.
   */
  void expect(TaskId task, NetworkNamespace namespace) {
    expected.put(task, namespace);
    loop.schedule(TIMEOUT, () -> expected.remove(task, namespace));
  }

  /**
   * Returns a future that completes once the task's network namespace can translate the virtual
   * addresses of services. It also waits for the other tasks that {@link #expect} has announced for
   * the same container. The future completes anyway after a timeout of a few seconds. This method
   * may be called from any thread.
   */
  CompletableFuture<Void> await(TaskId task) {
    return expected.isEmpty()
        ? awaitOne(task)
        : awaitOne(task).thenCompose(_ -> awaitOthers(connected.get(task)));
  }

  private CompletableFuture<Void> awaitOthers(@Nullable NetworkNamespace container) {
    return CompletableFuture.allOf(
        expected.entrySet().stream()
            .filter(other ->
                container != null && other.getValue().identity().equals(container.identity()))
            .map(other -> awaitOne(other.getKey()))
            .toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> awaitOne(TaskId task) {
    if (contains(task)) {
      return NOW;
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      CompletableFuture<Void> shared =
          contains(task) ? NOW : awaited.computeIfAbsent(task, this::newWaitWithTimeout);
      Callbacks.thenRun(shared, () -> done.complete(null));
    });
    return done;
  }

  private CompletableFuture<Void> newWaitWithTimeout(TaskId task) {
    loop.schedule(TIMEOUT, () -> release(task));
    return new CompletableFuture<>();
  }

  /**
   * Returns whether the task's network namespace has been set up and still exists. A standalone
   * container that has restarted has a new namespace.
   */
  private boolean contains(TaskId task) {
    NetworkNamespace namespace = connected.get(task);
    return namespace != null && namespace.exists();
  }

  /**
   * Records that a task's network namespace is now set up to reach virtual addresses, and releases
   * the callers that wait for this. The callers are also released if the namespace is not
   * accessible, because there is nothing to wait for. Must be called on the loop.
   */
  void add(TaskId task, NetworkNamespace namespace) {
    connected.put(task, namespace.exists() ? namespace : NetworkNamespace.OWN);
    release(task);
  }

  /** Forgets a task, and releases the callers that wait for it. Must be called on the loop. */
  void remove(TaskId task) {
    connected.remove(task);
    release(task);
  }

  private void release(TaskId task) {
    expected.remove(task);
    CompletableFuture<Void> waiting = awaited.remove(task);
    if (waiting != null) {
      waiting.complete(null);
    }
  }
}

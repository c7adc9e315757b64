package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The tasks of a node whose namespaces translate virtual addresses, and who waits for others. */
final class ConnectedTasks {
  /** Less than resolvers wait for an answer. */
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

  private final Loop loop;
  private final Map<TaskId, NetworkNamespace> connected = new ConcurrentHashMap<>();
  private final Map<TaskId, NetworkNamespace> expected = new ConcurrentHashMap<>();
  private final Map<TaskId, CompletableFuture<Void>> awaited = new HashMap<>();

  ConnectedTasks(Loop loop) {
    this.loop = loop;
  }

  /** A further task is about to come into the namespace of a container. For any thread. */
  void expect(TaskId task, NetworkNamespace namespace) {
    expected.put(task, namespace);
    loop.schedule(TIMEOUT, () -> expected.remove(task, namespace));
  }

  /**
   * Completes once a task is one of them, with all that are expected in its container, or after a
   * few seconds. For any thread.
   */
  CompletableFuture<Void> await(TaskId task) {
    return expected.isEmpty()
        ? awaitOne(task)
        : awaitOne(task).thenCompose(done -> awaitOthers(connected.get(task)));
  }

  private CompletableFuture<Void> awaitOthers(@Nullable NetworkNamespace container) {
    return CompletableFuture.allOf(
        expected.entrySet().stream()
            .filter(
                other ->
                    container != null && other.getValue().identity().equals(container.identity()))
            .map(other -> awaitOne(other.getKey()))
            .toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> awaitOne(TaskId task) {
    if (contains(task)) {
      return NOW;
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(
        () -> {
          CompletableFuture<Void> shared =
              contains(task) ? NOW : awaited.computeIfAbsent(task, this::withinPatience);
          shared.thenRun(() -> done.complete(null));
        });
    return done;
  }

  private CompletableFuture<Void> withinPatience(TaskId task) {
    loop.schedule(TIMEOUT, () -> release(task));
    return new CompletableFuture<>();
  }

  /** A client's own container may start again, in another namespace. */
  private boolean contains(TaskId task) {
    NetworkNamespace namespace = connected.get(task);
    return namespace != null && namespace.exists();
  }

  /** On the loop. Where a namespace is out of reach, there is nothing to wait for. */
  void add(TaskId task, NetworkNamespace namespace) {
    connected.put(task, namespace.exists() ? namespace : NetworkNamespace.OWN);
    release(task);
  }

  /** On the loop. */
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

package io.swarm4j.agent.jvm;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The resources that a task owns, which are closed when the task ends. This class is thread-safe.
 */
final class OwnedResources {
  private static final Logger LOG = LoggerFactory.getLogger(OwnedResources.class);

  private final String task;
  private final ArrayDeque<AutoCloseable> owned = new ArrayDeque<>();
  private final List<OwnedExecutor> shutDown = new ArrayList<>();
  private boolean sealed;

  OwnedResources(String task) {
    this.task = task;
  }

  /**
   * Takes ownership of a resource. A resource that is added after {@link #seal} is closed
   * immediately.
   */
  void own(AutoCloseable resource) {
    AutoCloseable closing = withoutWaiting(resource);
    synchronized (this) {
      if (!sealed) {
        owned.add(closing);
        return;
      }
    }
    close(closing);
  }

  /** Adapts an executor or an HTTP client, whose own {@code close} waits for its work to end. */
  private static AutoCloseable withoutWaiting(AutoCloseable resource) {
    if (resource instanceof ExecutorService executor) {
      return new OwnedExecutor(executor);
    }
    // The class is found by its name, because a runtime image need not have its module.
    return Stream.<Class<?>>iterate(resource.getClass(), Objects::nonNull, Class::getSuperclass)
        .filter(type -> type.getName().equals("java.net.http.HttpClient"))
        .<AutoCloseable>map(client -> () -> client.getMethod("shutdownNow").invoke(resource))
        .findFirst()
        .orElse(resource);
  }

  /**
   * Forgets a resource that has already been closed, so that it is not closed again when the task
   * ends.
   */
  synchronized void disown(AutoCloseable closed) {
    owned.remove(closed);
  }

  /** Stops accepting resources, and returns whether any resources remain to be closed. */
  synchronized boolean seal() {
    sealed = true;
    return !owned.isEmpty();
  }

  /** Closes all owned resources, in the reverse order of their addition. */
  void closeAll() {
    for (AutoCloseable next = newest(); next != null; next = newest()) {
      close(next);
    }
  }

  /** Returns the owned executors that have been shut down but have not terminated yet. */
  List<ExecutorService> busyExecutors() {
    List<OwnedExecutor> all;
    synchronized (this) {
      all = List.copyOf(shutDown);
    }
    return all.stream().filter(OwnedExecutor::isBusy).map(OwnedExecutor::executor).toList();
  }

  private synchronized @Nullable AutoCloseable newest() {
    return owned.pollLast();
  }

  private void close(AutoCloseable resource) {
    if (resource instanceof OwnedExecutor executor) {
      synchronized (this) {
        shutDown.add(executor);
      }
    }
    try {
      resource.close();
    } catch (Exception | ExitSignal | AssertionError fault) {
      LOG.debug("task={} could not close {}", task, resource, fault);
    }
  }
}

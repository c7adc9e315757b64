package io.swarm4j.agent.jvm;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources that a task owns, which are closed when it ends. Thread-safe. */
final class Belongings {
  private static final Logger LOG = LoggerFactory.getLogger(Belongings.class);

  private final String task;
  private final ArrayDeque<AutoCloseable> owned = new ArrayDeque<>();
  private final List<OwnedExecutor> shutDown = new ArrayList<>();
  private boolean over;

  Belongings(String task) {
    this.task = task;
  }

  /** Takes a resource; one that comes after {@link #seal} is closed at once. */
  void own(AutoCloseable resource) {
    // From Java 19 on executors can be closed, but that waits for their work instead of ending it.
    AutoCloseable closing =
        resource instanceof ExecutorService executor ? new OwnedExecutor(executor) : resource;
    synchronized (this) {
      if (!over) {
        owned.add(closing);
        return;
      }
    }
    close(closing);
  }

  /** A resource is closed: it need not be closed in the end. */
  synchronized void disown(AutoCloseable closed) {
    owned.remove(closed);
  }

  /** Takes no more resources; returns whether there are any to close. */
  synchronized boolean seal() {
    over = true;
    return !owned.isEmpty();
  }

  /** Closes all that is open, the newest first. */
  void closeAll() {
    for (AutoCloseable next = newest(); next != null; next = newest()) {
      close(next);
    }
  }

  /** The executors that were shut down and still run work. */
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

package io.swarm4j.agent;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Probes the declared ports of a task that has started, until it has listened on each. For use on
 * the agent's loop only.
 */
final class PortWatch implements AutoCloseable {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(5);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Loop loop;
  private final Container container;
  private final Runnable changed;
  private final Set<Integer> answered = new HashSet<>();
  private @Nullable Integer awaited;
  private Duration pause = FIRST_PAUSE;
  private Timer next = Timer.NONE;
  private boolean closed;

  /**
   * Begins to watch.
   *
   * @param changed called, never from here, when {@link #awaited} has changed
   */
  PortWatch(Loop loop, Container container, Runnable changed) {
    this.loop = loop;
    this.container = container;
    this.changed = changed;
    this.awaited = firstClosed();
    if (awaited != null) {
      next = loop.schedule(pause, this::look);
    }
  }

  /** The first declared port on which the task does not listen; null once there is none. */
  @Nullable Integer awaited() {
    return awaited;
  }

  private @Nullable Integer firstClosed() {
    for (Integer port : container.awaitedPorts()) {
      if (!answered.contains(port)) {
        return port;
      }
    }
    return null;
  }

  private void look() {
    Integer port = firstClosed();
    if (port == null || !port.equals(awaited)) {
      awaited = port;
      changed.run();
    }
    if (port != null) {
      container
          .listensOn(port, TIMEOUT)
          .whenComplete(
              (open, failure) -> loop.execute(() -> probed(port, failure == null && open)));
    }
  }

  private void probed(int port, boolean open) {
    if (closed) {
      return;
    }
    if (open) {
      answered.add(port);
      look();
    } else { // slowly growing pauses: the delay stays a small share of the time to start
      next = loop.schedule(pause, this::look);
      pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause.plus(pause.dividedBy(8)) : pause;
    }
  }

  @Override
  public void close() {
    closed = true;
    next.cancel();
  }
}

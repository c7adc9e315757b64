package io.swarm4j.docker.internal.client;

import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Backoff;
import io.swarm4j.time.internal.Callbacks;
import java.io.Closeable;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the events of a container engine and tracks whether the engine is reachable.
 *
 * <p>One event stream covers all containers and networks of the engine, which avoids polling each
 * container. The cost is that events are lost during an outage, so the {@link Listener} is asked to
 * inspect all containers whenever the engine comes back. A periodic ping detects an engine that
 * hangs, and a stream that ends is reopened with exponential backoff.
 *
 * <p>The current stream, the outage and the backoff are guarded by one lock, so this class is
 * thread-safe. Timers run on the runtime's loop. Events arrive on a thread of docker-java, and
 * pings run on worker threads.
 */
public final class EngineWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineWatch.class);
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(3);

  /**
   * How far into the past a new event stream starts, to allow for a difference between the clocks
   * of the node and the engine.
   */
  private static final Duration OVERLAP = Duration.ofSeconds(2);

  private final EngineConnection engine;
  private final Duration pingInterval;
  private final Loop loop;
  private final BlockingWork work;
  private final Listener listener;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private @Nullable String outage;
  private @Nullable Events stream;
  private final Backoff backoff = Backoff.doubling(FIRST_BACKOFF, MAX_BACKOFF);
  private Timer next = Timer.NONE;
  private boolean closed;

  /** Receives the engine's events and changes in its reachability, on threads that may block. */
  public interface Listener {
    /** Called when a container changes its state, its health or its name, or gets a signal. */
    void event(Event event);

    /**
     * Called when a network is created or removed, or a container is connected to it or
     * disconnected from it.
     */
    default void networkEvent(Event event) {}

    /** Called on a worker thread when a plugin has been enabled or disabled. */
    default void pluginsChanged() {}

    /**
     * Called when the engine answers on a new connection or after an outage, before waiting calls
     * resume. The engine may have been upgraded or reconfigured in the meantime.
     *
     * @throws RuntimeException if the engine is unreachable again
     */
    default void connected() {}

    /**
     * Called after the engine has become reachable, for the first time or after an outage. Events
     * from the outage are not replayed, so the listener must inspect its containers.
     *
     * @throws RuntimeException if the engine is unreachable again
     */
    void becameReachable();
  }

  /**
   * Creates a watch that does nothing until {@link #start} is called.
   *
   * @param pingInterval the interval between pings, which is also the timeout of a ping
   */
  public EngineWatch(
      EngineConnection engine,
      Duration pingInterval,
      Loop loop,
      BlockingWork work,
      Listener listener) {
    this.engine = engine;
    this.pingInterval = pingInterval;
    this.loop = loop;
    this.work = work;
    this.listener = listener;
  }

  public void start() {
    work.execute(this::connect);
    loop.execute(this::planPing);
  }

  /**
   * Returns the reason why the engine is currently unreachable, or an empty result if it is
   * reachable.
   */
  public Optional<String> outage() {
    lock.lock();
    try {
      return Optional.ofNullable(outage);
    } finally {
      lock.unlock();
    }
  }

  /** Blocks until the engine is reachable, the time limit has passed, or this watch is closed. */
  void awaitReachable(Duration limit) throws InterruptedException {
    lock.lock();
    try {
      long left = limit.toNanos();
      while (outage != null && !closed && left > 0) {
        left = changed.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Blocks for the given time, regardless of the engine's state. Returns early only if this watch
   * is closed.
   */
  void pause(Duration time) throws InterruptedException {
    lock.lock();
    try {
      long left = time.toNanos();
      while (!closed && left > 0) {
        left = changed.awaitNanos(left);
      }
    } finally {
      lock.unlock();
    }
  }

  private void connect() {
    if (isClosed()) {
      return;
    }
    Instant since = loop.now().minus(OVERLAP);
    engine
        .calls()
        .eventsCmd()
        .withEventTypeFilter(
            engine.isPodman()
                ? new String[] {"container", "network"}
                : new String[] {"container", "network", "plugin"})
        .withEventFilter(
            "enable",
            "disable",
            "start",
            "kill",
            "die",
            "stop",
            "health_status",
            "pause",
            "unpause",
            "rename",
            "update",
            "destroy",
            "create",
            "connect",
            "disconnect")
        .withSince(Long.toString(since.getEpochSecond()))
        .exec(new Events());
  }

  /**
   * Returns the exit code from a container's {@code die} event, or null if the event has no valid
   * exit code.
   */
  public static @Nullable Integer exitCode(Event died) {
    Map<String, String> attributes =
        died.getActor() == null ? null : died.getActor().getAttributes();
    String code = attributes == null ? null : attributes.get("exitCode");
    try {
      return code == null ? null : Integer.valueOf(code);
    } catch (NumberFormatException garbage) {
      return null;
    }
  }

  /** One connection to the engine's event stream. */
  private final class Events extends EngineStream<Event> {
    @Override
    public void onStart(Closeable opened) {
      super.onStart(opened);
      lock.lock();
      try {
        stream = this;
      } finally {
        lock.unlock();
      }
      if (isClosed()) {
        close();
        return;
      }
      work.execute(EngineWatch.this::markReachable);
    }

    @Override
    public void onNext(Event event) {
      try {
        if (event.getType() == EventType.NETWORK) {
          listener.networkEvent(event);
        } else if (event.getType() == EventType.PLUGIN) {
          work.execute(listener::pluginsChanged);
        } else if (!"create".equals(event.getAction())) {
          listener.event(event);
        }
      } catch (RuntimeException fault) {
        LOG.warn(
            "the container engine's event '{}' for {} could not be processed",
            event.getAction() == null ? "" : event.getAction().replaceFirst("(?s):.*", ""),
            event.getId(),
            fault);
      }
    }

    @Override
    public void ended(@Nullable Throwable cause) {
      forget(this);
      if (!isClosed()) {
        markUnreachable(
            cause == null ? "the engine closed its event stream" : EngineFailures.text(cause));
        reconnectLater();
      }
    }
  }

  private void forget(Events ended) {
    lock.lock();
    try {
      if (stream == ended) {
        stream = null;
      }
    } finally {
      lock.unlock();
    }
  }

  private void markReachable() {
    try {
      engine.ping();
      listener.connected();
      lock.lock();
      try {
        if (outage != null) {
          LOG.info("engine={} is reachable again", engine.address());
        }
        outage = null;
        changed.signalAll();
      } finally {
        lock.unlock();
      }
      listener.becameReachable();
      resetBackoff();
    } catch (RuntimeException failure) {
      markUnreachable(EngineFailures.text(failure));
      lock.lock();
      try {
        Events broken = stream;
        if (broken != null) {
          // Ends the stream with the failure, which schedules a new connection. Closing the stream
          // alone would not call ended().
          broken.onError(failure);
          broken.close();
        }
      } finally {
        lock.unlock();
      }
    }
  }

  private void resetBackoff() {
    lock.lock();
    try {
      backoff.reset();
    } finally {
      lock.unlock();
    }
  }

  private void markUnreachable(String why) {
    lock.lock();
    try {
      if (outage == null && !closed) {
        LOG.warn("engine={} is unreachable: {}", engine.address(), why);
      }
      outage = "the Docker Engine at " + engine.address() + " does not answer: " + why;
    } finally {
      lock.unlock();
    }
  }

  private void reconnectLater() {
    lock.lock();
    try {
      next.cancel();
      next = loop.schedule(backoff.next(), () -> work.execute(this::connect));
    } finally {
      lock.unlock();
    }
  }

  private void planPing() {
    if (!isClosed()) {
      loop.schedule(pingInterval, this::ping);
    }
  }

  /**
   * Pings the engine, updates the outage state and schedules the next ping. The event stream alone
   * cannot distinguish a hung engine from an idle one.
   */
  private void ping() {
    Callbacks.thenAccept(
        work.callWithin(
                pingInterval,
                () -> {
                  engine.ping();
                  return "";
                },
                () -> "no answer within " + pingInterval.toMillis() / 1000.0 + " s")
            .handle((late, failure) -> failure == null ? late : EngineFailures.text(failure)),
        trouble -> {
          if (!trouble.isEmpty()) {
            markUnreachable(trouble);
          } else if (outage().isPresent() && hasStream()) {
            work.execute(this::markReachable);
          }
          loop.execute(this::planPing);
        });
  }

  private boolean hasStream() {
    lock.lock();
    try {
      return stream != null;
    } finally {
      lock.unlock();
    }
  }

  private boolean isClosed() {
    lock.lock();
    try {
      return closed;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      next.cancel();
      changed.signalAll();
      if (stream != null) {
        stream.close();
      }
    } finally {
      lock.unlock();
    }
  }
}

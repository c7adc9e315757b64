package io.swarm4j.event;

import io.swarm4j.model.internal.Printable;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the most recent audit events of one manager in memory. To retain all events, {@linkplain
 * #listen add a listener} that stores them elsewhere.
 *
 * <p>This class is thread-safe.
 */
public final class AuditTrail {
  private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);

  /**
   * The maximum number of events that a trail keeps. Beyond it, each new event evicts the oldest
   * one.
   */
  public static final int KEPT = 10_000;

  private final ArrayDeque<AuditEvent> events = new ArrayDeque<>();
  private final List<Consumer<AuditEvent>> listeners = new CopyOnWriteArrayList<>();
  private Instant since;

  /**
   * Creates an empty audit trail.
   *
   * @param now the current time, from which the trail is complete
   */
  public AuditTrail(Instant now) {
    this.since = now;
  }

  /**
   * Adds an event to the trail, logs it, and notifies all listeners on the calling thread. An
   * exception from a listener is logged and not rethrown.
   */
  public void record(AuditEvent event) {
    synchronized (events) {
      if (events.size() == KEPT) {
        since = events.remove().at();
      }
      events.add(event);
    }
    LOG.info(
        "audit={} actor={} task={}",
        event.getClass().getSimpleName(),
        event.actor().isEmpty() ? "-" : Printable.line(event.actor()),
        event.taskName()); // The command is not logged, because it may contain a password.
    for (Consumer<AuditEvent> listener : listeners) {
      try {
        listener.accept(event);
      } catch (RuntimeException fault) {
        LOG.error("a listener of the audit trail failed", fault);
      }
    }
  }

  /**
   * Returns the retained events as this manager's part of an {@link AuditReport}.
   *
   * @param manager the name by which the report identifies this manager
   */
  public AuditReport.Part part(String manager) {
    synchronized (events) {
      return new AuditReport.Part(manager, since, List.copyOf(events));
    }
  }

  /** Returns a snapshot of the retained events, oldest first. */
  public List<AuditEvent> events() {
    synchronized (events) {
      return List.copyOf(events);
    }
  }

  /**
   * Registers a listener for all events that are recorded from now on.
   *
   * @param listener the listener, which is called on the thread that records the event and must not
   *     block
   * @return a handle that removes the listener when it is closed
   */
  public AutoCloseable listen(Consumer<AuditEvent> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}

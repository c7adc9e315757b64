package io.swarm4j.engine.internal.routes;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.engine.internal.json.EventJson;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Broadcasts the swarm's events to the clients of {@code /events}, and keeps the most recent events
 * for replay. Each event is serialized once for all clients.
 *
 * <p>The connection of a client that falls too far behind is aborted, so that the client notices
 * the gap. All connections are aborted if this manager misses events.
 */
public final class EventHub implements ChangeFeed.Listener, AutoCloseable {
  /**
   * The number of recent events that are kept for requests with {@code since}. Docker keeps the
   * same number.
   */
  private static final int MAX_RETAINED_EVENTS = 256;

  private static final long MAX_PENDING = 1 << 20;

  private final @Nullable Swarm swarm;
  private final ArrayDeque<EventJson> past = new ArrayDeque<>();
  private final List<Listener> listeners = new ArrayList<>();
  private AutoCloseable watch = () -> {};
  private boolean closed;

  /**
   * Creates a hub without subscribers.
   *
   * @param swarm the swarm to watch, or null if the hub's owner passes changes to {@link #changed}
   */
  public EventHub(@Nullable Swarm swarm) {
    this.swarm = swarm;
    follow();
  }

  private synchronized void follow() {
    if (!closed && swarm != null) {
      watch = SwarmInternals.follow(swarm, swarm.knownView().revision(), _ -> true, this);
    }
  }

  @Override
  public void changed(Commit commit, List<Change> changes) {
    changes.forEach(change -> publish(SwarmEvent.of(commit, change), commit.after()));
  }

  @Override
  public synchronized void lost(long revision) {
    follow();
    List.copyOf(listeners).forEach(listener -> listener.sink().abort());
  }

  private record Listener(Predicate<EventJson> filter, Sink sink) {}

  private synchronized void publish(SwarmEvent event, View after) {
    EventJson json = EventJson.of(event, after);
    if (json == null) {
      return;
    }
    past.addLast(json);
    if (past.size() > MAX_RETAINED_EVENTS) {
      past.removeFirst();
    }
    byte[] line = null;
    for (Listener listener : listeners) {
      if (listener.filter().test(json)) {
        line = line == null ? json.line() : line;
        send(listener.sink(), line);
      }
    }
  }

  private static void send(Sink sink, byte[] line) {
    if (!sink.write(line) && sink.pending() > MAX_PENDING) {
      sink.abort();
    }
  }

  /**
   * Subscribes a client, and sends it the matching events until its stream ends.
   *
   * @param since the time from which retained events are replayed first, or null to replay none
   */
  synchronized void listen(Predicate<EventJson> filter, @Nullable Instant since, Sink sink) {
    sendPast(filter, since, sink);
    Listener listener = new Listener(filter, sink);
    listeners.add(listener);
    sink.whenEnded(() -> remove(listener));
  }

  /**
   * Sends the retained events since the given time that match the filter, without subscribing the
   * client.
   */
  synchronized void replay(Predicate<EventJson> filter, @Nullable Instant since, Sink sink) {
    sendPast(filter, since, sink);
  }

  private void sendPast(Predicate<EventJson> filter, @Nullable Instant since, Sink sink) {
    if (since != null) {
      past.stream()
          .filter(event -> !event.at().isBefore(since))
          .filter(filter)
          .forEach(event -> send(sink, event.line()));
    }
  }

  private synchronized void remove(Listener listener) {
    listeners.remove(listener);
  }

  @Override
  public synchronized void close() throws Exception {
    closed = true;
    watch.close();
  }
}

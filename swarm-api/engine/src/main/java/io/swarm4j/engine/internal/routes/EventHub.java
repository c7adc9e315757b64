package io.swarm4j.engine.internal.routes;

import io.swarm4j.Swarm;
import io.swarm4j.engine.http.Sink;
import io.swarm4j.engine.json.EventJson;
import io.swarm4j.event.SwarmEvent;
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
 * Broadcasts events to all subscribers. Each event is written once, however many listen; a listener
 * that does not keep up is cut off, and notices. So are all if this manager misses events.
 */
public final class EventHub implements ChangeFeed.Listener, AutoCloseable {
  /** Kept for those who ask for the past, as many as Docker keeps. */
  private static final int KEPT = 256;

  private static final long MAX_PENDING = 1 << 20;

  private final @Nullable Swarm swarm;
  private final ArrayDeque<EventJson> past = new ArrayDeque<>();
  private final List<Listener> listeners = new ArrayList<>();
  private AutoCloseable watch = () -> {};
  private boolean closed;

  /**
   * A hub without listeners.
   *
   * @param swarm is watched; null if the hub's owner passes the changes on
   */
  public EventHub(@Nullable Swarm swarm) {
    this.swarm = swarm;
    follow();
  }

  private synchronized void follow() {
    if (!closed && swarm != null) {
      watch = swarm.watch(swarm.knownView().revision(), change -> true, this);
    }
  }

  @Override
  public void changed(Commit commit, List<Change> changes) {
    changes.forEach(change -> happened(SwarmEvent.of(commit, change), commit.after()));
  }

  @Override
  public synchronized void lost(long revision) {
    follow();
    List.copyOf(listeners).forEach(listener -> listener.sink().abort());
  }

  private record Listener(Predicate<EventJson> filter, Sink sink) {}

  private synchronized void happened(SwarmEvent event, View after) {
    EventJson json = EventJson.of(event, after);
    if (json == null) {
      return;
    }
    past.addLast(json);
    if (past.size() > KEPT) {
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
   * Sends events until the client goes away or the stream ends.
   *
   * @param since the past from then on comes first; null for none of it
   */
  synchronized void listen(Predicate<EventJson> filter, @Nullable Instant since, Sink sink) {
    sendPast(filter, since, sink);
    Listener listener = new Listener(filter, sink);
    listeners.add(listener);
    sink.whenEnded(() -> remove(listener));
  }

  /** Sends what has happened since a time. */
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

package io.swarm4j.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.History;
import io.swarm4j.HistoryEntry;
import io.swarm4j.Swarm;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.http.Sink;
import io.swarm4j.engine.json.Json;
import io.swarm4j.model.Id;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Serves the dashboard's requests for the history of the swarm. Reading the history of a large
 * swarm is slow, so the requests run one at a time on a dedicated thread. This class is
 * thread-safe.
 */
final class HistoryReader implements AutoCloseable {
  private static final int MAX_EVENTS = 150;
  private static final int MAX_MARKS = 300;
  private static final int MAX_ENTRIES_PER_OBJECT = 500;

  /**
   * How far back the dashboard searches first for the newest events. The whole history is searched
   * only if this period has too few events to fill the event list, which is rare.
   */
  private static final Duration RECENT = Duration.ofMinutes(10);

  /**
   * The tolerated clock skew between successive leaders, which can put the timestamps of history
   * entries out of order.
   */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

  private final Swarm swarm;
  private final Loop loop;

  // The following fields cache the history entries up to the value of the revision field, and are
  // accessed only on the loop. The marks are the entries shown on the dashboard's timeline, oldest
  // first. The events are ordered newest first.
  private final ArrayDeque<HistoryEntry> marks = new ArrayDeque<>();
  private List<ObjectNode> events = List.of();
  private long revision;
  private Instant reached = Instant.EPOCH;

  HistoryReader(Swarm swarm) {
    this.swarm = swarm;
    this.loop = swarm.time().newLoop("swarm-" + swarm.name() + "-dashboard");
  }

  private CompletionStage<Response> answer(Supplier<Response> work) {
    return CompletableFuture.supplyAsync(work, loop);
  }

  /**
   * Returns the time range that the history covers, the timeline markers, and the most recent
   * events.
   */
  CompletionStage<Response> overview() {
    return answer(() -> {
      History history = swarm.knownHistory();
      catchUp(history);
      Instant now = swarm.time().now();
      ObjectNode json = Json.object().put("now", Json.time(now));
      Instant first = history.firstTime();
      if (first.isBefore(now)) {
        json.put("first", Json.time(first));
        marks.removeIf(mark -> mark.at().isBefore(first));
      }
      json.set("marks", Json.list(marks, HistoryJson::entry));
      json.set("events", Json.array().addAll(events));
      return Dashboard.data(json);
    });
  }

  /**
   * Adds the history entries that were written since the last call to the cached markers and
   * events.
   */
  private void catchUp(History history) {
    List<HistoryEntry> news =
        history.during(reached.minus(MAX_CLOCK_SKEW), Instant.MAX).stream()
            .filter(entry -> entry.revision() > revision)
            .toList();
    if (news.isEmpty()) {
      return;
    }
    HistoryEntry last = news.get(news.size() - 1);
    revision = last.revision();
    reached = last.at();
    news.stream().filter(HistoryJson::isMark).forEach(marks::addLast);
    while (marks.size() > MAX_MARKS) {
      marks.removeFirst();
    }
    List<ObjectNode> newest = HistoryJson.newest(news, MAX_EVENTS);
    newest.addAll(events.subList(0, Math.min(events.size(), MAX_EVENTS - newest.size())));
    events = newest;
  }

  /** Returns the most recent events up to the given time, newest first. */
  CompletionStage<Response> events(Instant upTo) {
    return answer(() -> {
      History history = swarm.knownHistory();
      List<ObjectNode> found =
          HistoryJson.newest(history.during(upTo.minus(RECENT), upTo), MAX_EVENTS);
      if (found.size() < MAX_EVENTS) {
        found = HistoryJson.newest(history.during(Instant.EPOCH, upTo), MAX_EVENTS);
      }
      return Dashboard.data(Json.array().addAll(found));
    });
  }

  /** Returns the most recent history entries of a service, task or node, oldest first. */
  CompletionStage<Response> of(Id id) {
    return answer(() -> {
      List<HistoryEntry> all = swarm.knownHistory().of(id);
      List<HistoryEntry> last =
          all.subList(Math.max(0, all.size() - MAX_ENTRIES_PER_OBJECT), all.size());
      return Dashboard.data(Json.list(last, HistoryJson::entry));
    });
  }

  /**
   * Streams the state of the swarm at a past time, or responds with 404 if the history does not
   * reach back that far.
   */
  CompletionStage<Response> state(Instant at) {
    return answer(() -> {
      Iterator<String> pieces;
      try {
        pieces = new Snapshot(swarm.knownHistory().at(at));
      } catch (NotFoundException beforeAll) {
        return Dashboard.page(404, String.valueOf(beforeAll.getMessage()));
      }
      return new Response.Streamed(
          200,
          Map.of("Content-Type", "application/json", "Cache-Control", "no-store"),
          sink -> send(pieces, sink));
    });
  }

  private static void send(Iterator<String> pieces, Sink sink) {
    while (pieces.hasNext()) {
      if (!sink.write(Dashboard.bytes(pieces.next()))) {
        sink.whenReady(() -> send(pieces, sink));
        return;
      }
    }
    sink.end();
  }

  @Override
  public void close() {
    loop.close();
  }
}

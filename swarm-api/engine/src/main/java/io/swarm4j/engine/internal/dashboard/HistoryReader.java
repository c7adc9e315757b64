package io.swarm4j.engine.internal.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.History;
import io.swarm4j.HistoryEntry;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.internal.explain.Judgements;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.Id;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
   *
   * @param upTo the time of the newest event to return, or null for the present
   */
  CompletionStage<Response> overview(@Nullable Instant upTo) {
    return answer(() -> {
      History history = swarm.knownHistory();
      catchUp(history);
      ObjectNode json = Json.object().put("omitsTenants", !swarm.knownView().scopes().isEmpty());
      Instant first = history.firstTime();
      if (first.isBefore(swarm.time().now())) {
        json.put("first", Json.time(first));
        marks.removeIf(mark -> mark.at().isBefore(first));
      }
      List<ObjectNode> shown = upTo == null ? events : events(history, upTo);
      json.put("full", shown.size() == MAX_EVENTS)
          .set("marks", Json.list(marks, HistoryJson::entry));
      return Dashboard.data(json.set("events", Json.array().addAll(shown)));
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
    HistoryEntry last = news.getLast();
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
  private static List<ObjectNode> events(History history, Instant upTo) {
    List<ObjectNode> found =
        HistoryJson.newest(history.during(upTo.minus(RECENT), upTo), MAX_EVENTS);
    return found.size() < MAX_EVENTS
        ? HistoryJson.newest(history.during(Instant.EPOCH, upTo), MAX_EVENTS)
        : found;
  }

  /**
   * Returns the most recent history entries of a service, task or node, oldest first, and the
   * number of earlier entries. If the object did not exist at the given time, the result also has
   * the nearest time at which it did.
   *
   * @param upTo the time of the newest entry to return, or null for the present
   */
  CompletionStage<Response> of(Id id, @Nullable Instant upTo) {
    return answer(() -> {
      List<HistoryEntry> ever = swarm.knownHistory().of(id);
      List<HistoryEntry> all =
          ever.stream().filter(entry -> upTo == null || !entry.at().isAfter(upTo)).toList();
      int earlier = Math.max(0, all.size() - MAX_ENTRIES_PER_OBJECT);
      ObjectNode json = Json.object().put("earlier", earlier);
      if (!ever.isEmpty()) {
        json.put("name", ever.getFirst().name());
        if (all.isEmpty() && ever.getFirst().kind() == HistoryEntry.Kind.CREATED) {
          json.put("nearest", Json.time(ever.getFirst().at()));
        }
      }
      all.stream()
          .filter(entry -> entry.kind() == HistoryEntry.Kind.REMOVED)
          .findFirst()
          .ifPresent(removal -> json.put("nearest", Json.time(removal.at().minusMillis(1))));
      return Dashboard.data(
          json.set("steps", Json.list(all.subList(earlier, all.size()), HistoryJson::entry)));
    });
  }

  /**
   * Responds with the judgements of the state at a time. If the history begins later, the time is
   * the start of the history. The response is 404 if the history is empty.
   */
  CompletionStage<Response> at(Instant time, Function<Judgements, Response> response) {
    return answer(() -> {
      Instant first = swarm.knownHistory().firstTime();
      if (first.equals(Instant.MAX)) {
        return Dashboard.page(404, "there is no history yet");
      }
      try {
        return response.apply(
            SwarmInternals.judgementsAt(swarm, time.isBefore(first) ? first : time));
      } catch (NotFoundException shortened) {
        return Dashboard.page(404, String.valueOf(shortened.getMessage()));
      }
    });
  }

  @Override
  public void close() {
    loop.close();
  }
}

package io.swarm4j.examples.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The part of the {@link CallLedger} that follows enqueued requests. The members' lines arrive in
 * any order, so it judges them by their timestamps. The ledger's lock guards this class.
 */
final class EnqueuedRequests {
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

  private final Map<String, Request> requests = new TreeMap<>();

  /** The periods whose changes a restore has discarded. */
  private final Map<Instant, Instant> discarded = new TreeMap<>();

  private static final class Request {
    final NavigableMap<Instant, Long> tokens = new TreeMap<>();
    Instant due = Instant.EPOCH;
    Instant confirmed = Instant.MAX;
    Instant cancelled = Instant.MAX;
    boolean mayBeCancelled;
    boolean completed;
  }

  void handle(String[] words) {
    switch (words[0] + "/" + words.length) {
      case "enqueued/4" -> {
        request(words).due = Instant.parse(words[2]);
        request(words).confirmed = Instant.parse(words[3]);
      }
      case "cancelling/2" -> request(words).mayBeCancelled = true;
      case "cancelled/4" -> {
        if (Boolean.parseBoolean(words[2])) {
          request(words).cancelled = Instant.parse(words[3]);
        } else {
          request(words).mayBeCancelled = false;
        }
      }
      case "holds/4" ->
          request(words).tokens.put(Instant.parse(words[3]), Long.parseLong(words[2]));
      case "mailed/2" -> request(words).completed = true;
      default -> {}
    }
  }

  private Request request(String[] words) {
    return requests.computeIfAbsent(words[1], first -> new Request());
  }

  void restored(Instant backup, Instant now) {
    discarded.put(backup, now);
  }

  private boolean mayBeDiscarded(String id, Instant confirmed) {
    return discarded.entrySet().stream()
        .anyMatch(lost ->
            confirmed.isAfter(lost.getKey()) && CallLedger.began(id).isBefore(lost.getValue()));
  }

  /**
   * Returns the requests confirmed before the given time that have not completed or been cancelled.
   */
  List<String> open(Instant before) {
    List<String> open = new ArrayList<>();
    requests.forEach((id, request) -> {
      if (request.confirmed.isBefore(before)
          && !request.completed
          && !request.mayBeCancelled
          && !mayBeDiscarded(id, request.confirmed)) {
        open.add(id);
      }
    });
    return open;
  }

  List<String> violations() {
    List<String> found = new ArrayList<>();
    requests.forEach((id, request) -> {
      List<Long> tokens = List.copyOf(request.tokens.values());
      if (!tokens.equals(tokens.stream().sorted().toList())) {
        found.add("request " + id + " had two holders, with the tokens " + request.tokens);
      }
      if (request.tokens.lowerKey(request.due.minus(CLOCK_TOLERANCE)) != null) {
        found.add("request " + id + " started before " + request.due);
      }
      if (request.tokens.higherKey(request.cancelled) != null
          && !mayBeDiscarded(id, request.cancelled)) {
        found.add("request " + id + " ran after its cancellation");
      }
    });
    return found;
  }

  String report() {
    return requests.size()
        + " requests were enqueued, of which "
        + requests.values().stream().filter(each -> each.completed).count()
        + " completed";
  }
}

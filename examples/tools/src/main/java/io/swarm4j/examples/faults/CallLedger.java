package io.swarm4j.examples.faults;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the output of the {@link MemberClients} of all cluster members for violated guarantees,
 * such as a job call that ran twice.
 *
 * <p>The clients identify each request by an id that consists of the member's name, {@code @}, and
 * the time at which the request began. These times are comparable because all members run on one
 * machine. This class is thread-safe.
 */
final class CallLedger {
  private final Map<String, String> keyOfRequest = new HashMap<>();
  private final Map<String, String> requestOfKey = new HashMap<>();
  private final Map<String, Instant> confirmedAt = new HashMap<>();
  private final Map<String, Instant> interruptedAt = new HashMap<>();
  private final Map<String, Instant> watchingSince = new HashMap<>();
  private final Map<String, String> lastSeenBy = new HashMap<>();

  /**
   * Maps each value of the shared {@code cursor} record to the value that it overwrote. The
   * overwritten value is taken from the first member that observed the new value.
   */
  private final Map<String, String> predecessors = new HashMap<>();

  private final Set<String> seen = new HashSet<>();
  private final List<String> found = new ArrayList<>();
  private final EnqueuedRequests enqueued = new EnqueuedRequests();
  private boolean restored;
  private int unknown;

  /**
   * Parses one line of a member's output, and records or checks the event that the line reports.
   */
  synchronized void handle(String member, String line) {
    String[] words = line.split(" ", -1);
    switch (words[0] + "/" + words.length) {
      case "paid/3" -> paid(words[1], words[2]);
      case "answered/3" ->
          require(words[1].equals(words[2]), "call " + words[1] + " got the result of " + words[2]);
      case "half/2" -> found.add("revision " + words[1] + " has a charge without its line");
      case "confirmed/3" -> confirmedAt.put(words[1], Instant.parse(words[2]));
      case "interrupted/3" -> interruptedAt.put(words[1], Instant.parse(words[2]));
      case "watching/2" -> {
        watchingSince.put(member, Instant.parse(words[1]));
        lastSeenBy.remove(member);
      }
      case "seen/2" -> seen(member, words[1]);
      case "failed/2" -> unknown += words[1].equals("OutcomeUnknownException") ? 1 : 0;
      default -> enqueued.handle(words);
    }
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      found.add(otherwise);
    }
  }

  private void paid(String request, String key) {
    String firstKey = keyOfRequest.computeIfAbsent(request, any -> key);
    String firstRequest = requestOfKey.computeIfAbsent(key, any -> request);
    require(
        firstKey.equals(key), "request " + request + " had the runs " + firstKey + " and " + key);
    require(
        firstRequest.equals(request),
        "the requests " + firstRequest + " and " + request + " had the key " + key);
  }

  private void seen(String member, String value) {
    String before = lastSeenBy.put(member, value);
    if (seen.add(value) && before != null) {
      predecessors.put(value, before);
    }
    Instant since = watchingSince.get(member);
    Instant written = confirmedAt.get(value);
    if (before == null && since != null && written != null && !restored) {
      require(
          confirmedAt.entrySet().stream()
              .noneMatch(later ->
                  began(later.getKey()).isAfter(written) && later.getValue().isBefore(since)),
          "the new watch of " + member + " began with " + value + ", which had been overwritten");
    }
  }

  static Instant began(String id) {
    return Instant.parse(id.substring(id.indexOf('@') + 1));
  }

  /**
   * Records that a backup was restored. A restore discards confirmed writes, so a new watch that
   * first reports an overwritten value no longer counts as a violation.
   */
  synchronized void restored(Instant backup, Instant now) {
    restored = true;
    enqueued.restored(backup, now);
  }

  /**
   * Returns the requests that were enqueued before the given time and have no known outcome.
   *
   * @param failed the requests that the swarm lists as failed, separated by spaces
   */
  synchronized List<String> unfinishedRequests(Instant before, String failed) {
    List<String> open = enqueued.open(before);
    open.removeAll(List.of(failed.split(" ")));
    return open;
  }

  /**
   * Returns whether the latest value that a member's record watch has reported comes from a write
   * that began after {@code time}.
   */
  synchronized boolean hasSeenSince(String member, Instant time) {
    String last = lastSeenBy.get(member);
    return last != null && began(last).isAfter(time);
  }

  /** Checks whether a write that began after the given time has been confirmed. */
  synchronized boolean hasConfirmedSince(Instant time) {
    return confirmedAt.keySet().stream().anyMatch(id -> began(id).isAfter(time));
  }

  /** Returns a description of each violated guarantee that has been found so far. */
  synchronized List<String> violations() {
    List<String> all = new ArrayList<>(found);
    all.addAll(enqueued.violations());
    interruptedAt.forEach((value, ended) -> {
      String overwritten = predecessors.get(value);
      if (overwritten != null && began(overwritten).isAfter(ended)) {
        all.add(
            "write "
                + value
                + " was interrupted at "
                + ended
                + ", and then overwrote "
                + overwritten);
      }
    });
    return all;
  }

  synchronized String report() {
    return keyOfRequest.size()
        + " requests ran; "
        + unknown
        + " had an unknown outcome; "
        + confirmedAt.size()
        + " writes were confirmed and "
        + interruptedAt.size()
        + " interrupted; "
        + enqueued.report();
  }
}

package io.swarm4j.examples.faults;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the lines that the {@link MemberClients} of all members print. An id is a member's name,
 * {@code @}, and the time at which the request began. All members share the machine's clock.
 * Thread-safe.
 */
final class CallLedger {
  private final Map<String, String> keyOfRequest = new HashMap<>();
  private final Map<String, String> requestOfKey = new HashMap<>();
  private final Map<String, Instant> confirmedAt = new HashMap<>();
  private final Map<String, Instant> interruptedAt = new HashMap<>();
  private final Map<String, Instant> watchingSince = new HashMap<>();
  private final Map<String, String> lastSeenBy = new HashMap<>();

  /** For each value of the cursor, the value that its first observer had seen before it. */
  private final Map<String, String> predecessors = new HashMap<>();

  private final Set<String> seen = new HashSet<>();
  private final List<String> found = new ArrayList<>();
  private boolean restored;
  private int unknown;

  /** Takes a line of a member's output. */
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
      default -> {}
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
              .noneMatch(
                  later ->
                      began(later.getKey()).isAfter(written) && later.getValue().isBefore(since)),
          "the new watch of " + member + " began with " + value + ", which had been overwritten");
    }
  }

  private static Instant began(String id) {
    return Instant.parse(id.substring(id.indexOf('@') + 1));
  }

  /** Notes that a restore has given up confirmed writes, so a watch may begin with an old value. */
  synchronized void restored() {
    restored = true;
  }

  /** Returns whether the watch of a member has reported a write that began after {@code time}. */
  synchronized boolean hasSeenSince(String member, Instant time) {
    String last = lastSeenBy.get(member);
    return last != null && began(last).isAfter(time);
  }

  /** Returns what must never happen and has. */
  synchronized List<String> violations() {
    List<String> all = new ArrayList<>(found);
    interruptedAt.forEach(
        (value, ended) -> {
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
        + " interrupted";
  }
}

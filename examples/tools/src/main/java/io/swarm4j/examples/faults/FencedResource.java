package io.swarm4j.examples.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A resource that checks fencing tokens: it records who has written to each part, with which token
 * and when, and which scheduled runs were made. All members share the machine's clock. Thread-safe.
 */
final class FencedResource {
  private final Map<String, NavigableMap<Long, Holder>> parts = new TreeMap<>();
  private final NavigableMap<Instant, List<Attempt>> runs = new TreeMap<>();
  private final List<Pause> pauses = new ArrayList<>();
  private final List<String> sharedTokens = new ArrayList<>();

  private final Map<Instant, Instant> lostChanges = new TreeMap<>();
  private final Duration period;

  /** Expects a scheduled run in each {@code period}. */
  FencedResource(Duration period) {
    this.period = period;
  }

  /** The writes with one token. */
  record Holder(String member, long token, Instant first, Instant last) {}

  private record Attempt(int run, long token) {}

  private record Pause(String member, Instant from, Instant to) {}

  /** Takes a line of a {@link MemberProgram}. */
  synchronized void handle(String member, String line) {
    String[] words = line.split(" ");
    if (words.length == 4 && words[0].equals("write")) {
      write(member, words[1], Long.parseLong(words[2]), Instant.parse(words[3]));
    } else if (words.length == 3 && words[0].equals("pause")) {
      paused(member, Instant.parse(words[1]), Instant.parse(words[2]));
    } else if (words.length == 4 && words[0].equals("run")) {
      runs.computeIfAbsent(Instant.parse(words[3]), due -> new ArrayList<>())
          .add(new Attempt(Integer.parseInt(words[1]), Long.parseLong(words[2])));
    }
  }

  private void write(String member, String part, long token, Instant at) {
    NavigableMap<Long, Holder> holders = parts.computeIfAbsent(part, name -> new TreeMap<>());
    Holder known = holders.getOrDefault(token, new Holder(member, token, at, at));
    if (known.member().equals(member)) {
      holders.put(token, new Holder(member, token, known.first(), at));
    } else {
      sharedTokens.add(
          known.member() + " and " + member + " both had token " + token + " of " + part);
    }
  }

  /** A member stood still, so its tasks could not notice that their lease had expired. */
  synchronized void paused(String member, Instant from, Instant to) {
    pauses.add(new Pause(member, from, to));
  }

  /** A restore has given up the changes between two times, so the runs of that time may repeat. */
  synchronized void restored(Instant backup, Instant now) {
    lostChanges.put(backup, now);
  }

  private boolean mayRepeat(Instant due) {
    return lostChanges.entrySet().stream()
        .anyMatch(lost -> !due.isBefore(lost.getKey()) && due.isBefore(lost.getValue()));
  }

  /** The holder of the highest token of each part. */
  synchronized Map<String, Holder> holders() {
    Map<String, Holder> newest = new TreeMap<>();
    parts.forEach((part, holders) -> newest.put(part, holders.lastEntry().getValue()));
    return newest;
  }

  /** Whether the singleton and every shard have a holder that fits. */
  boolean allHeld(Predicate<Holder> fits) {
    return holders().values().stream().filter(fits).count() == MemberProgram.SHARDS + 1;
  }

  /** When the first successor of a holder on another member began; empty unless there is one. */
  synchronized Optional<Instant> takenOver(String part, Holder from) {
    return holdersOf(part).tailMap(from.token(), false).values().stream()
        .filter(next -> !next.member().equals(from.member()))
        .map(Holder::first)
        .findFirst();
  }

  /** Whether a part has had a holder with a higher token, on any member. */
  synchronized boolean hasSuccessor(String part, Holder from) {
    return holdersOf(part).higherKey(from.token()) != null;
  }

  /** The time between the last write of a holder and the first of the next. */
  synchronized Duration gapAfter(String part, Holder from) {
    NavigableMap<Long, Holder> holders = holdersOf(part);
    return Duration.between(
        holders.floorEntry(from.token()).getValue().last(),
        holders.higherEntry(from.token()).getValue().first());
  }

  private NavigableMap<Long, Holder> holdersOf(String part) {
    return Objects.requireNonNull(parts.get(part), part);
  }

  /** Whether the run that was due at that time, or a later one, was made. */
  synchronized boolean hasRunSince(Instant due) {
    return runs.ceilingKey(due) != null;
  }

  /** What must never happen; empty if nothing has. */
  synchronized List<String> violations() {
    List<String> found = new ArrayList<>(sharedTokens);
    overlaps(false, found);
    Instant expected = runs.isEmpty() ? Instant.MIN : runs.firstKey();
    for (Map.Entry<Instant, List<Attempt>> run : runs.entrySet()) {
      Instant due = run.getKey();
      List<Attempt> attempts = run.getValue();
      if (!due.equals(expected)) {
        found.add("the runs from " + expected + " until before " + due + " were lost");
      }
      if ((attempts.stream().map(Attempt::run).distinct().count() > 1 && !mayRepeat(due))
          || attempts.stream().distinct().count() < attempts.size()) {
        found.add("the run of " + due + " was doubled: " + attempts);
      }
      expected = due.plus(period);
    }
    return found;
  }

  /** Collects the holders that wrote after a successor, either after a pause or without one. */
  private void overlaps(boolean afterPause, List<String> found) {
    parts.forEach(
        (part, holders) -> {
          Holder next = null; // of those with a higher token, the one that began first
          for (Holder holder : holders.descendingMap().values()) {
            if (next != null
                && holder.last().isAfter(next.first())
                && wasPaused(holder, next) == afterPause) {
              found.add("two holders of " + part + " were at work: " + holder + " and " + next);
            }
            next = next == null || holder.first().isBefore(next.first()) ? holder : next;
          }
        });
  }

  /**
   * Whether a holder was paused shortly before its successor began, and ended soon after it woke.
   */
  private boolean wasPaused(Holder holder, Holder next) {
    return pauses.stream()
        .anyMatch(
            pause ->
                pause.member().equals(holder.member())
                    && pause.from().isBefore(next.first())
                    && holder.last().isBefore(pause.to().plusSeconds(1)));
  }

  synchronized String report() {
    List<String> refused = new ArrayList<>();
    overlaps(true, refused);
    return parts.values().stream().mapToInt(Map::size).sum()
        + " holders of "
        + parts.size()
        + " parts; "
        + refused.size()
        + " woke from a pause and were refused by their token; "
        + runs.size()
        + " scheduled runs, "
        + runs.values().stream().filter(attempts -> attempts.size() > 1).count()
        + " repeated with a higher token because their end was not stored";
  }
}

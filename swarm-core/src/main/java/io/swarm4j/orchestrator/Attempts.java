package io.swarm4j.orchestrator;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Counts restarts with their times, in bounded space. Beyond its capacity it merges the two entries
 * that are closest in time under the older time. The total stays exact, and the count within a
 * window can only come out too low, so a task never gets fewer attempts than its policy allows.
 */
final class Attempts {
  private record Entry(Instant at, long count) {}

  private final int capacity;
  private final List<Entry> entries = new ArrayList<>(0);

  Attempts(int capacity) {
    this.capacity = capacity;
  }

  /** Adds restarts at a time. */
  void add(Instant at, long count) {
    int index = entries.size();
    while (index > 0 && entries.get(index - 1).at().isAfter(at)) {
      index--;
    }
    entries.add(index, new Entry(at, count));
    if (entries.size() > capacity) {
      int closest =
          IntStream.range(1, entries.size())
              .boxed()
              .min(
                  Comparator.comparing(
                      i -> Duration.between(entries.get(i - 1).at(), entries.get(i).at())))
              .orElseThrow();
      Entry later = entries.remove(closest);
      Entry earlier = entries.get(closest - 1);
      entries.set(closest - 1, new Entry(earlier.at(), earlier.count() + later.count()));
    }
  }

  /** Drops the oldest entries for as long as at least {@code needed} restarts remain. */
  void keepNewest(int needed) {
    long total = total();
    while (!entries.isEmpty() && total - entries.get(0).count() >= needed) {
      total -= entries.remove(0).count();
    }
  }

  long total() {
    return entries.stream().mapToLong(Entry::count).sum();
  }

  /** Returns the number of restarts after {@code from}, up to and including {@code to}. */
  long between(Instant from, Instant to) {
    return entries.stream()
        .filter(entry -> entry.at().isAfter(from) && !entry.at().isAfter(to))
        .mapToLong(Entry::count)
        .sum();
  }

  /** Returns the entries as {@code <epoch milliseconds>*<count>}, separated by blanks. */
  String text() {
    return entries.stream()
        .map(entry -> entry.at().toEpochMilli() + "*" + entry.count())
        .collect(Collectors.joining(" "));
  }

  /** Adds the entries of a {@link #text}. */
  void addAll(String text) {
    for (String entry : text.isEmpty() ? new String[0] : text.split(" ", -1)) {
      String[] parts = entry.split("\\*", 2);
      add(Instant.ofEpochMilli(Long.parseLong(parts[0])), Long.parseLong(parts[1]));
    }
  }
}

package io.swarm4j.orchestrator.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Records the times of a slot's restarts in a bounded amount of memory.
 *
 * <p>Each entry is a time and a number of restarts. When the capacity is exceeded, the two entries
 * that are closest in time are merged, and the merged entry keeps the older time. The total
 * therefore stays exact, and the count for a recent time window can only be too low. A task thus
 * never gets fewer attempts than its restart policy allows.
 */
final class Attempts {
  private record Entry(Instant at, long count) {}

  private final int capacity;
  private final List<Entry> entries = new ArrayList<>(0);

  Attempts(int capacity) {
    this.capacity = capacity;
  }

  /** Records {@code count} restarts at the given time. */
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

  /**
   * Drops as many of the oldest entries as possible while keeping at least {@code needed} restarts.
   */
  void keepNewest(int needed) {
    long total = total();
    while (!entries.isEmpty() && total - entries.getFirst().count() >= needed) {
      total -= entries.removeFirst().count();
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

  /**
   * Serializes the recorded restarts as a space-separated list of entries of the form {@code <epoch
   * milliseconds>*<count>}.
   */
  String text() {
    return entries.stream()
        .map(entry -> entry.at().toEpochMilli() + "*" + entry.count())
        .collect(Collectors.joining(" "));
  }

  /** Adds the restarts from a string that {@link #text} has produced. */
  void addAll(String text) {
    for (String entry : text.isEmpty() ? new String[0] : text.split(" ", -1)) {
      String[] parts = entry.split("\\*", 2);
      add(Instant.ofEpochMilli(Long.parseLong(parts[0])), Long.parseLong(parts[1]));
    }
  }
}

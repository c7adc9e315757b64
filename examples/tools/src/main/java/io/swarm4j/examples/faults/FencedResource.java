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
 * Plays the role of an external resource that checks fencing tokens. For each part of the work,
 * that is, the singleton or a shard, it records which member wrote, with which token and when. It
 * also records the scheduled runs. The times are comparable because all members run on the same
 * machine. This class is thread-safe.
 */
final class FencedResource {
  /** The number of runs that a schedule makes up, according to {@code docs/workers.md}. */
  private static final int MAX_BACKLOG = 100;

  private final Map<String, NavigableMap<Long, Holder>> parts = new TreeMap<>();
  private final NavigableMap<Instant, List<Attempt>> runs = new TreeMap<>();
  private final NavigableMap<Instant, Duration> delays = new TreeMap<>();
  private final List<Pause> pauses = new ArrayList<>();
  private final List<String> sharedTokens = new ArrayList<>();

  private final Map<Instant, Instant> lostChanges = new TreeMap<>();
  private final Duration period;

  /** Creates a resource that expects one scheduled run per {@code period}. */
  FencedResource(Duration period) {
    this.period = period;
  }

  /**
   * The period in which one cluster member held a lease under one fencing token. The lease is for
   * the test program's singleton task or for one of its shards.
   *
   * @param first the time of the member's first write with this token
   * @param last the time of the member's last write with this token
   */
  record Holder(String member, long token, Instant first, Instant last) {}

  private record Attempt(int run, long token) {}

  private record Pause(String member, Instant from, Instant to) {}

  /**
   * Parses one line of a {@link MemberProgram}'s output, and records the event that the line
   * reports. The event is a write to this resource, a pause of the process, or a run of the
   * scheduled job. Other lines are ignored.
   */
  synchronized void handle(String member, String line) {
    String[] words = line.split(" ");
    if (words.length == 4 && words[0].equals("write")) {
      write(member, words[1], Long.parseLong(words[2]), Instant.parse(words[3]));
    } else if (words.length == 3 && words[0].equals("pause")) {
      paused(member, Instant.parse(words[1]), Instant.parse(words[2]));
    } else if (words.length == 5 && words[0].equals("run")) {
      Instant due = Instant.parse(words[3]);
      runs.computeIfAbsent(due, first -> new ArrayList<>())
          .add(new Attempt(Integer.parseInt(words[1]), Long.parseLong(words[2])));
      delays.putIfAbsent(due, Duration.between(due, Instant.parse(words[4])));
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

  /**
   * Records that a member was paused, so that its tasks could not notice that their leases had
   * expired.
   */
  synchronized void paused(String member, Instant from, Instant to) {
    pauses.add(new Pause(member, from, to));
  }

  /**
   * Records that the cluster was restored from a backup, which discarded all changes between {@code
   * backup} and {@code now}. Scheduled job runs that were due in this period are allowed to run a
   * second time.
   */
  synchronized void restored(Instant backup, Instant now) {
    lostChanges.put(backup, now);
  }

  private boolean mayRepeat(Instant due) {
    return lostChanges.entrySet().stream()
        .anyMatch(lost -> !due.isBefore(lost.getKey()) && due.isBefore(lost.getValue()));
  }

  /**
   * Returns the newest lease holder of the singleton and of each shard, keyed by the name of the
   * singleton or shard. The newest holder is the one with the highest fencing token.
   */
  synchronized Map<String, Holder> holders() {
    Map<String, Holder> newest = new TreeMap<>();
    parts.forEach((part, holders) -> newest.put(part, holders.lastEntry().getValue()));
    return newest;
  }

  /**
   * Returns whether every part of the test application's work has a current lease holder that
   * satisfies the predicate. The parts are one singleton task and a fixed number of shards.
   */
  boolean allHeld(Predicate<Holder> fits) {
    return holders().values().stream().filter(fits).count() == MemberProgram.SHARDS + 1;
  }

  /**
   * Returns the time at which another member took over a singleton or shard from the lease holder
   * {@code from}. The takeover is the first write of a later holder on a different member. The
   * result is empty if there has been no such write.
   *
   * @param part the name of the singleton or shard
   */
  synchronized Optional<Instant> takenOver(String part, Holder from) {
    return holdersOf(part).tailMap(from.token(), false).values().stream()
        .filter(next -> !next.member().equals(from.member()))
        .map(Holder::first)
        .findFirst();
  }

  /**
   * Returns whether any member has written to {@code part} with a higher fencing token than {@code
   * from}. The argument {@code part} names the test application's singleton or one of its shards.
   */
  synchronized boolean hasSuccessor(String part, Holder from) {
    return holdersOf(part).higherKey(from.token()) != null;
  }

  /**
   * Returns the time between the last write of a lease holder and the first write of the next
   * holder of the same singleton or shard.
   */
  synchronized Duration gapAfter(String part, Holder from) {
    NavigableMap<Long, Holder> holders = holdersOf(part);
    return Duration.between(
        holders.floorEntry(from.token()).getValue().last(),
        holders.higherEntry(from.token()).getValue().first());
  }

  private NavigableMap<Long, Holder> holdersOf(String part) {
    return Objects.requireNonNull(parts.get(part), part);
  }

  /** Returns whether the scheduled job has made a run whose due time is {@code due} or later. */
  synchronized boolean hasRunSince(Instant due) {
    return runs.ceilingKey(due) != null;
  }

  /**
   * Returns a description of each violation: a fencing token that several tasks shared, two lease
   * holders that were active at the same time, or a scheduled run that was lost or duplicated.
   */
  synchronized List<String> violations() {
    List<String> found = new ArrayList<>(sharedTokens);
    overlaps(false, found);
    Instant expected = runs.isEmpty() ? Instant.MIN : runs.firstKey();
    for (Map.Entry<Instant, List<Attempt>> run : runs.entrySet()) {
      Instant due = run.getKey();
      List<Attempt> attempts = run.getValue();
      if (!due.equals(expected) && !followsFullBacklog(due)) {
        found.add(
            "the runs from "
                + expected
                + " until before "
                + due
                + " were lost, and the next run was "
                + delays.get(due)
                + " late");
      }
      if ((attempts.stream().map(Attempt::run).distinct().count() > 1 && !mayRepeat(due))
          || attempts.stream().distinct().count() < attempts.size()) {
        found.add("the run that was due at " + due + " was doubled: " + attempts);
      }
      expected = due.plus(period);
    }
    return found;
  }

  /**
   * Checks whether the schedule was allowed to drop the runs before the one that was due at {@code
   * due}. After a long outage, a schedule drops the oldest runs, so this run is a full backlog
   * late. With a full queue, it drops the newest runs, so the run at the head of the queue is that
   * late.
   */
  private boolean followsFullBacklog(Instant due) {
    Duration full = period.multipliedBy(MAX_BACKLOG - 1L);
    return delays.headMap(due, true).descendingMap().values().stream()
        .limit(MAX_BACKLOG + 1L)
        .anyMatch(delay -> delay.compareTo(full) >= 0);
  }

  /**
   * Finds the lease holders that were still writing after a later holder had begun to write. Adds a
   * description of each such overlap to {@code found}.
   *
   * @param afterPause if true, collects only the overlaps that occurred because the earlier
   *     holder's process was paused. If false, collects all other overlaps
   */
  private void overlaps(boolean afterPause, List<String> found) {
    parts.forEach((part, holders) -> {
      // The loop visits the lease holders in descending order of their fencing tokens. This
      // variable is the holder that began writing earliest among those visited so far.
      Holder next = null;
      for (Holder holder : holders.descendingMap().values()) {
        if (next != null
            && holder.last().isAfter(next.first())
            && wasPaused(holder, next) == afterPause) {
          found.add(
              "two holders of "
                  + part
                  + " were active at the same time: "
                  + holder
                  + " and "
                  + next);
        }
        next = next == null || holder.first().isBefore(next.first()) ? holder : next;
      }
    });
  }

  /**
   * Returns whether a process pause explains why {@code holder} was still writing after {@code
   * next} had taken over its lease. The pause must have begun before the first write of {@code
   * next}. In addition, {@code holder} must have stopped writing within a second after the pause
   * ended.
   */
  private boolean wasPaused(Holder holder, Holder next) {
    return pauses.stream()
        .anyMatch(pause ->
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
        + " holders resumed from a pause and wrote with an outdated token; "
        + runs.size()
        + " scheduled runs, "
        + runs.values().stream().filter(attempts -> attempts.size() > 1).count()
        + " of them repeated with a higher token because their completion was not stored; "
        + droppedRuns()
        + " runs were dropped, and the longest delay was "
        + delays.values().stream().max(Duration::compareTo).orElse(Duration.ZERO).toSeconds()
        + " s";
  }

  private long droppedRuns() {
    return runs.isEmpty()
        ? 0
        : Duration.between(runs.firstKey(), runs.lastKey()).dividedBy(period) + 1 - runs.size();
  }
}

package io.swarm4j.raft.internal;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.server.protocol.TermIndex;

/** Records what the managers of one group have applied and confirmed, and finds contradictions. */
final class GroupHistory {
  enum Count {
    ROUNDS,
    CONFIRMED_WRITES,
    ELECTIONS,
    INSTALLED_SNAPSHOTS,
    CRASHES,
    CRASHES_WITH_LOST_WRITES,
    KEY_ROTATIONS,
    VOTER_CHANGES
  }

  private final Map<Count, Long> counts = new EnumMap<>(Count.class);
  private final Map<Long, String> writes = new HashMap<>();
  private final Map<Long, Long> termsByIndex = new HashMap<>();
  private final Map<Long, String> leaders = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private long confirmed;

  synchronized void applied(String manager, long revision, String write) {
    requireSame(writes, revision, write, manager + " has another write at revision");
  }

  synchronized void confirmed(String manager, long revision, String write) {
    applied(manager, revision, write);
    confirmed = Math.max(confirmed, revision);
    count(Count.CONFIRMED_WRITES);
  }

  /** Records a position that a manager's files show as committed. */
  synchronized void stored(String manager, TermIndex entry) {
    requireSame(
        termsByIndex,
        entry.getIndex(),
        entry.getTerm(),
        manager + " stores another term at the committed index");
  }

  synchronized void elected(String manager, long term) {
    requireSame(leaders, term, manager, "there is another leader in term");
    count(Count.ELECTIONS);
  }

  private <T> void requireSame(Map<Long, T> known, long key, T value, String problem) {
    T first = known.putIfAbsent(key, value);
    if (first != null && !first.equals(value)) {
      violated(problem + " " + key + ": " + value + " instead of " + first);
    }
  }

  synchronized long confirmedRevision() {
    return confirmed;
  }

  synchronized void violated(String problem) {
    violations.add(problem);
  }

  synchronized void verify() {
    if (!violations.isEmpty()) {
      throw new AssertionError(String.join("\n", violations));
    }
  }

  synchronized void count(Count count) {
    counts.merge(count, 1L, Long::sum);
  }

  synchronized Map<Count, Long> counts() {
    return Map.copyOf(counts);
  }
}

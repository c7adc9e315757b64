package io.swarm4j.sim;

import io.swarm4j.store.View;
import io.swarm4j.store.internal.LogEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The committed part of the simulated replicated log. It holds the entries since the last snapshot
 * in order, and delivers them to the replicas.
 */
final class CommittedItems {
  /**
   * The number of log positions between two snapshots. Taking a snapshot discards the older part of
   * the log. A replica that still needs the discarded part receives a snapshot instead.
   */
  private static final int SNAPSHOT_INTERVAL = 1_024;

  private final List<Item> items = new ArrayList<>();
  private long first; // This is the log index of the first retained item.
  private Snapshot snapshot = Snapshot.NONE;
  private Snapshot nextSnapshot = Snapshot.NONE;
  private long nextFirst;
  private boolean forgetsAll;

  /**
   * An item of the log. It is either an entry or, if {@code entry} is null, the start of a term.
   */
  private record Item(long term, @Nullable LogEntry entry) {}

  private record Snapshot(View state, long term) {
    static final Snapshot NONE = new Snapshot(View.EMPTY, 0);
  }

  void add(long term, LogEntry entry) {
    items.add(new Item(term, entry));
  }

  void beginTerm(long term) {
    items.add(new Item(term, null));
  }

  /**
   * Discards all log entries, and makes the given state the snapshot from which replicas continue.
   */
  void restore(View state, long term) {
    first = end();
    nextFirst = first;
    items.clear();
    snapshot = new Snapshot(state, term);
    nextSnapshot = snapshot;
  }

  /** Returns the log index that the next item will get. */
  long end() {
    return first + items.size();
  }

  /**
   * Delivers the committed log entries and term changes that a manager has not applied yet, up to
   * but excluding index {@code upTo}. Must be called on that manager's loop.
   */
  void deliver(SimulatedLog log, long upTo) {
    Voter voter = log.voter;
    if (voter.log != log || !log.isOpen()) {
      return;
    }
    if (voter.applied < first) {
      log.replica().restore(snapshot.state());
      begin(log, snapshot.term());
      voter.applied = first;
    }
    while (voter.applied < upTo) {
      Item item = items.get((int) (voter.applied++ - first));
      if (item.entry() == null) {
        begin(log, item.term());
      } else {
        log.replica().committed(item.entry());
      }
    }
  }

  /**
   * Makes {@link #compact} take a snapshot and discard all log items at its next opportunity,
   * regardless of the snapshot interval.
   */
  void forgetAllSoon() {
    forgetsAll = true;
  }

  private static void begin(SimulatedLog log, long term) {
    log.voter.term = term;
    log.replica().termBegan(term);
  }

  /**
   * Takes a snapshot of the leader's replica if it has applied all items and the snapshot interval
   * has passed. The items before the previous snapshot are then discarded.
   */
  void compact(SimulatedLog log) {
    if (forgetsAll && log.voter.applied == end()) {
      forgetsAll = false;
      restore(log.replica().state(), log.voter.term);
    }
    if (log.voter.applied == end() && log.voter.applied - nextFirst > SNAPSHOT_INTERVAL) {
      items.subList(0, (int) (nextFirst - first)).clear();
      first = nextFirst;
      snapshot = nextSnapshot;
      nextFirst = log.voter.applied;
      nextSnapshot = new Snapshot(log.replica().state(), log.voter.term);
    }
  }
}

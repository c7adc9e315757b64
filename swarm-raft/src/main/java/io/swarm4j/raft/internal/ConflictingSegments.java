package io.swarm4j.raft.internal;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.jspecify.annotations.Nullable;

/**
 * Finds the segments of a log that contradict its snapshot. Versions up to 0.9.0 kept a former
 * leader's uncommitted entries when they installed a snapshot, and appended new entries behind
 * them.
 *
 * <p>Ratis begins a segment for each term and after each truncation, so a segment never has both
 * kinds of entries.
 */
final class ConflictingSegments {
  private final TermIndex snapshot;
  private final List<LogSegmentPath> segments = new ArrayList<>();
  private @Nullable TermIndex previous;

  /** The position in {@link #segments} of the last segment that is proven to conflict, or -1. */
  private int conflict = -1;

  private boolean tailConflicts;

  ConflictingSegments(TermIndex snapshot) {
    this.snapshot = snapshot;
  }

  /** Examines the next entry of the log. */
  void add(LogSegmentPath segment, LogEntryProto entry) {
    boolean beginsSegment = segments.isEmpty() || !segments.getLast().equals(segment);
    if (beginsSegment) {
      segments.add(segment);
    }
    long index = entry.getIndex();
    if (previous != null && previous.getIndex() == index - 1) {
      if (previous.getIndex() == snapshot.getIndex() && !previous.equals(snapshot)) {
        // No leader that has the snapshot's last entry can have sent such a successor.
        tailConflicts =
            entry.getTerm() == previous.getTerm() || entry.getTerm() < snapshot.getTerm();
      } else if (beginsSegment
          && index <= snapshot.getIndex()
          && entry.getTerm() != previous.getTerm()
          && !entry.hasConfigurationEntry()) {
        // Each term begins with a configuration entry, so an earlier snapshot has joined two logs.
        conflict = segments.size() - 2;
      }
    }
    if (index == snapshot.getIndex() && entry.getTerm() != snapshot.getTerm()) {
      conflict = segments.size() - 1;
    }
    previous = TermIndex.valueOf(entry);
  }

  /**
   * Returns the segments in the order in which to delete them. That order leaves no gap, and keeps
   * the proof of the conflict until the end, so the next start can complete an interrupted
   * deletion.
   */
  List<LogSegmentPath> inOrderOfDeletion() {
    List<LogSegmentPath> order = new ArrayList<>();
    for (int i = segments.size() - 1; tailConflicts && i > conflict; i--) {
      order.add(segments.get(i));
    }
    order.addAll(segments.subList(0, conflict + 1));
    return order;
  }
}

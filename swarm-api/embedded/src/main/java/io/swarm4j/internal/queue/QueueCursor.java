package io.swarm4j.internal.queue;

import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.RequestQueue;
import io.swarm4j.store.internal.queue.RequestQueue.Entry;
import io.swarm4j.store.internal.queue.RequestQueue.Lane;
import io.swarm4j.store.internal.queue.RequestQueue.Position;
import io.swarm4j.store.internal.queue.RequestTable;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first waiting requests of one job that some node can run. It remembers how far the
 * queue consists of other requests, so that each start does not visit those again. The leader
 * replaces a cursor when the job's spec or a node changes.
 */
final class QueueCursor {
  private final Map<Lane, Position> skippedUpTo = new EnumMap<>(Lane.class);
  private final Map<List<String>, Boolean> runnable = new HashMap<>();

  /** Makes the cursor consider a request that has just been written. */
  void written(StoredRecord record) {
    if (!skippedUpTo.isEmpty()) {
      Position position = RequestQueue.positionOf(QueuedRequest.of(record));
      skippedUpTo.computeIfPresent(
          position.lane(), (_, last) -> position.compareTo(last) <= 0 ? null : last);
    }
  }

  /** Returns the first request of a lane that can run, or that is not due yet. */
  @Nullable Entry first(State state, Service job, Lane lane, Instant now) {
    RequestQueue queue = RequestTable.queueOf(state, job);
    Entry entry = queue.next(lane, skippedUpTo.get(lane));
    while (entry != null
        && !(lane == Lane.TIMED && entry.dueSince().isAfter(now))
        && !runnable.computeIfAbsent(entry.names(), names -> canRun(state, job, names))) {
      skippedUpTo.put(lane, entry.position());
      entry = queue.next(lane, entry.position());
    }
    return entry;
  }

  private static boolean canRun(State state, Service job, List<String> names) {
    return QueueReport.whyBlocked(state, job, names).isEmpty()
        && QueueReport.hasMember(state, job, names);
  }
}

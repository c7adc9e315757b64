package io.swarm4j.store.internal.queue;

import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.internal.collections.PersistentMap;
import io.swarm4j.store.internal.collections.SortedTree;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable index of the {@linkplain QueuedRequest requests} of one job, in the order in which
 * they start. It is part of the state, so neither a new leader nor a metric has to scan the
 * requests.
 */
public final class RequestQueue {
  private static final Comparator<Position> ORDER =
      Comparator.comparing(Position::lane)
          .thenComparingLong(Position::dueMillis)
          .thenComparingLong(Position::revision)
          .thenComparingLong(Position::sequence)
          .thenComparing(Position::id);

  static final RequestQueue EMPTY =
      new RequestQueue(
          new SortedTree<>(Comparator.comparing(Entry::position)),
          PersistentMap.empty(),
          PersistentMap.empty(),
          0,
          0);

  private final SortedTree<Entry> sorted;
  private final PersistentMap<RecordId, Entry> byId;
  private final PersistentMap<List<String>, Signature> signatures;
  private final int running;
  private final int failed;

  /** The sections of a queue. */
  public enum Lane {
    RUNNING,
    /** The waiting requests without a due time, whose start and order depend on no clock. */
    IMMEDIATE,
    TIMED,
    FAILED
  }

  /**
   * The place of a request in its queue.
   *
   * @param dueMillis the due time of a timed request, rounded up, and otherwise 0
   */
  public record Position(Lane lane, long dueMillis, long revision, long sequence, RecordId id)
      implements Comparable<Position> {
    @Override
    public int compareTo(Position other) {
      return ORDER.compare(this, other);
    }
  }

  /** A stored request with the sorted names of its arguments. */
  public record Entry(Position position, List<String> names, StoredRecord record) {
    public QueuedRequest request() {
      return QueuedRequest.of(record);
    }

    /** Returns the due time of a waiting request, or else the time at which it was enqueued. */
    public Instant dueSince() {
      return position.lane == Lane.TIMED
          ? Instant.ofEpochMilli(position.dueMillis)
          : record.meta().createdAt();
    }
  }

  /** The number of waiting requests whose arguments have the given names. */
  public record Signature(List<String> names, int count) {}

  private RequestQueue(
      SortedTree<Entry> sorted,
      PersistentMap<RecordId, Entry> byId,
      PersistentMap<List<String>, Signature> signatures,
      int running,
      int failed) {
    this.sorted = sorted;
    this.byId = byId;
    this.signatures = signatures;
    this.running = running;
    this.failed = failed;
  }

  public int size() {
    return byId.size();
  }

  public int waiting() {
    return size() - running - failed;
  }

  public int running() {
    return running;
  }

  public int failed() {
    return failed;
  }

  public Iterable<Signature> signatures() {
    return signatures.values();
  }

  public @Nullable Entry get(RecordId id) {
    return byId.get(id);
  }

  /** Returns the first request of a lane, or its first request after the given position. */
  public @Nullable Entry next(Lane lane, @Nullable Position after) {
    Entry found =
        sorted.first(each ->
            each.position.lane.compareTo(lane) >= 0
                && (after == null || each.position.compareTo(after) > 0));
    return found != null && found.position.lane == lane ? found : null;
  }

  RequestQueue with(StoredRecord record) {
    QueuedRequest request = QueuedRequest.of(record);
    List<String> names = List.copyOf(request.arguments().keySet());
    Signature shared = signatures.get(names);
    Entry entry = new Entry(positionOf(request), shared == null ? names : shared.names, record);
    // A log entry has its writes before its deletions, so a renamed request briefly has two
    // records.
    Entry renamed = byId.get(request.id());
    RequestQueue rest = renamed == null ? this : removing(renamed);
    return rest.counting(entry, 1, rest.sorted.with(entry), rest.byId.put(request.id(), entry));
  }

  RequestQueue without(StoredRecord record) {
    Entry entry = byId.get(QueuedRequest.of(record).id());
    return entry != null && entry.record.id().equals(record.id()) ? removing(entry) : this;
  }

  private RequestQueue removing(Entry entry) {
    return counting(entry, -1, sorted.without(entry), byId.remove(entry.position.id));
  }

  private RequestQueue counting(
      Entry entry, int change, SortedTree<Entry> order, PersistentMap<RecordId, Entry> ids) {
    if (entry.position.lane == Lane.RUNNING) {
      return new RequestQueue(order, ids, signatures, running + change, failed);
    } else if (entry.position.lane == Lane.FAILED) {
      return new RequestQueue(order, ids, signatures, running, failed + change);
    }
    Signature known = signatures.get(entry.names);
    int count = change + (known == null ? 0 : known.count);
    var counted =
        count == 0
            ? signatures.remove(entry.names)
            : signatures.put(entry.names, new Signature(entry.names, count));
    return new RequestQueue(order, ids, counted, running, failed);
  }

  /** Returns the position of a request that has been stored. */
  public static Position positionOf(QueuedRequest request) {
    Instant due = request.progress().due();
    Lane lane = Lane.IMMEDIATE;
    long millis = 0;
    if (request.progress().attempt() != null) {
      lane = Lane.RUNNING;
    } else if (request.hasFailed()) {
      lane = Lane.FAILED;
    } else if (due != null) {
      lane = Lane.TIMED;
      millis = due.plusMillis(1).minusNanos(1).toEpochMilli();
    }
    return new Position(
        lane,
        millis,
        Objects.requireNonNull(request.arrival()).revision(),
        request.sequence(),
        request.id());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RequestQueue that && byId.equals(that.byId);
  }

  @Override
  public int hashCode() {
    return size();
  }
}

package io.swarm4j.store.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.os.internal.HeapShare;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains the recent commits of a state, and delivers them to watchers.
 *
 * <p>All watchers read the same ring buffer, each with its own cursor and on its own executor. A
 * slow watcher therefore delays no other watcher and uses no extra memory. In exchange, a watcher
 * that falls behind the oldest retained commit is closed and notified through {@link
 * Listener#lost}.
 *
 * <p>This class is thread-safe.
 */
public final class CommitRing implements ChangeFeed, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CommitRing.class);

  /**
   * Approximate heap limit for retained commits, in bytes. With a large heap, this holds about
   * 100,000 task changes.
   */
  private static final long KEPT_BYTES = HeapShare.of(12, 4L << 20, 64L << 20);

  /**
   * How long commits are normally retained. Older commits are kept only while all retained commits
   * together take no more than {@link #OLD_BYTES}.
   */
  private static final Duration KEPT_TIME = Duration.ofMinutes(5);

  private static final long OLD_BYTES = 4L << 20;

  /** Estimated heap overhead of retaining one commit, in bytes. */
  private static final int COMMIT_OVERHEAD_BYTES = 1024;

  private final Object lock = new Object();
  private final List<Watch> watches = new ArrayList<>();
  private final long maxRetainedBytes;
  private Commit[] ring = new Commit[1024];

  /** The estimated heap size of each commit in the ring, in bytes. */
  private long[] weights = new long[ring.length];

  /** The revision at which the state was empty. No change precedes it. */
  private long origin;

  private long first = 1; // The oldest retained revision.
  private long last; // The revision of the newest commit in this feed.
  private long retainedBytes; // Estimated heap size of the retained commits, in bytes.
  private boolean closed;

  /** Creates an empty feed. */
  public CommitRing() {
    this(KEPT_BYTES);
  }

  /**
   * Creates a feed that retains only a few commits, for watchers that can reload the state when
   * they fall behind.
   */
  static CommitRing small() {
    return new CommitRing(OLD_BYTES);
  }

  private CommitRing(long maxRetainedBytes) {
    this.maxRetainedBytes = maxRetainedBytes;
  }

  @Override
  public AutoCloseable watch(
      long after, Predicate<Change> filter, Executor executor, Listener listener) {
    Watch watch = new Watch(after, filter, executor, listener);
    synchronized (lock) {
      if (Math.max(after, origin) + 1 < first) {
        throw new ConflictException(
            "changes after revision "
                + after
                + " are no longer kept (the oldest is "
                + first
                + "); take a new view and watch from its revision");
      }
      watches.add(watch);
    }
    watch.wake();
    return watch;
  }

  @Override
  public AutoCloseable follow(long after, Executor executor, Listener listener) {
    Watch watch = new Watch(after, _ -> true, executor, listener);
    synchronized (lock) {
      watches.add(watch);
    }
    watch.wake();
    return watch;
  }

  /**
   * Creates a feed that merges the commits of several replicas of the same state. Each commit is
   * published once, when the first replica applies it, so the feed continues as long as any replica
   * does. Call this method before the stores are opened.
   */
  public static CommitRing ofNewest(List<Store> replicas) {
    CommitRing merged = new CommitRing();
    Object order = new Object();
    for (Store replica : replicas) {
      replica.onCommit(commit -> {
        synchronized (order) {
          merged.publishIfNew(commit);
        }
      });
    }
    return merged;
  }

  private void publishIfNew(Commit commit) {
    long newest;
    synchronized (lock) {
      newest = last;
    }
    if (commit.revision() > newest + 1) {
      // Discards the retained commits, because there is a gap between them and this commit. The gap
      // arises when this manager catches up by loading a snapshot.
      restart(commit.revision() - 1);
    }
    if (commit.revision() > newest) {
      publish(commit);
    }
  }

  void publish(Commit commit) {
    Commit retained = forRetention(commit);
    long weight = weight(commit);
    List<Watch> wake;
    synchronized (lock) {
      keep(retained, weight);
      wake = watches.isEmpty() ? List.of() : List.copyOf(watches);
    }
    wake.forEach(Watch::wake);
  }

  /**
   * Returns a copy of a commit whose states contain neither the change history nor the receipts of
   * requests, so that it keeps no earlier versions of them in memory. The list of changes still
   * includes the changes to receipts.
   */
  private static Commit forRetention(Commit commit) {
    return new Commit(
        commit.revision(),
        commit.at(),
        commit.requests(),
        commit.changes(),
        withoutReceipts(StoredHistory.forgotten(commit.before())),
        withoutReceipts(StoredHistory.forgotten(commit.after())));
  }

  private static View withoutReceipts(View view) {
    TableView state = TableView.inside(view);
    return state.objectTables().records().receipts().isEmpty()
        ? view
        : state.withSameConfinement(TableView.viewOf(state.tables().withoutReceipts()));
  }

  private void keep(Commit commit, long weight) {
    if (commit.revision() - first >= ring.length) {
      grow();
    }
    last = commit.revision();
    ring[(int) (last % ring.length)] = commit;
    weights[(int) (last % ring.length)] = weight;
    retainedBytes += weight;
    Instant old = commit.at().minus(KEPT_TIME);
    while (first < last) {
      int slot = (int) (first % ring.length);
      if (retainedBytes <= (ring[slot].at().isBefore(old) ? OLD_BYTES : maxRetainedBytes)) {
        break;
      }
      retainedBytes -= weights[slot];
      ring[slot] = null;
      first++;
    }
  }

  private static long weight(Commit commit) {
    long bytes = COMMIT_OVERHEAD_BYTES;
    for (Change change : commit.changes()) {
      // For an update, add only the memory of the old object that the new object does not share.
      // The current state retains the new object anyway, so it is added only when a later change
      // replaces it.
      long own =
          change.before() == null
              ? Footprint.of(change.after())
              : Footprint.beyond(change.before(), change.after());
      bytes += Math.max(Footprint.TASK_BYTES, own);
    }
    return bytes;
  }

  private void grow() {
    Commit[] larger = new Commit[ring.length * 2];
    long[] largerWeights = new long[larger.length];
    for (long revision = first; revision <= last; revision++) {
      int from = (int) (revision % ring.length);
      int to = (int) (revision % larger.length);
      larger[to] = ring[from];
      largerWeights[to] = weights[from];
    }
    ring = larger;
    weights = largerWeights;
  }

  /**
   * Discards the buffer of recent commits that this feed keeps for its watchers. The feed continues
   * with the commit of {@code revision + 1}, which must be published next.
   */
  void restart(long revision) {
    List<Watch> wake;
    synchronized (lock) {
      Arrays.fill(ring, null);
      first = revision + 1;
      last = revision;
      retainedBytes = 0;
      wake = List.copyOf(watches);
    }
    wake.forEach(Watch::wake);
  }

  /**
   * Begins the feed of an empty state, so that a watcher from any earlier revision misses nothing.
   */
  void beginAt(long revision) {
    synchronized (lock) {
      origin = revision;
    }
    restart(revision);
  }

  /**
   * Discards all retained commits, and calls {@link Listener#lost} for every watcher, even one that
   * has seen all commits. Use this method when future commits do not continue the state that the
   * watchers have seen.
   */
  void restartForAll(long revision) {
    synchronized (lock) {
      watches.forEach(watch -> watch.stale = true);
    }
    restart(revision);
  }

  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
      watches.clear();
    }
  }

  private final class Watch implements AutoCloseable {
    private final Predicate<Change> filter;
    private final Executor executor;
    private final Listener listener;
    private long seen;
    private boolean scheduled;
    private boolean stale;
    private volatile boolean ended;

    Watch(long after, Predicate<Change> filter, Executor executor, Listener listener) {
      this.seen = after;
      this.filter = filter;
      this.executor = executor;
      this.listener = listener;
    }

    void wake() {
      synchronized (lock) {
        if (scheduled || ended || closed || isUpToDate()) {
          return;
        }
        scheduled = true;
      }
      try {
        executor.execute(this::drain);
      } catch (RuntimeException refused) {
        LOG.warn("a watch was closed because its executor rejected a task", refused);
        close();
      }
    }

    private boolean isUpToDate() {
      return seen >= last && !stale;
    }

    private void drain() {
      while (!ended) {
        Commit next;
        synchronized (lock) {
          if (closed || isUpToDate()) {
            scheduled = false;
            return;
          }
          seen = Math.max(seen, origin);
          next = stale || seen + 1 < first ? null : ring[(int) ((seen + 1) % ring.length)];
        }
        if (next == null) {
          close();
          call(() -> listener.lost(seen));
          return;
        }
        seen = next.revision();
        call(() -> deliver(next));
      }
    }

    private void deliver(Commit commit) {
      List<Change> wanted = new ArrayList<>();
      for (Change change : commit.changes()) {
        if (filter.test(change)) {
          wanted.add(change);
        }
      }
      if (!wanted.isEmpty() && !ended) {
        listener.changed(commit, wanted);
      }
    }

    private void call(Runnable action) {
      try {
        action.run();
      } catch (AssertionError failedTest) {
        // Rethrows the listener's assertion error instead of logging it, so that it fails a test
        // that runs on virtual time. The delivery of further commits is scheduled first, so that
        // the watch continues.
        synchronized (lock) {
          scheduled = false;
        }
        wake();
        throw failedTest;
      } catch (Throwable fault) {
        LOG.error(
            "a change listener threw an exception; the watch continues with the next commit",
            fault);
      }
    }

    @Override
    public void close() {
      ended = true;
      synchronized (lock) {
        watches.remove(this);
      }
    }
  }
}

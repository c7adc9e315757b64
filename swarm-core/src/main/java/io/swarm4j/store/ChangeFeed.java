package io.swarm4j.store;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ScopeId;
import io.swarm4j.store.internal.Footprint;
import io.swarm4j.store.internal.HeapShare;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers committed changes to watchers in order. Recent commits are retained, so that a watcher
 * can resume from an earlier revision without a gap.
 *
 * <p>All watchers read the same ring buffer, each with its own cursor and on its own executor. A
 * slow watcher therefore delays no other watcher and uses no extra memory. In exchange, a watcher
 * that falls behind the oldest retained commit is closed and notified through {@link
 * Listener#lost}.
 *
 * <p>The states in a delivered commit contain neither the swarm's change history nor the receipts
 * of requests. A watcher that waits for a receipt finds it among the commit's changes.
 *
 * <p>This class is thread-safe.
 */
public final class ChangeFeed implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);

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
  private Commit[] ring;
  private long[] weights; // The estimated heap size of each commit in the ring, in bytes.

  /** The revision at which the state was empty. No change precedes it. */
  private long origin;

  private long first = 1; // The oldest retained revision.
  private long last; // The revision of the newest commit in this feed.
  private long retainedBytes; // Estimated heap size of the retained commits, in bytes.
  private boolean closed;

  /**
   * The feed from which this feed reads its commits, if this feed only filters them for one scope.
   * Null if this feed stores the commits itself.
   */
  private final @Nullable ChangeFeed source;

  private final @Nullable ScopeId scope;

  /** Creates an empty feed. */
  public ChangeFeed() {
    this(null, null, KEPT_BYTES);
  }

  /**
   * Creates a feed that retains only a few commits, for watchers that can reload the state when
   * they fall behind.
   */
  static ChangeFeed small() {
    return new ChangeFeed(null, null, OLD_BYTES);
  }

  private ChangeFeed(@Nullable ChangeFeed source, @Nullable ScopeId scope, long maxRetainedBytes) {
    this.maxRetainedBytes = maxRetainedBytes;
    this.source = source;
    this.scope = scope;
    this.ring = new Commit[source == null ? 1024 : 0];
    this.weights = new long[ring.length];
  }

  /**
   * Returns a feed that delivers only the changes that are visible to one scope. The views in its
   * commits are confined to that scope, too.
   *
   * @param id the id of the scope, or null for the default scope
   * @since 0.3.0
   */
  public ChangeFeed in(@Nullable ScopeId id) {
    return new ChangeFeed(this, id, 0);
  }

  /**
   * Receives committed changes. Its methods are called one at a time, on the executor that was
   * passed to {@link #watch}.
   */
  public interface Listener {

    /**
     * Called for each commit that has at least one change accepted by the watch's filter.
     *
     * @param changes the changes of the commit that the filter accepted; never empty
     */
    void changed(Commit commit, List<Change> changes);

    /**
     * Called when the watcher has fallen so far behind that the changes after {@code revision} are
     * no longer retained. The watch is closed. To continue, take a new view and watch from its
     * revision.
     */
    void lost(long revision);
  }

  /**
   * Registers a listener for the changes that are committed after the given revision.
   *
   * @param after the last revision that the caller has seen, usually the revision of a {@link View}
   * @param filter selects the changes to deliver
   * @param executor the executor on which the listener is called
   * @return a handle that cancels the watch; no listener call starts after it has been closed
   * @throws ConflictException if the changes after that revision are no longer retained
   */
  public AutoCloseable watch(
      long after, Predicate<Change> filter, Executor executor, Listener listener) {
    if (source != null) {
      return source.watch(after, _ -> true, executor, Confinement.of(listener, filter, scope));
    }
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

  /**
   * Registers a listener for all changes after the given revision. Unlike {@link #watch}, this
   * method does not throw if those changes are no longer retained, but calls {@link Listener#lost}
   * immediately. It suits listeners that reload the state whenever they fall behind.
   *
   * @since 0.2.0
   */
  public AutoCloseable follow(long after, Executor executor, Listener listener) {
    if (source != null) {
      return source.follow(after, executor, Confinement.of(listener, _ -> true, scope));
    }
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
   *
   * @since 0.3.0
   */
  public static ChangeFeed ofNewest(List<Store> replicas) {
    ChangeFeed merged = new ChangeFeed();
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
    Commit retained = commit.withoutHistory().withoutReceipts();
    long weight = weight(commit);
    List<Watch> wake;
    synchronized (lock) {
      keep(retained, weight);
      wake = watches.isEmpty() ? List.of() : List.copyOf(watches);
    }
    wake.forEach(Watch::wake);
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
      java.util.Arrays.fill(ring, null);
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

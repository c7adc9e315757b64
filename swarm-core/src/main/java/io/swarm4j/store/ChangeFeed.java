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
 * Committed changes in order, kept for a while, so that a watcher can resume without a gap where it
 * left off.
 *
 * <p>All watchers read the same ring, each with a cursor of its own: a slow one delays no other and
 * costs no memory; it is told when it has fallen out of the ring. Thread-safe.
 */
public final class ChangeFeed implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);

  /**
   * What is kept may take up about as many bytes: a hundred thousand changes of tasks, if the heap
   * is large.
   */
  private static final long KEPT_BYTES = HeapShare.of(12, 4L << 20, 64L << 20);

  /** What is older than this takes up no more than {@link #OLD_BYTES}. */
  private static final Duration KEPT_TIME = Duration.ofMinutes(5);

  private static final long OLD_BYTES = 4L << 20;

  /** About what the views of a commit do not share with those of the next. */
  private static final int BYTES_OF_COMMIT = 1024;

  private final Object lock = new Object();
  private final List<Watch> watches = new ArrayList<>();
  private final long mostKept;
  private Commit[] ring;
  private long first = 1; // oldest revision kept
  private long last; // newest revision published
  private long kept; // about as many bytes
  private boolean closed;

  /** The feed that keeps the commits, if this one shows a scope's part of them. */
  private final @Nullable ChangeFeed source;

  private final @Nullable ScopeId scope;

  /** A feed without commits. */
  public ChangeFeed() {
    this(null, null, KEPT_BYTES);
  }

  /** A feed that keeps few commits, for watchers that start afresh when they are lost. */
  static ChangeFeed small() {
    return new ChangeFeed(null, null, OLD_BYTES);
  }

  private ChangeFeed(@Nullable ChangeFeed source, @Nullable ScopeId scope, long mostKept) {
    this.mostKept = mostKept;
    this.source = source;
    this.scope = scope;
    this.ring = new Commit[source == null ? 1024 : 0];
  }

  /**
   * The same changes as one scope sees them, with views that are confined to it.
   *
   * @param id null for the default scope
   */
  public ChangeFeed in(@Nullable ScopeId id) {
    return new ChangeFeed(this, id, 0);
  }

  /** Gets committed changes, one call at a time, on the executor given to {@link #watch}. */
  public interface Listener {

    /** What one commit changed and the filter let through; never empty. */
    void changed(Commit commit, List<Change> changes);

    /**
     * The watcher fell so far behind that changes after {@code revision} are no longer kept; the
     * watch has ended. Take a new view and watch from there.
     */
    void lost(long revision);
  }

  /**
   * Watches all changes after a revision.
   *
   * @param after revision that the caller has seen, usually that of a {@link View}
   * @param filter which changes are wanted
   * @param executor where the listener is called
   * @return ends the watch; no call begins after it was closed
   * @throws ConflictException if changes after that revision are no longer kept
   */
  public AutoCloseable watch(
      long after, Predicate<Change> filter, Executor executor, Listener listener) {
    if (source != null) {
      return source.watch(after, all -> true, executor, Confinement.of(listener, filter, scope));
    }
    Watch watch = new Watch(after, filter, executor, listener);
    synchronized (lock) {
      if (after + 1 < first) {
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
   * Watches all changes for a listener that starts afresh whenever it is lost. It is told so at
   * once if changes after {@code after} are no longer kept.
   */
  public AutoCloseable follow(long after, Executor executor, Listener listener) {
    if (source != null) {
      return source.follow(after, executor, Confinement.of(listener, all -> true, scope));
    }
    Watch watch = new Watch(after, change -> true, executor, listener);
    synchronized (lock) {
      watches.add(watch);
    }
    watch.wake();
    return watch;
  }

  /**
   * A feed of the commits of several replicas of one state, each from the replica that has it
   * first. It continues while any of them does. To be made before they are opened.
   */
  public static ChangeFeed ofNewest(List<Store> replicas) {
    ChangeFeed merged = new ChangeFeed();
    Object order = new Object();
    for (Store replica : replicas) {
      replica.onCommit(
          commit -> {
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
      restart(commit.revision() - 1); // that replica began with a snapshot
    }
    if (commit.revision() > newest) {
      publish(commit);
    }
  }

  void publish(Commit commit) {
    List<Watch> wake;
    synchronized (lock) {
      keep(commit);
      wake = watches.isEmpty() ? List.of() : List.copyOf(watches);
    }
    wake.forEach(Watch::wake);
  }

  private void keep(Commit commit) {
    if (commit.revision() - first >= ring.length) {
      grow();
    }
    ring[(int) (commit.revision() % ring.length)] = commit.withoutHistory();
    last = commit.revision();
    kept += weight(commit);
    Instant old = commit.at().minus(KEPT_TIME);
    while (first < last) {
      int slot = (int) (first % ring.length);
      if (kept <= (ring[slot].at().isBefore(old) ? OLD_BYTES : mostKept)) {
        break;
      }
      kept -= weight(ring[slot]);
      ring[slot] = null;
      first++;
    }
  }

  private static long weight(Commit commit) {
    long bytes = BYTES_OF_COMMIT;
    for (Change change : commit.changes()) {
      // What a change leads to is in the state, or counts when it is replaced in turn.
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
    for (long revision = first; revision <= last; revision++) {
      larger[(int) (revision % larger.length)] = ring[(int) (revision % ring.length)];
    }
    ring = larger;
  }

  /** Forgets all; changes continue after {@code revision}. */
  void restart(long revision) {
    List<Watch> wake;
    synchronized (lock) {
      java.util.Arrays.fill(ring, null);
      first = revision + 1;
      last = revision;
      kept = 0;
      wake = List.copyOf(watches);
    }
    wake.forEach(Watch::wake);
  }

  /** The same where what follows belongs to another state: all watchers have to start afresh. */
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
        LOG.warn("a watch ends: its executor takes no more work", refused);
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
      } catch (RuntimeException fault) {
        LOG.error("a watcher failed; it continues with the next change", fault);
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

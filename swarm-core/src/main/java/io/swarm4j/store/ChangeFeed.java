package io.swarm4j.store;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ScopeId;
import io.swarm4j.store.internal.Confinement;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Delivers committed changes to watchers in order. Recent commits are retained, so that a watcher
 * can resume from an earlier revision without a gap. {@code Swarm.watch} registers a listener with
 * the swarm's feed.
 *
 * <p>A slow watcher delays no other watcher. If it falls behind the oldest retained commit, it is
 * closed and notified through {@link Listener#lost}.
 *
 * <p>The states in a delivered commit contain neither the swarm's change history nor the receipts
 * of requests. A watcher that waits for a receipt finds it among the commit's changes.
 *
 * <p>A feed is thread-safe.
 */
public interface ChangeFeed {

  /**
   * Receives committed changes. Its methods are called one at a time, on the executor that was
   * passed to {@link #watch}.
   */
  interface Listener {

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
  AutoCloseable watch(long after, Predicate<Change> filter, Executor executor, Listener listener);

  /**
   * Registers a listener for all changes after the given revision. Unlike {@link #watch}, this
   * method does not throw if those changes are no longer retained, but calls {@link Listener#lost}
   * immediately. It suits listeners that reload the state whenever they fall behind.
   *
   * @since 0.2.0
   */
  AutoCloseable follow(long after, Executor executor, Listener listener);

  /**
   * Returns a feed that delivers only the changes that are visible to one scope. The views in its
   * commits are confined to that scope, too.
   *
   * @param id the id of the scope, or null for the default scope
   * @since 0.3.0
   */
  default ChangeFeed in(@Nullable ScopeId id) {
    ChangeFeed source = this;
    return new ChangeFeed() {
      @Override
      public AutoCloseable watch(
          long after, Predicate<Change> filter, Executor executor, Listener listener) {
        return source.watch(after, _ -> true, executor, Confinement.of(listener, filter, id));
      }

      @Override
      public AutoCloseable follow(long after, Executor executor, Listener listener) {
        return source.follow(after, executor, Confinement.of(listener, _ -> true, id));
      }
    };
  }
}

package io.swarm4j.store.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The copy of the swarm's state that a node's data plane reads. This class is thread-safe.
 *
 * <p>On a manager, the copy is updated with each commit of the local store, and has the same
 * revisions as that store. On a worker, the copy holds the subset of the state that a remote
 * manager sends. Its revisions are then never higher than those of that manager.
 *
 * @since 0.2.0
 */
public final class FollowedState implements AutoCloseable {
  private final CommitRing feed = CommitRing.small();
  private volatile View view = View.EMPTY;
  private @Nullable Following source;

  /** The revision of the manager's state that the local copy reflects. */
  private long managerRevision;

  /** Returns the latest state. */
  public View view() {
    return view;
  }

  /** Returns the feed that reports each change of this state. */
  public ChangeFeed feed() {
    return feed;
  }

  /**
   * Keeps this state up to date with the store of a manager in this process, until the returned
   * handle is closed.
   *
   * @param executor runs the updates; it must run its tasks sequentially
   */
  public AutoCloseable follow(Store store, Executor executor) {
    Following following = new Following(store, executor);
    synchronized (this) {
      source = following;
    }
    following.begin();
    return following;
  }

  /**
   * Replaces the state with a full copy that was received from a remote manager. Does nothing while
   * the state is being read from a manager in this process, as set up by {@link #follow}.
   *
   * @param revision the revision of the remote manager's state
   */
  public synchronized void restart(long revision, List<StoreObject> objects) {
    if (source == null) {
      restart(View.of(revision, objects));
    }
  }

  /**
   * Initializes this copy of the swarm's state with the objects that the node saved before it
   * restarted. Does nothing if a manager has already sent a state. Also does nothing if this node
   * is a manager and the copy mirrors the node's own store.
   *
   * @return whether the objects were used
   * @since 0.3.0
   */
  public synchronized boolean beginWith(long revision, List<StoreObject> objects) {
    if (source != null || view.revision() != 0) {
      return false;
    }
    restart(View.of(revision, objects));
    return true;
  }

  /**
   * Applies an incremental update from a remote manager to this copy of the swarm's state. The
   * update is ignored while this copy gets its updates from a manager in the same process; see
   * {@link #follow}.
   *
   * @param revision the revision of the remote manager's state
   */
  public synchronized void change(long revision, List<StoreObject> puts, List<Id> deletes) {
    if (source != null) {
      return;
    }
    View before = view;
    LogEntry entry = new LogEntry(0, before.revision() + 1, Instant.EPOCH, puts, deletes);
    // Drops the change history from the new state, because only managers keep it.
    View after = StoredHistory.forgotten(entry.appliedTo(before));
    Map<Id, Change> changes = new LinkedHashMap<>();
    puts.forEach(put -> changes.put(put.id(), new Change(before.object(put.id()), put)));
    for (Id id : deletes) {
      StoreObject gone = before.object(id);
      if (gone != null) {
        changes.put(id, new Change(gone, null));
      }
    }
    publish(
        new Commit(
            after.revision(),
            Instant.EPOCH,
            List.of(),
            List.copyOf(changes.values()),
            before,
            after));
    managerRevision = revision;
  }

  private void restart(View state) {
    view = state;
    managerRevision = state.revision();
    feed.restartForAll(managerRevision);
  }

  private void publish(Commit commit) {
    view = commit.after();
    managerRevision = commit.revision();
    feed.publish(commit);
  }

  @Override
  public void close() {
    feed.close();
  }

  /**
   * A subscription to the store of a local manager. After it is closed, the last state received
   * remains in effect.
   */
  private final class Following implements AutoCloseable, ChangeFeed.Listener {
    private final Store store;
    private final Executor executor;
    private @Nullable AutoCloseable watch;

    /**
     * Whether {@code view} came from {@code store}, as opposed to a remote manager. A node receives
     * its state from a remote manager until it is promoted to manager. The revision does not show
     * the origin, because a view from either source can have the same revision.
     */
    private boolean own;

    Following(Store store, Executor executor) {
      this.store = store;
      this.executor = executor;
    }

    void begin() {
      View start = store.view();
      synchronized (FollowedState.this) {
        if (source != this) {
          return;
        }
        if (shouldReplaceView(start)) {
          restart(start);
        }
        own = view == start;
        watch = store.feed().follow(start.revision(), executor, this);
      }
    }

    @Override
    public void changed(Commit commit, List<Change> changes) {
      synchronized (FollowedState.this) {
        if (source == this && own && commit.before().revision() == view.revision()) {
          publish(commit);
        } else if (source == this && shouldReplaceView(commit.after())) {
          restart(commit.after());
          own = true;
        }
      }
    }

    /**
     * Checks whether a view from the local store should replace the currently published view. The
     * store can be behind, because a node that has just become a manager first replays the log from
     * the beginning.
     */
    private boolean shouldReplaceView(View state) {
      return state.revision() >= managerRevision && state != view;
    }

    @Override
    public void lost(long revision) {
      begin();
    }

    @Override
    public void close() throws Exception {
      AutoCloseable open;
      synchronized (FollowedState.this) {
        if (source == this) {
          source = null;
        }
        open = watch;
      }
      if (open != null) {
        open.close();
      }
    }
  }
}

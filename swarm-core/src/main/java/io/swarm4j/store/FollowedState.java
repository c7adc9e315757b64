package io.swarm4j.store;

import io.swarm4j.model.Id;
import io.swarm4j.model.Internal;
import io.swarm4j.model.StoreObject;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The state as the data plane of one node sees it, whichever role the node has: what a manager in
 * the same process commits, or the part of it that a manager elsewhere tells a worker.
 *
 * <p>While a manager is followed its revisions are the manager's; on a worker they are no higher
 * than those of the manager that tells it. Thread-safe.
 */
@Internal
public final class FollowedState implements AutoCloseable {
  private final ChangeFeed feed = ChangeFeed.small();
  private volatile View view = View.EMPTY;
  private @Nullable Following source;

  /** The revision of a manager's state that what is known here is as new as. */
  private long known;

  /** The newest state. */
  public View view() {
    return view;
  }

  /** Reports each change. */
  public ChangeFeed feed() {
    return feed;
  }

  /**
   * Follows a manager of this process from now on, until that is closed.
   *
   * @param executor runs one task after the other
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
   * Takes in the whole of what a manager elsewhere tells; ignored while one of this process is
   * followed.
   *
   * @param revision of the manager's state
   */
  public synchronized void restart(long revision, List<StoreObject> objects) {
    if (source == null) {
      restart(View.of(revision, objects));
    }
  }

  /**
   * Takes in what an earlier process of the node knew, unless anything is known by now.
   *
   * @return whether it was taken
   */
  public synchronized boolean beginWith(long revision, List<StoreObject> objects) {
    if (source != null || view.revision() != 0) {
      return false;
    }
    restart(View.of(revision, objects));
    return true;
  }

  /**
   * Takes in what has changed since; ignored while a manager of this process is followed.
   *
   * @param revision of the manager's state
   */
  public synchronized void change(long revision, List<StoreObject> puts, List<Id> deletes) {
    if (source != null) {
      return;
    }
    View before = view;
    LogEntry entry = new LogEntry(0, before.revision() + 1, Instant.EPOCH, puts, deletes);
    View after = StoredHistory.forgotten(before.after(entry)); // managers keep the history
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
    known = revision;
  }

  private void restart(View state) {
    view = state;
    known = state.revision();
    feed.restartForAll(known);
  }

  private void publish(Commit commit) {
    view = commit.after();
    known = commit.revision();
    feed.publish(commit);
  }

  @Override
  public void close() {
    feed.close();
  }

  /** Ends with the manager that is followed; what it last said stays. */
  private final class Following implements AutoCloseable, ChangeFeed.Listener {
    private final Store store;
    private final Executor executor;
    private @Nullable AutoCloseable watch;

    /** Whether the state is one of this manager's; those of a worker have the same revisions. */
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
        if (isNews(start)) {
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
        } else if (source == this && isNews(commit.after())) {
          restart(commit.after());
          own = true;
        }
      }
    }

    /** A new manager reads its log first, from the beginning. */
    private boolean isNews(View state) {
      return state.revision() >= known && state != view;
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

package io.swarm4j.internal.assembly;

import io.swarm4j.model.ConflictException;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Keeps the watches of a simulated swarm subscribed across leader changes, so that listeners miss
 * no commit.
 */
public final class FailoverWatches {
  private final List<Watch> watches = new ArrayList<>();

  public AutoCloseable add(
      ChangeFeed feed,
      long after,
      Predicate<Change> filter,
      Executor executor,
      ChangeFeed.Listener listener) {
    Watch watch = new Watch(after, filter, executor, listener);
    watch.follow(feed);
    watches.add(watch);
    return watch;
  }

  public void follow(ChangeFeed feed) {
    List.copyOf(watches).forEach(watch -> watch.follow(feed));
  }

  private final class Watch implements AutoCloseable, ChangeFeed.Listener {
    private final Predicate<Change> filter;
    private final Executor executor;
    private final ChangeFeed.Listener listener;
    private long seen;
    private AutoCloseable subscription = () -> {};

    Watch(long after, Predicate<Change> filter, Executor executor, ChangeFeed.Listener listener) {
      this.seen = after;
      this.filter = filter;
      this.executor = executor;
      this.listener = listener;
    }

    private void follow(ChangeFeed feed) {
      Closeables.quietly(subscription);
      try {
        subscription = feed.watch(seen, _ -> true, executor, this);
      } catch (ConflictException tooOld) {
        executor.execute(() -> lost(seen));
      }
    }

    @Override
    public void changed(Commit commit, List<Change> changes) {
      seen = commit.revision();
      List<Change> wanted = changes.stream().filter(filter).toList();
      if (!wanted.isEmpty()) {
        listener.changed(commit, wanted);
      }
    }

    @Override
    public void lost(long revision) {
      close();
      listener.lost(revision);
    }

    @Override
    public void close() {
      watches.remove(this);
      Closeables.quietly(subscription);
    }
  }
}

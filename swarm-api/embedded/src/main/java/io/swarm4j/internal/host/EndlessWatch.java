package io.swarm4j.internal.host;

import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A watch that resubscribes at the current revision when it misses changes. Changes are missed if
 * the listener is too slow or the manager installs a snapshot. This class is thread-safe.
 */
public final class EndlessWatch implements ChangeFeed.Listener, AutoCloseable {
  private final StateAccess state;
  private final Executor executor;
  private final Consumer<Commit> onCommit;
  private final LongConsumer onGap;
  private AutoCloseable subscription = () -> {};
  private boolean closed;

  private EndlessWatch(
      StateAccess state, Executor executor, Consumer<Commit> onCommit, LongConsumer onGap) {
    this.state = state;
    this.executor = executor;
    this.onCommit = onCommit;
    this.onGap = onGap;
  }

  /**
   * Starts watching all commits after the revision {@code after}.
   *
   * @param onGap called with the last revision before a gap, after the watch has resubscribed
   */
  public static AutoCloseable begin(
      StateAccess state,
      Executor executor,
      long after,
      Consumer<Commit> onCommit,
      LongConsumer onGap) {
    EndlessWatch watch = new EndlessWatch(state, executor, onCommit, onGap);
    watch.follow(after);
    return watch;
  }

  private synchronized void follow(long after) {
    if (!closed) {
      subscription = state.follow(after, executor, this);
    }
  }

  @Override
  public void changed(Commit commit, List<Change> changes) {
    onCommit.accept(commit);
  }

  @Override
  public void lost(long revision) {
    follow(state.known().revision());
    onGap.accept(revision);
  }

  @Override
  public synchronized void close() throws Exception {
    closed = true;
    subscription.close();
  }
}

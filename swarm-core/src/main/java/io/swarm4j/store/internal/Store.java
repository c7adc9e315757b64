package io.swarm4j.store.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.StoreCounts;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A manager's replica of the swarm's state, which a {@link Log} keeps synchronized with the other
 * managers.
 *
 * <p>The store owns the latest committed {@link View}, the {@link ChangeFeed}, and the queue of
 * proposals that are not yet committed. {@link #view()}, {@link #feed()}, {@link #counts()} and
 * {@link #failure()} may be called on any thread. The remaining state is confined to the manager's
 * loop.
 *
 * <p>The leader builds each transaction on the uncommitted result of the previous transaction, so
 * it never waits for the disk or the network. In exchange, all uncommitted transactions are
 * discarded when one proposal fails or leadership is lost.
 */
public final class Store implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Store.class);
  private static final String OUTCOME_UNKNOWN =
      "leadership was lost before the change was confirmed, so it may or may not have been applied;"
          + " read the state again before you retry";

  private final Loop loop;
  private final Log log;
  private final CommitRing feed = new CommitRing();
  private final ArrayDeque<Pending> inFlight = new ArrayDeque<>();
  private final List<Consumer<Commit>> listeners = new ArrayList<>();
  private final List<Leadership> leadershipListeners = new ArrayList<>();

  /** The number of callbacks from the log that are queued on the loop and have not run yet. */
  private final AtomicInteger queuedCallbacks = new AtomicInteger();

  private volatile View committed = View.EMPTY;
  private volatile @Nullable UnavailableException failure;
  private View head = View.EMPTY;
  private volatile StoreCounts counts = new StoreCounts(0, Duration.ZERO, 0, Map.of(), 0);
  private long newestTerm; // The newest term in the applied part of the log.
  private long ledTerm; // The term in which this manager leads, or last led.
  private boolean leading;

  public Store(Loop loop, Log log) {
    this.loop = loop;
    this.log = log;
  }

  /**
   * Receives notifications when this manager gains or loses leadership. All methods are called on
   * the manager's loop.
   */
  public interface Leadership {
    void gained();

    void lost();

    /**
     * Called when a new leadership term begins, whichever manager is the leader.
     *
     * @since 0.2.0
     */
    default void termBegan() {}
  }

  /** Registers a listener for leadership changes. Must be called before {@link #open()}. */
  public void onLeadership(Leadership listener) {
    leadershipListeners.add(listener);
  }

  /**
   * Registers a listener that receives each commit in order, on the manager's loop. Must be called
   * before {@link #open()}.
   */
  public void onCommit(Consumer<Commit> listener) {
    listeners.add(listener);
  }

  /** Opens the log, loads its contents, and starts applying new entries. */
  public void open() {
    log.open(new LoopReplica());
  }

  /** Returns the latest committed state. May be called on any thread. */
  public View view() {
    return committed;
  }

  /**
   * Returns the failure that has stopped the log, if any. The state is not updated while the
   * failure lasts. May be called on any thread.
   */
  public Optional<UnavailableException> failure() {
    return Optional.ofNullable(failure);
  }

  /**
   * Returns the commit and election counters since this manager started. May be called on any
   * thread.
   *
   * @since 0.2.0
   */
  public StoreCounts counts() {
    return counts;
  }

  private void count(int commits, Duration time, int elections) {
    StoreCounts before = counts;
    counts =
        new StoreCounts(
            before.commits() + commits,
            before.commitTime().plus(time),
            before.elections() + elections,
            Map.of(),
            0);
  }

  /** Returns the feed of committed changes. May be called on any thread. */
  public CommitRing feed() {
    return feed;
  }

  /** Returns whether this manager is the leader. Must be called on the manager's loop. */
  public boolean isLeading() {
    return leading;
  }

  /**
   * Returns the newest known leadership term, which is this manager's own term while it is the
   * leader. Must be called on the manager's loop.
   */
  public long term() {
    return newestTerm;
  }

  /**
   * Returns the time since a majority last confirmed that this manager is the leader. See {@link
   * Log#unconfirmedFor}.
   *
   * @since 0.3.0
   */
  public Duration unconfirmedFor() {
    return log.unconfirmedFor();
  }

  /**
   * Returns the number of proposals that have neither been committed nor failed. Must be called on
   * the manager's loop.
   */
  public int inFlight() {
    return inFlight.size();
  }

  /**
   * Starts a transaction on the latest state, including changes that are proposed but not yet
   * committed. Must be called on the manager's loop.
   */
  public StoreTransaction begin() {
    return log instanceof ReplicatedLog
        ? StoreTransaction.bounded(head, loop.now(), log.fullEntrySize(head))
        : new StoreTransaction(head, loop.now(), log.fullEntrySize(head));
  }

  /**
   * Proposes the changes of {@code tx} to the log. Must be called on the manager's loop.
   *
   * @return a stage that completes on the loop when the changes are committed, or fails with {@link
   *     UnavailableException} if this manager is not the leader or loses leadership
   */
  public CompletionStage<Void> commit(StoreTransaction tx) {
    if (!leading) {
      return CompletableFuture.failedFuture(notLeading());
    }
    if (tx.size() == 0) {
      return inFlight.isEmpty() ? CompletableFuture.completedFuture(null) : inFlight.getLast().done;
    }
    List<Change> changes = tx.netChanges();
    View result = tx.result(changes, tx.authors());
    LogEntry entry = tx.toEntry(ledTerm, changes);
    Pending pending = new Pending(entry, changes, result, new CompletableFuture<>());
    inFlight.add(pending);
    head = result;
    propose(entry)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            onLoop(() -> onProposalFailed(pending, failure));
          }
        });
    return pending.done;
  }

  private CompletionStage<Void> propose(LogEntry entry) {
    try {
      return log.propose(entry);
    } catch (RuntimeException fault) {
      return CompletableFuture.failedFuture(fault);
    }
  }

  private void onProposalFailed(Pending pending, Throwable failure) {
    if (inFlight.contains(pending)) {
      LOG.warn(
          "revision {} was not committed: {}", pending.entry.revision(), Failures.message(failure));
      LOG.debug("the commit failed with this exception", failure);
      List<Pending> tail = dropTail();
      tail.forEach(dropped ->
          dropped.done.completeExceptionally(new UnavailableException(outcomeUnknown(), failure)));
      if (leading) {
        stepDown();
      }
    }
  }

  private List<Pending> dropTail() {
    List<Pending> tail = new ArrayList<>(inFlight);
    inFlight.clear();
    head = committed;
    return tail;
  }

  private void loseLeadership() {
    if (leading) {
      List<Pending> tail = dropTail();
      tail.forEach(dropped ->
          dropped.done.completeExceptionally(new UnavailableException(outcomeUnknown())));
      stepDown();
    }
  }

  private void stepDown() {
    leading = false;
    leadershipListeners.forEach(Leadership::lost);
  }

  /**
   * Returns the error for a write that this manager refuses because it does not lead. The error
   * names the failure of the log, if there is one. May be called on any thread.
   */
  public UnavailableException notLeading() {
    UnavailableException why = failure;
    return why == null
        ? new UnavailableException(
            "this manager does not lead the swarm; send the request to the leader")
        : new UnavailableException(Failures.message(why), why);
  }

  private String outcomeUnknown() {
    return OUTCOME_UNKNOWN
        + failure().map(why -> ". The cause is that " + why.getMessage()).orElse("");
  }

  private void apply(LogEntry entry) {
    if (entry.term() < newestTerm) {
      refuse(entry);
      return;
    }
    newestTerm = entry.term();
    Pending first = inFlight.peek();
    if (first != null
        && first.entry.revision() == entry.revision()
        && first.entry.term() == entry.term()) {
      inFlight.remove();
      count(1, Duration.between(entry.at(), loop.now()), 0);
      publish(commit(entry, first.changes, first.result));
      first.done.complete(null);
      return;
    }
    if (entry.revision() != committed.revision() + 1) {
      refuse(entry);
      return;
    }
    StoreTransaction tx = new StoreTransaction(committed, entry.at(), Integer.MAX_VALUE);
    tx.replay(entry);
    List<Change> changes = tx.netChanges();
    View result = tx.result(changes, entry.authors());
    head = result;
    publish(commit(entry, changes, result));
  }

  private Commit commit(LogEntry entry, List<Change> changes, View result) {
    return new Commit(entry.revision(), entry.at(), entry.requests(), changes, committed, result);
  }

  private void refuse(LogEntry entry) {
    LOG.info(
        "a stale or out-of-order log entry was rejected: revision={} term={}, expected revision={}"
            + " term>={}",
        entry.revision(),
        entry.term(),
        committed.revision() + 1,
        newestTerm);
  }

  private void publish(Commit commit) {
    committed = commit.after();
    feed.publish(commit);
    for (Consumer<Commit> listener : listeners) {
      try {
        listener.accept(commit);
      } catch (RuntimeException fault) {
        LOG.error("a commit listener failed on revision {}", commit.revision(), fault);
      }
    }
  }

  /**
   * Runs a callback from the log on the loop, preserving the order of callbacks. The callback runs
   * immediately if the caller is on the loop and no earlier callback is queued.
   */
  private void inOrder(Runnable told) {
    if (loop.isCurrent() && queuedCallbacks.get() == 0) {
      told.run();
      return;
    }
    queuedCallbacks.incrementAndGet();
    loop.execute(() -> {
      queuedCallbacks.decrementAndGet();
      told.run();
    });
  }

  private void onLoop(Runnable task) {
    if (loop.isCurrent()) {
      task.run();
    } else {
      loop.execute(task);
    }
  }

  @Override
  public void close() {
    log.close();
    feed.close();
  }

  private record Pending(
      LogEntry entry, List<Change> changes, View result, CompletableFuture<@Nullable Void> done) {}

  /** Transfers the log's callbacks to the manager's loop, in order. */
  private final class LoopReplica implements Log.Replica {

    @Override
    public void restore(View state) {
      inOrder(() -> {
        committed = state;
        head = state;
        if (!state.objects().iterator().hasNext()) {
          feed.beginAt(state.revision());
        } else {
          feed.restart(state.revision());
        }
      });
    }

    @Override
    public void committed(LogEntry entry) {
      inOrder(() -> apply(entry));
    }

    @Override
    public void termBegan(long term) {
      if (LogStoppedException.resumes(failure)) {
        failure = null;
      }
      inOrder(() -> {
        newestTerm = Math.max(newestTerm, term);
        leadershipListeners.forEach(Leadership::termBegan);
      });
    }

    @Override
    public void leadershipGained(long newTerm) {
      inOrder(() -> {
        loseLeadership();
        newestTerm = Math.max(newestTerm, newTerm);
        ledTerm = newTerm;
        leading = true;
        count(0, Duration.ZERO, 1);
        leadershipListeners.forEach(Leadership::gained);
      });
    }

    @Override
    public void leadershipLost() {
      inOrder(Store.this::loseLeadership);
    }

    @Override
    public void failed(UnavailableException why) {
      failure = why;
    }

    @Override
    public View state() {
      return committed;
    }
  }
}

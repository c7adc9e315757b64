package io.swarm4j.internal.host;

import io.swarm4j.model.ScopeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.write.internal.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Commits each thread's asynchronous transactions in the order of their calls at a follower.
 *
 * <p>Separate requests can overtake each other whenever one of them is retried. A thread's pending
 * transactions therefore form a <em>lane</em>, which has one request in flight. That request is a
 * {@link CommitBatch} of the transactions that have arrived during the previous one, so a call
 * waits for one more round trip at most while the lane is short. A transaction that cannot
 * {@linkplain PendingCommit.Writes#keepOrder keep its order} is sent alone after the earlier ones
 * of its lane, and holds up no later one.
 *
 * <p>This class is thread-safe. Its lock guards all lanes, and is not held while a request is
 * submitted or a call ends.
 */
public final class CommitOrder {
  private static final int MAX_BATCH = 512;

  /** A thread has a lane for each tenant and each user, because a request can serve only one. */
  private record Caller(Thread thread, @Nullable ScopeId scope, String actor) {}

  private final Map<Caller, Lane> lanes = new HashMap<>();
  private final WaitingEnqueues waitingEnqueues = new WaitingEnqueues();
  private final Loop timers;
  private final Executor results;

  /**
   * Creates an instance without lanes.
   *
   * @param results the threads on which calls end, and on which the code of users may block
   */
  public CommitOrder(Loop timers, Executor results) {
    this.timers = timers;
    this.results = results;
  }

  /**
   * Reserves the next place in the current thread's lane.
   *
   * @param opens whether to create the lane if the thread has none. Otherwise the result is then
   *     null
   */
  public synchronized @Nullable Place enter(@Nullable ScopeId scope, String actor, boolean opens) {
    Caller caller = new Caller(Thread.currentThread(), scope, actor);
    Lane lane = opens ? lanes.computeIfAbsent(caller, Lane::new) : lanes.get(caller);
    if (lane == null) {
      return null;
    }
    Place place = new Place(lane);
    lane.places.add(place);
    return place;
  }

  /** Returns the blocking enqueues, which have no order among their threads. */
  public WaitingEnqueues waitingEnqueues() {
    return waitingEnqueues;
  }

  /** Checks whether the current thread has pending transactions that its next call must follow. */
  public synchronized boolean hasLane(@Nullable ScopeId scope, String actor) {
    return lanes.containsKey(new Caller(Thread.currentThread(), scope, actor));
  }

  /** The position of one call in its lane. */
  public final class Place {
    private final Lane lane;

    /** The call's transaction, or null until its function has returned. */
    private @Nullable PendingCommit commit;

    private boolean ordered;

    private Place(Lane lane) {
      this.lane = lane;
    }

    /** Commits the call's transaction when its turn has come. */
    public void fill(PendingCommit pending) {
      boolean keepsOrder = pending.writes().keepOrder();
      synchronized (CommitOrder.this) {
        commit = pending;
        ordered = keepsOrder;
      }
      lane.advance();
    }

    /** Removes a call that has ended or was abandoned, unless it has left the lane already. */
    public void leave() {
      synchronized (CommitOrder.this) {
        if (!lane.places.remove(this) || lane.busy) {
          return;
        }
      }
      // The current thread may be inside of a user's function, which would defer the next requests.
      results.execute(lane::advance);
    }

    private PendingCommit commit() {
      return Objects.requireNonNull(commit);
    }
  }

  private final class Lane {
    private final Caller caller;
    private final Set<Place> places = new LinkedHashSet<>();

    /** Whether a batch is in flight, or the lane waits before it retries one. */
    private boolean busy;

    /**
     * The largest next batch. It is halved after a failure, to find the call that has caused it.
     */
    private int limit = MAX_BATCH;

    Lane(Caller caller) {
      this.caller = caller;
    }

    /** Sends the transactions whose turn has come. */
    void advance() {
      List<PendingCommit> alone = new ArrayList<>();
      List<Place> taken = new ArrayList<>();
      CommitBatch batch;
      synchronized (CommitOrder.this) {
        if (busy) {
          return;
        }
        batch = new CommitBatch();
        for (Iterator<Place> all = places.iterator(); all.hasNext() && taken.size() < limit; ) {
          Place next = all.next();
          if (next.commit == null || (next.ordered && !batch.add(next.commit))) {
            break;
          } else if (next.ordered) {
            taken.add(next);
          } else if (taken.isEmpty()) {
            alone.add(next.commit);
            all.remove();
          }
        }
        busy = !taken.isEmpty();
        if (places.isEmpty()) {
          lanes.remove(caller, this);
        }
      }
      alone.forEach(PendingCommit::sendAlone);
      if (!taken.isEmpty()) {
        var _ =
            batch
                .submit()
                .whenCompleteAsync(
                    (revisions, failure) -> answered(taken, revisions, failure), results);
      }
    }

    private void answered(List<Place> taken, List<Long> revisions, @Nullable Throwable failure) {
      Throwable cause = failure == null ? null : Failures.cause(failure);
      boolean retries = PendingCommit.isTransient(cause);
      List<Runnable> endings = new ArrayList<>();
      synchronized (CommitOrder.this) {
        for (int i = 0; i < taken.size(); i++) {
          PendingCommit commit = taken.get(i).commit();
          boolean committed = cause == null && i < revisions.size();
          boolean failed = retries ? !commit.isAwaited() : cause != null && taken.size() == 1;
          if (committed || failed) {
            long revision = committed ? revisions.get(i) : 0;
            places.remove(taken.get(i));
            endings.add(() -> commit.end(revision, cause));
          }
        }
        if (cause == null) {
          limit =
              revisions.size() < taken.size() ? revisions.size() : Math.min(MAX_BATCH, 2 * limit);
        } else if (!retries) {
          limit = Math.max(1, taken.size() / 2);
        }
        expire(endings);
      }
      if (retries) {
        timers.schedule(PendingCommit.PAUSE, () -> results.execute(this::resume));
      } else {
        resume();
      }
      endings.forEach(Runnable::run);
    }

    /** Removes the first calls while their deadlines have passed, and adds their failures. */
    private void expire(List<Runnable> endings) {
      for (Iterator<Place> all = places.iterator(); all.hasNext(); ) {
        PendingCommit commit = all.next().commit;
        if (commit == null || commit.isAwaited()) {
          return;
        }
        all.remove();
        endings.add(() -> commit.end(0, expired()));
      }
    }

    private void resume() {
      synchronized (CommitOrder.this) {
        busy = false;
      }
      advance();
    }
  }

  private static UnavailableException expired() {
    return new UnavailableException(
        "the leader has not confirmed this thread's transactions within "
            + RequestContext.TIMEOUT.toSeconds()
            + " s; check that a majority of the managers is reachable, make fewer calls at once, or avoid objects that others change all the time");
  }
}

package io.swarm4j.write.internal;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.orchestrator.internal.Migrations;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Authored;
import io.swarm4j.store.internal.EntrySize;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.Provisional;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.OpenOperations;
import io.swarm4j.write.internal.LeaderLink.Outcome;
import io.swarm4j.write.internal.LeaderLink.Write;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests that change the swarm's state, whether this manager is the leader or a follower.
 * The leader runs a request itself. A follower runs the request on its own copy of the state, and
 * sends the resulting changes to the leader, which commits them.
 *
 * <p>A request that writes is confirmed by its commit. A request writes nothing if there is nothing
 * to change or if the request is rejected. Such a request is treated as a read, and its result is
 * returned only after this manager has confirmed that its state is current. This check is called
 * the read barrier. It detects both a lagging follower and a leader that was replaced without
 * knowing it.
 *
 * <p>If the leader refuses a write, the request runs again. An earlier attempt may have been
 * committed despite the refusal, so each retry first rules that out. If this manager has seen every
 * log entry since that attempt, the retry checks the log. Otherwise it checks the {@linkplain
 * RequestReceipts receipts}. A receipt is a stored record that a request was applied.
 *
 * <p>This class owns the requests that are in progress and the writes that each request has sent.
 * {@link #submit} may be called from any thread, and the requests run on the manager's loop. Only
 * the changes of a request are sent to the leader, so a request can be any Java function. In
 * return, a request may run several times.
 */
public final class Forwarder implements AutoCloseable {
  /**
   * The maximum number of reads that a follower sends along with a write, so that the leader can
   * check that they were not stale. If a request has made more reads, the follower first catches up
   * with the leader and then runs the request again.
   */
  private static final int MAX_READS = 10_000;

  private final Manager manager;
  private final InstantSource clock;
  private final AppliedRequestIds applied;
  private final LeaderLink link;
  private final Supplier<CompletionStage<Void>> barrier;
  private final ReplicaFreshness freshness;
  private final RevisionWaits revisions;
  private final RequestWindow window = new RequestWindow();
  private final Chance chance; // Confined to the manager's loop.
  private final Set<Attempt<?>> open = new LinkedHashSet<>(); // Confined to the manager's loop.
  private final OpenOperations<CompletableFuture<?>> results = new OpenOperations<>();
  private final Map<String, Long> refusals = new ConcurrentSkipListMap<>();
  private volatile boolean closed;

  public Forwarder(
      Manager manager,
      InstantSource clock,
      AppliedRequestIds applied,
      LeaderLink link,
      Supplier<CompletionStage<Void>> barrier,
      Chance chance) {
    this.manager = manager;
    this.clock = clock;
    this.applied = applied;
    this.link = link;
    this.barrier = barrier;
    this.chance = chance;
    this.freshness = new ReplicaFreshness(manager.loop(), barrier);
    this.revisions = new RevisionWaits(manager.store(), manager.loop());
  }

  /**
   * Fails all pending requests. They would never complete otherwise, because the manager's loop is
   * shutting down.
   */
  @Override
  public void close() {
    closed = true;
    results.forEach(Forwarder::end);
  }

  /**
   * Returns how many writes of this manager a leader has refused, by the {@linkplain
   * WriteCheck#label label} of the check. May be called from any thread.
   */
  public Map<String, Long> refusals() {
    return refusals;
  }

  private static void end(CompletableFuture<?> result) {
    result.completeExceptionally(
        new UnavailableException(
            "this node is closed, or no longer a manager; check whether the change took effect"
                + " before you repeat it"));
  }

  /**
   * Runs a request on the latest state and commits its writes through the leader. May be called
   * from any thread.
   *
   * @return the result of the request; if the result is a stored object, the object as it was
   *     committed
   */
  public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
    Attempt<T> attempt = new Attempt<>(context, request);
    if (manager.isLeading()) {
      attempt.runAsLeader();
    } else {
      attempt.onLoop(attempt::run);
    }
    return attempt.result;
  }

  /**
   * Notifies this forwarder that its manager has become the leader. The requests that are still in
   * progress then run again on this manager. No request takes effect twice, because a new leader
   * has applied all earlier commits. This method must be called on the manager's loop.
   */
  public void onLeadershipGained() {
    List.copyOf(open).forEach(Attempt::run);
    revisions.check();
  }

  /**
   * One request to change the swarm's state, from its submission through all retries. On the
   * leader, the request is passed directly to the {@code ControlLoop}, which commits changes. All
   * other work for the request runs on the manager's event loop.
   */
  private final class Attempt<T> {
    private final RequestContext context;
    private final Function<Transaction, T> request;
    private final RequestWindow.Place place;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    /**
     * The writes that this request has sent to a leader so far. Even a write that a former leader
     * has refused may still appear in the replicated log as committed.
     */
    private final List<Sent<T>> sent = new ArrayList<>(0);

    private int tries;
    private boolean committed;

    /**
     * Whether the read barrier has been passed, so that this manager has every change that was
     * confirmed before the request began.
     */
    private boolean passedReadBarrier;

    /**
     * Whether the leader has rejected a write of this request. After a rejection, this manager
     * catches up with the leader's state before it runs the request again.
     */
    private boolean caughtUpWithRefusal;

    private @Nullable WriteRefusal lastRefusal;
    private CompletableFuture<?> call = CompletableFuture.completedFuture(null);

    Attempt(RequestContext context, Function<Transaction, T> request) {
      this.context = context;
      this.request = request;
      this.place = window.newPlace(context.deadline());
    }

    /**
     * Runs the next step on the manager's loop, or fails the request if the forwarder is closed.
     * May be called from any thread.
     */
    private void onLoop(Runnable next) {
      if (results.add(result)) {
        var _ = result.whenComplete((_, _) -> ended());
        context.failWhenAbandoned(result);
      }
      if (closed) {
        end(result);
      } else {
        manager.loop().execute(next);
      }
    }

    private void ended() {
      results.remove(result);
      manager
          .loop()
          .execute(() -> {
            open.remove(this);
            call.cancel(false);
            sent.forEach(each -> applied.forget(each.write().number()));
            place.leave();
          });
    }

    /**
     * Calls {@code next} on the manager's loop when the stage completes, unless the request has
     * completed or has been retried in the meantime.
     */
    private <V> void after(CompletionStage<V> stage, BiConsumer<V, @Nullable Throwable> next) {
      int mine = tries;
      stage.whenComplete((value, failure) ->
          onLoop(() -> {
            if (isCurrentAttempt(mine)) {
              next.accept(value, failure == null ? null : Failures.cause(failure));
            }
          }));
    }

    private boolean isCurrentAttempt(int attempt) {
      return attempt == tries && !committed && !result.isDone();
    }

    private void run() {
      if (!isCurrentAttempt(tries)) {
        return;
      }
      int conflicts = tries++;
      call.cancel(false);
      UnavailableException broken = manager.store().failure().orElse(null);
      if (broken != null) {
        fail(new UnavailableException(String.valueOf(broken.getMessage()), broken));
      } else if (!context.mayRetry(conflicts)) {
        fail(contended(conflicts, lastRefusal));
      } else if (manager.isLeading()) {
        open.remove(this);
        runAsLeader();
      } else if (freshness.isFresh()) {
        open.add(this);
        runAsFollower();
      } else {
        open.add(this);
        CompletableFuture<?> fresh = freshness.await(context.remaining());
        call = fresh;
        after(
            fresh,
            (_, failure) -> {
              if (failure == null) {
                runFresh();
              } else {
                fail(failure);
              }
            });
      }
    }

    private void runFresh() {
      if (manager.isLeading()) {
        run();
      } else {
        runAsFollower();
      }
    }

    /**
     * Runs the request at most once, although earlier attempts may already have been sent to a
     * leader. If an earlier attempt was committed, returns its result. If the outcome of an earlier
     * attempt cannot be determined, throws an exception.
     */
    private T runOnce(Transaction tx) {
      for (Sent<T> earlier : sent) {
        Write write = earlier.write();
        if (write.hasReceipt()) {
          // Skips an earlier attempt that wrote its own receipt, because the request looks for that
          // receipt itself when it runs again. A receipt is the stored record that a request was
          // applied.
          continue;
        }
        StoredRecord receipt = tx.record(RequestReceipts.of(Scope.DEFAULT, write.number()).id());
        if (receipt != null) {
          return committedAt(earlier.value(), write, receipt.meta().version());
        }
        boolean disproved =
            applied.sawEveryCommit(write.base(), manager.store().view().revision())
                || !RequestReceipts.mayBeDeleted(tx, write.base());
        if (!disproved) {
          throw RequestReceipts.outcomeUnknown();
        }
      }
      return request.apply(tx);
    }

    private void runAsLeader() {
      long leadership = manager.leadership();
      ObservedRequest<T> run = new ObservedRequest<>(this::runOnce);
      context
          .submitTo(manager.control(), run)
          .whenComplete((value, failure) -> {
            Runnable answer = () -> finish(value, failure);
            Runnable unlessReplaced =
                () -> (manager.leadership() == leadership ? answer : (Runnable) this::run).run();
            if (run.wrote || failure instanceof Provisional) {
              answer.run();
            } else if (run.isAnswer(failure)) {
              onLoop(() -> confirmRead(answer, unlessReplaced));
            } else {
              onLoop(unlessReplaced);
            }
          });
    }

    private void runAfterWaiting() {
      if (context.isExpired()) {
        fail(overloaded());
      } else {
        run();
      }
    }

    /**
     * Waits until the leader has migrated the state, which a leader of the previous release never
     * does.
     */
    private void awaitMigration() {
      View view = manager.store().view();
      Runnable refuse =
          () -> fail(new UnavailableException(Migrations.advice(view.cluster().featureLevel())));
      if (Migrations.areBlocked(view)) {
        refuse.run();
      } else {
        awaitRevision(view.revision() + 1, this::runFresh, refuse);
      }
    }

    private void runAsFollower() {
      if (Migrations.arePending(manager.store().view())) {
        confirmRead(this::awaitMigration, this::run);
        return;
      }
      if (!place.enter(ifCurrent(this::runAfterWaiting))) {
        return;
      }
      View view = manager.store().view();
      StoreTransaction tx = new StoreTransaction(view, clock.instant(), Integer.MAX_VALUE);
      ReadSet reads = new ReadSet();
      T value;
      List<Change> changes;
      try {
        value = reads.record(tx, () -> runOnce(tx));
        changes = tx.netChanges();
        // Rejects a log entry that is too large for the leader to receive.
        place.resize(EntrySize.check(changes));
      } catch (RuntimeException | Error refused) {
        confirmRead(() -> fail(refused), this::run);
        return;
      }
      if (changes.isEmpty()) {
        confirmRead(() -> result.complete(value), this::run);
        return;
      }
      boolean mayLag = !passedReadBarrier && !caughtUpWithRefusal;
      List<ValidatedRead> validated = ValidatedRead.of(reads, view, changes, mayLag);
      if (mayLag && validated.size() > MAX_READS) {
        confirmRead(this::run, this::run);
      } else {
        send(
            write(view, tx, changes, context.actor(), chance.nextLong())
                .stating(value)
                .reading(validated)
                // A follower that may lag could have judged the request by runs that ended long
                // ago.
                .merging(mayLag ? List.of() : BusyJob.among(changes)),
            value);
      }
    }

    /**
     * Completes a request that wrote nothing, once this manager's state is known to be up to date.
     * Such a request has no commit to confirm it, so it needs a read barrier to rule out a stale
     * result.
     *
     * <p>If the request has already passed a barrier, {@code answer} runs immediately. Otherwise
     * this method requests a barrier, and {@code afterBarrier} runs when it has been passed.
     */
    private void confirmRead(Runnable answer, Runnable afterBarrier) {
      if (passedReadBarrier) {
        answer.run();
        return;
      }
      MonotonicTime asked = MonotonicTime.now(manager.loop());
      after(
          barrier.get(),
          (_, failure) -> {
            if (failure == null) {
              passedReadBarrier = true;
              freshness.wasCurrentAt(asked);
              afterBarrier.run();
            } else {
              fail(failure);
            }
          });
    }

    private void send(Write write, T value) {
      sent.add(new Sent<>(write, value));
      MonotonicTime sentAt = MonotonicTime.now(manager.loop());
      applied.expect(
          write.number(),
          commit -> {
            committed = true;
            freshness.wasCurrentAt(sentAt);
            onLoop(() -> result.complete(asStored(value, write, commit)));
          });
      CompletableFuture<Outcome> asked = link.send(write, context.remaining());
      call = asked;
      after(
          asked,
          (outcome, failure) -> {
            if (failure != null) {
              fail(failure);
              return;
            }
            Long revision = outcome.committed();
            if (revision == null) {
              caughtUpWithRefusal = true;
              lastRefusal = outcome.refusal();
              if (lastRefusal != null) {
                refusals.merge(lastRefusal.check(), 1L, Long::sum);
              }
              awaitRevision(outcome.newest(), this::run, () -> fail(lagging()));
            } else {
              open.remove(this);
              // The leader has committed the write. Usually the commit listener completes the
              // caller's future when the write reaches the local replica. Complete the future here
              // as a fallback, in case the replica lags or receives the write as part of a
              // snapshot.
              Runnable answer = () -> result.complete(committedAt(value, write, revision));
              awaitRevision(revision, answer, answer);
            }
          });
    }

    private void awaitRevision(long revision, Runnable next, Runnable late) {
      revisions.await(revision, context.remaining(), ifCurrent(next), ifCurrent(late));
    }

    /** Returns a step that does nothing once the request has completed or has been retried. */
    private Runnable ifCurrent(Runnable step) {
      int mine = tries;
      return () -> {
        if (isCurrentAttempt(mine)) {
          step.run();
        }
      };
    }

    private void finish(T value, @Nullable Throwable failure) {
      if (failure == null) {
        result.complete(value);
      } else {
        fail(failure);
      }
    }

    private void fail(Throwable reason) {
      if (!committed) {
        result.completeExceptionally(reason);
      }
    }
  }

  /**
   * A write that was sent to the leader.
   *
   * @param value the value that the request returned in the attempt that produced this write
   */
  private record Sent<T>(Write write, T value) {}

  /**
   * Wraps a request that runs on the leader, and records whether it wrote anything or threw an
   * exception.
   */
  private static final class ObservedRequest<T> implements Function<Transaction, T> {
    private final Function<Transaction, T> request;

    private boolean wrote;
    private @Nullable Throwable refusal;

    ObservedRequest(Function<Transaction, T> request) {
      this.request = request;
    }

    @Override
    public T apply(Transaction tx) {
      int before = tx.size();
      wrote = false;
      try {
        T value = request.apply(tx);
        wrote = tx.size() > before;
        return value;
      } catch (RuntimeException | Error refused) {
        refusal = refused;
        throw refused;
      }
    }

    /**
     * Checks whether the request's outcome came from the request function itself. This is the case
     * if {@code failure} is null or is the exception that the function threw. Any other failure
     * means that this manager lost leadership.
     */
    @SuppressWarnings("ReferenceEquality") // The same exception instance is required.
    boolean isAnswer(@Nullable Throwable failure) {
      return failure == null || failure == refusal;
    }
  }

  private static UnavailableException contended(int tries, @Nullable WriteRefusal last) {
    return new UnavailableException(
        "the change could not be committed within "
            + RequestContext.TIMEOUT.toSeconds()
            + " s, because it conflicted with concurrent changes in all "
            + tries
            + " attempts"
            + (last == null ? "" : "; " + last.ofLastAttempt())
            + "; try again, or send the request to the leader");
  }

  private static UnavailableException overloaded() {
    return new UnavailableException(
        "the leader has not answered this manager's earlier requests within "
            + RequestContext.TIMEOUT.toSeconds()
            + " s; check that a majority of the managers is reachable, or make fewer calls at once");
  }

  private static UnavailableException lagging() {
    return new UnavailableException(
        "this manager has not caught up with the leader within "
            + RequestContext.TIMEOUT.toSeconds()
            + " s; try again, or send the request to the leader");
  }

  /**
   * Builds the message that asks the leader to commit the changes of a request.
   *
   * @param base the state on which {@code tx} began
   * @param changes the changes that the request made in {@code tx}
   * @param actor the caller on whose behalf the request runs; may be empty
   */
  static Write write(
      View base, StoreTransaction tx, List<Change> changes, String actor, long number) {
    List<Change> puts = changes.stream().filter(change -> change.after() != null).toList();
    List<Change> deletes = changes.stream().filter(change -> change.after() == null).toList();
    LogEntry entry =
        new LogEntry(
            0,
            tx.revision(),
            tx.now(),
            puts.stream().map(Change::after).map(Objects::requireNonNull).toList(),
            deletes.stream().map(Change::id).toList(),
            List.of(),
            actor.isEmpty() || changes.isEmpty()
                ? List.of()
                : List.of(new Authored(actor, changes.stream().map(Change::id).toList())));
    List<Long> versions =
        Stream.concat(puts.stream(), deletes.stream())
            .map(change -> ForwardedWrites.version(change.before()))
            .toList();
    return new Write(
        base.revision(), entry, versions, number, null, List.of(), List.of(), List.of());
  }

  /**
   * Returns the result of a request, updated to match the commit of the request. If {@code value}
   * is a stored object such as a service, the object is read from the state directly after {@code
   * commit}. Later changes to the object are not included.
   */
  @SuppressWarnings("unchecked") // An id always refers to objects of one type.
  private static <T> T asStored(T value, Write write, Commit commit) {
    StoreObject stored =
        value instanceof StoreObject object ? commit.after().object(object.id()) : null;
    return stored == null ? committedAt(value, write, commit.revision()) : (T) stored;
  }

  /**
   * Returns the result of a forwarded request, updated with the revision at which the leader
   * committed the request. This follower computed the result before that commit, so it could only
   * guess the revision.
   */
  @SuppressWarnings("unchecked") // Both methods return the type of their receiver.
  private static <T> T committedAt(T value, Write write, long revision) {
    if (value instanceof StoreObject object && object.meta().version() > write.base()) {
      Meta meta = object.meta();
      return (T)
          object.withMeta(
              new Meta(revision, meta.createdAt(), meta.updatedAt(), meta.scope(), meta.owner()));
    }
    return value instanceof Premise.Stated stated ? (T) stated.committedAt(revision) : value;
  }
}

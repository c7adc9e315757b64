package io.swarm4j.internal.records;

import io.swarm4j.SwarmTransaction;
import io.swarm4j.internal.admission.ImagePins;
import io.swarm4j.internal.calls.Backlog;
import io.swarm4j.internal.calls.ControllerGuard;
import io.swarm4j.internal.calls.RecordNames;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.host.CommitOrder;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.host.PendingCommit;
import io.swarm4j.internal.leader.Receipts;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.ReceiptKinds;
import io.swarm4j.store.internal.RecordKind;
import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.write.internal.Premise;
import io.swarm4j.write.internal.RequestContext;
import io.swarm4j.write.internal.RetryGuard;
import io.swarm4j.write.internal.WriteRefusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes one call of {@code Swarm.transact} with optimistic concurrency control.
 *
 * <p>The user's function runs on a snapshot, outside the control loop, and runs again whenever the
 * commit finds that something it read has changed. The commit stores a receipt under the request
 * id, so it can safely be resent if its response is lost. After a conflict, the call waits for its
 * turn at the object that has changed. It fails if other writers still win until its deadline.
 *
 * <p>The steps of a call run sequentially, but not always on the same thread.
 */
public final class TransactCall {

  private final Host user;
  private final Host host;
  private final RecordKind<Payload> kind;
  private final String requestId;
  private final RecordId receipt;
  private final @Nullable String content;
  private final Consumer<? super TransactionApi> work;
  private final Chance chance;
  private volatile RequestContext context;
  private final CompletableFuture<Long> result = new CompletableFuture<>();
  private volatile @Nullable Throwable thrown;
  private volatile @Nullable Premise changedRead;
  private CommitOrder.@Nullable Place place;
  private int conflicts;
  private boolean passedBarrier;
  private boolean hasTurn;

  /**
   * The result of a commit attempt.
   *
   * @param revision the revision at which the transaction was committed, or 0 if a read was stale
   *     and the user's function must run again
   */
  private record Outcome(long revision, List<Premise> premises) implements Premise.Stated {
    @Override
    public Outcome committedAt(long committed) {
      return new Outcome(committed, premises);
    }
  }

  private TransactCall(
      Host user,
      @Nullable String requestId,
      @Nullable String content,
      Consumer<? super TransactionApi> work) {
    this.user = user;
    this.host = Draft.hostFor(user);
    this.chance = host.options().time().newChance();
    this.kind = (requestId == null ? ReceiptKinds.WRITES : ReceiptKinds.REQUESTS).in(user.scope());
    this.requestId = requestId == null ? Long.toHexString(chance.nextLong()) : requestId;
    this.receipt = kind.id(this.requestId);
    this.content = content;
    this.work = work;
    this.context = host.context();
  }

  /**
   * Creates a transaction call with a request id that the user supplied. If the id was used before,
   * the call compares the content of the two requests to tell a retry from a different request.
   *
   * @param content a text that represents the request's content in this comparison, or null to
   *     compare the operations that {@code work} performs
   */
  public static TransactCall of(
      Host user, String requestId, @Nullable String content, Consumer<SwarmTransaction> work) {
    String id = RecordNames.checked("transaction", "requestId", requestId);
    return new TransactCall(user, id, content, work);
  }

  /**
   * Prepares a transaction for which the user has supplied no request id. A random id is generated,
   * which only prevents internal retries from committing the transaction twice.
   */
  public static TransactCall anonymous(Host user, Consumer<TransactionApi> work) {
    return new TransactCall(user, null, "", work);
  }

  /**
   * Starts the transaction on the current thread, and returns a stage that completes with the
   * revision of the commit.
   */
  public CompletionStage<Long> start() {
    return start(kind.name().equals(Receipts.OF_REQUESTS), result);
  }

  /** Starts the transaction before the thread's next ones, and completes with the given outcome. */
  public <T> CompletionStage<T> startInOrder(Supplier<T> outcome) {
    return start(true, result.thenApply(_ -> outcome.get()));
  }

  /**
   * Starts the transaction after the current thread's pending ones.
   *
   * @param ordersLaterCalls whether the thread's next calls must also wait for this one
   */
  private <T> CompletionStage<T> start(boolean ordersLaterCalls, CompletionStage<T> outcome) {
    return host.abandoning(
        host.forUsers(
            UpdateCall.send(() -> {
              host.watches().untilClosed(result);
              guarded(() -> begin(ordersLaterCalls));
              return outcome;
            })),
        context::abandon);
  }

  /**
   * Runs the transaction, waits for the commit, and returns its revision. An exception thrown by
   * the user's function is rethrown unwrapped.
   */
  public long join() {
    UpdateCall.refuseBlocking();
    if (mayOverlookRepeat()) {
      ControllerGuard.refuseWrite();
      awaitBarrier();
    }
    try {
      return host.join(start(false, result));
    } catch (SwarmException failure) {
      if (thrown instanceof RuntimeException own) {
        throw own;
      } else if (thrown instanceof Error own) {
        throw own;
      }
      throw failure;
    }
  }

  /**
   * Runs the user's function on a new snapshot, and commits its writes.
   *
   * @param current whether the local state is known to include every change that was confirmed
   *     before this call began
   */
  private void attempt(boolean current) {
    RuntimeException refusal = conflicts == 0 ? host.backlog().refusal() : null;
    if (refusal != null) {
      result.completeExceptionally(refusal);
      return;
    }
    Draft draft = new Draft(host, context, chance.nextLong());
    StoredRecord earlier = draft.snapshot().record(receipt);
    if (content != null) {
      Payload stated = draft.content().seal("content " + content);
      if (earlier != null) {
        result.complete(repeated(earlier, stated));
        return;
      }
    }
    UpdateCall call = new UpdateCall();
    Throwable failure = run(call, draft);
    Payload fingerprint = draft.content().seal("end");
    if (earlier != null) {
      call.end(false);
      result.complete(repeated(earlier, fingerprint));
    } else if (failure == null) {
      new Commit(call, draft, fingerprint).begin();
    } else {
      call.end(false);
      failed(draft, failure, current);
    }
  }

  private @Nullable Throwable run(UpdateCall call, Draft draft) {
    try {
      call.run(() -> work.accept(new TransactionApi(user, draft, user.scope(), false)));
      return null;
    } catch (Throwable failure) {
      return failure;
    } finally {
      draft.end();
    }
  }

  /**
   * Handles an exception that the application's transaction function has thrown. The function may
   * have failed only because it read an outdated snapshot of the state. The exception is therefore
   * passed to the caller only if the snapshot was up to date. Otherwise the function runs again.
   */
  private void failed(Draft draft, Throwable failure, boolean current) {
    if (current) {
      fail(failure);
      return;
    }
    host.admit(context, tx -> tx.size() == 0 && tx.revision() - 1 == draft.snapshot().revision())
        .whenComplete((unchanged, unavailable) -> {
          if (unavailable != null) {
            result.completeExceptionally(Failures.cause(unavailable));
          } else {
            offLoop(unchanged ? () -> fail(failure) : () -> attempt(true));
          }
        });
  }

  private void begin(boolean ordersLaterCalls) {
    CommitOrder.Place own =
        host.commitOrder()
            .enter(host.scopeId(), context.actor(), ordersLaterCalls && !host.state().isLeading());
    if (own != null) {
      place = own;
      var _ = result.whenComplete((_, _) -> own.leave());
    }
    if (mayOverlookRepeat()) {
      var _ =
          host.state()
              .caughtUp()
              .whenComplete((_, failure) -> offLoop(() -> attempt(failure == null)));
    } else {
      attempt(false);
    }
  }

  /**
   * Returns whether this manager must catch up with the leader before it calls the user's
   * transaction function.
   *
   * <p>If the caller has supplied both a request id and a text that identifies the request's
   * content, a retry of a committed request must not call the function again. The manager
   * recognizes a retry by a record that the first commit has stored. A follower that lags behind
   * may not have received that record yet.
   */
  private boolean mayOverlookRepeat() {
    return !passedBarrier
        && content != null
        && kind.name().equals(Receipts.OF_REQUESTS)
        && !host.state().isLeading();
  }

  /**
   * Blocks until this manager has caught up with the leader. The wait happens on the caller's
   * thread, so that the user's transaction function is first called on that thread.
   */
  private void awaitBarrier() {
    passedBarrier = true;
    try {
      host.join(host.state().caughtUp());
    } catch (UnavailableException noLeader) {
      if (Thread.currentThread().isInterrupted()) {
        throw noLeader;
        // Continues although no leader is available. The commit will wait for a leader. If this
        // request is a retry and was committed before, the commit detects that from the stored
        // record of the earlier commit.
      }
    }
  }

  private void fail(Throwable failure) {
    thrown = failure;
    result.completeExceptionally(failure);
  }

  private void retryInTurn(Premise.Key object) {
    hasTurn = true;
    var _ =
        host.turns()
            .inTurn(
                object,
                context,
                renewed -> {
                  context = renewed;
                  offLoop(() -> attempt(false));
                  return result;
                })
            .exceptionally(failure -> {
              result.completeExceptionally(Failures.cause(failure));
              return 0L;
            });
  }

  /** Commits the writes of one run of the user's function. */
  private final class Commit implements PendingCommit {
    private final UpdateCall call;
    private final Draft draft;
    private final Payload fingerprint;
    private final RetryGuard guard = new RetryGuard();

    Commit(UpdateCall call, Draft draft, Payload fingerprint) {
      this.call = call;
      this.draft = draft;
      this.fingerprint = fingerprint;
    }

    void begin() {
      if (conflicts == 0) {
        var _ = host.backlog().track(Backlog.CALL_BYTES + writes().bytes(), result);
      }
      if (conflicts > 0 || place == null) {
        send();
        return;
      }
      // An abandoned call must release its data at once, even if its lane is stuck.
      context.failWhenAbandoned(result);
      var _ = result.whenComplete((_, _) -> call.end(false));
      place.fill(this);
    }

    @Override
    public Writes writes() {
      return draft.writes();
    }

    @Override
    public RequestContext context() {
      return draft.context();
    }

    @Override
    public <T> CompletionStage<T> submit(RequestContext shared, Function<Transaction, T> request) {
      return host.admit(shared, request);
    }

    @Override
    public boolean isAwaited() {
      return !context.isExpired() && !context.isAbandoned() && !result.isDone();
    }

    @Override
    public void sendAlone() {
      guarded(this::send);
    }

    private void send() {
      Premise.Key contested =
          hasTurn || guard.hasWritten() ? null : draft.firstModified(host.turns()::isTaken);
      if (contested != null) {
        call.end(false);
        conflicts++;
        retryInTurn(contested);
        return;
      }
      draft
          .<Outcome>submit(pins -> tx -> write(tx, pins))
          .whenComplete((outcome, failure) -> {
            Throwable cause = failure == null ? null : Failures.cause(failure);
            if (PendingCommit.isTransient(cause) && isAwaited()) {
              host.watches().loop().schedule(PAUSE, () -> offLoop(this::send));
            } else {
              end(cause == null ? outcome.revision() : 0, cause);
            }
          });
    }

    @Override
    public void end(long revision, @Nullable Throwable failure) {
      call.end(revision != 0);
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (revision != 0) {
        result.complete(revision);
      } else if (!context.mayRetry(++conflicts)) {
        result.completeExceptionally(contended());
      } else if (!hasTurn && changedRead != null) {
        retryInTurn(changedRead.key());
      } else {
        offLoop(() -> attempt(false));
      }
    }

    @Override
    public long writeTo(Transaction tx) {
      return write(tx, ImagePins.NONE).revision();
    }

    private Outcome write(Transaction tx, ImagePins pins) {
      StoredRecord earlier = tx.record(receipt);
      if (earlier != null) {
        return new Outcome(repeated(earlier, fingerprint), List.of());
      }
      guard.requireNotCommitted(tx);
      List<Premise> premises = draft.applyTo(tx, pins);
      if (premises == null) {
        changedRead = draft.firstChangedRead(tx);
        return new Outcome(0, List.of());
      }
      tx.put(kind.record(requestId, fingerprint));
      guard.wrote(tx);
      return new Outcome(tx.revision(), premises);
    }
  }

  private long repeated(StoredRecord earlier, Payload fingerprint) {
    if (!earlier.value().equals(fingerprint)) {
      throw new ConflictException(
          ConflictException.Kind.EXISTS,
          "request id "
              + requestId
              + " was used at "
              + earlier.meta().createdAt()
              + " for a transaction with other content; nothing was changed now. Give each request"
              + " an id of its own");
    }
    return earlier.meta().version();
  }

  private UnavailableException contended() {
    Premise changed = changedRead;
    return new UnavailableException(
        "the data that transaction "
            + requestId
            + " reads was modified before every commit attempt, for a total of "
            + RequestContext.TIMEOUT.toSeconds()
            + " s"
            + (changed == null ? "" : "; " + WriteRefusal.of(changed).ofLastAttempt())
            + "; nothing was changed. Read fewer objects, or try again");
  }

  private void offLoop(Runnable next) {
    host.watches().callbacks().execute(() -> guarded(next));
  }

  private void guarded(Runnable next) {
    try {
      if (!result.isDone()) {
        context.requireAwaited();
        next.run();
      }
    } catch (RuntimeException failure) {
      result.completeExceptionally(failure);
    }
  }
}

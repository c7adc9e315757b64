package io.swarm4j.internal.records;

import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.host.CommitBatch;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.host.PendingCommit;
import io.swarm4j.internal.host.WaitingEnqueues.Caller;
import io.swarm4j.internal.host.WaitingEnqueues.Waiter;
import io.swarm4j.internal.queue.NewRequest;
import io.swarm4j.model.OutcomeUnknownException;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.write.internal.Premise;
import io.swarm4j.write.internal.RequestContext;
import io.swarm4j.write.internal.RequestReceipts;
import io.swarm4j.write.internal.RetryGuard;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Stores the keyless requests that several threads enqueue at about the same time with one write
 * and one receipt.
 *
 * <p>The callers of each scope and user have one batch in flight, and the requests that arrive
 * meanwhile form the next. A lone request is therefore not delayed. If a batch is refused, each
 * caller enqueues its request alone, and so gets the error that concerns it. This class is
 * thread-safe.
 */
public final class SharedEnqueues {

  private record Outcome(List<Premise> premises) implements Premise.Stated {
    @Override
    public Outcome committedAt(long revision) {
      return this;
    }
  }

  private SharedEnqueues() {}

  /**
   * Tries to store a request together with those of other threads.
   *
   * @return a stage that completes with false if the request has certainly not been stored, so that
   *     the caller must enqueue it alone. It completes on the swarm's own threads
   */
  public static CompletionStage<Boolean> store(Host host, NewRequest request) {
    return host.call(context -> {
      // A hook may take any time to answer, and the thread's earlier transactions go first.
      if (request.hasKey()
          || host.chain().reorders()
          || host.commitOrder().hasLane(host.scopeId(), context.actor())
          || !request.fitsItsJob(host.known())) {
        return CompletableFuture.completedFuture(false);
      }
      return UpdateCall.send(() ->
          join(
              host,
              new Waiter(
                  request.size(),
                  tx -> request.store(tx, context.actor(), true),
                  context,
                  new CompletableFuture<>())));
    });
  }

  private static CompletionStage<Boolean> join(Host host, Waiter waiter) {
    host.watches().untilClosed(waiter.result());
    waiter.context().failWhenAbandoned(waiter.result());
    Caller caller = new Caller(host.scopeId(), waiter.context().actor());
    if (!host.commitOrder().waitingEnqueues().addIfBusy(caller, waiter)) {
      new Batch(host, caller, List.of(waiter)).submit();
    }
    return waiter.result();
  }

  /**
   * The requests that share a receipt. A retry omits the requests whose callers have given up, and
   * adds none. Whichever attempt is committed therefore has all requests that are still awaited.
   */
  private static final class Batch {
    private final Host host;
    private final Caller caller;
    private final List<Waiter> waiters;
    private final StoredRecord receipt;
    private final RetryGuard guard;

    /**
     * Whether an earlier attempt has ended without an answer, so that it may still be committed.
     */
    private volatile boolean inDoubt;

    /**
     * Whether a request was refused in the latest run, in which case no retry would help the
     * others.
     */
    private volatile boolean refused;

    Batch(Host host, Caller caller, List<Waiter> waiters) {
      this.host = host;
      this.caller = caller;
      this.waiters = waiters;
      this.receipt = RequestReceipts.of(host.scope(), host.requestIds().nextRandom());
      this.guard = new RetryGuard();
    }

    /** Submits an attempt, which is given up as soon as one of its callers stops waiting. */
    void submit() {
      List<Waiter> awaited = waiters.stream().filter(each -> !each.result().isDone()).toList();
      if (awaited.isEmpty()) {
        end();
        return;
      }
      CompletableFuture<@Nullable Void> abandoned = new CompletableFuture<>();
      for (Waiter waiter : awaited) {
        var _ = waiter.context().abandoned().thenAccept(abandoned::complete);
      }
      RequestContext first = awaited.getFirst().context();
      RequestContext context =
          new RequestContext(first.actor(), first.time(), first.deadline(), abandoned);
      try {
        var _ =
            host.admit(context, tx -> write(tx, awaited))
                .whenComplete((_, failure) -> answered(failure));
      } catch (RuntimeException failure) {
        answered(failure);
      }
    }

    private Outcome write(Transaction tx, List<Waiter> awaited) {
      if (tx.record(receipt.id()) != null) {
        return new Outcome(List.of());
      }
      guard.requireNotCommitted(tx);
      String scope = host.scope();
      TransactionApi.requireLive(tx, scope, null);
      refused = true;
      awaited.forEach(each -> each.store().accept(tx.in(scope)));
      refused = false;
      tx.put(receipt);
      guard.wrote(tx);
      return new Outcome(
          scope.isEmpty()
              ? List.of()
              : List.of(new Premise.Key(Premise.Type.SCOPE, "", "", scope).asIn(tx)));
    }

    private void answered(@Nullable Throwable failure) {
      Throwable cause = failure == null ? null : Failures.cause(failure);
      if (cause == null) {
        waiters.forEach(each -> each.result().complete(true));
      } else if (PendingCommit.isTransient(cause) && !refused) {
        inDoubt = guard.hasWritten();
        waiters.stream()
            .filter(each -> each.context().isExpired())
            .forEach(each -> each.result().completeExceptionally(cause));
        host.watches().loop().schedule(PendingCommit.PAUSE, this::submit);
        return;
      } else if (cause instanceof OutcomeUnknownException) {
        waiters.forEach(each -> each.result().completeExceptionally(cause));
      } else if (inDoubt) {
        UnavailableException unclear =
            new UnavailableException(
                "the request may have been stored, because the leader has not answered, and a further attempt was refused: "
                    + cause.getMessage(),
                cause);
        waiters.forEach(each -> each.result().completeExceptionally(unclear));
      } else {
        waiters.forEach(each -> each.result().complete(false));
      }
      end();
    }

    private void end() {
      List<Waiter> next =
          host.commitOrder()
              .waitingEnqueues()
              .takeNext(caller, CommitBatch.MAX_WRITES, CommitBatch.MAX_BYTES / 2);
      if (!next.isEmpty()) {
        new Batch(host, caller, next).submit();
      }
    }
  }
}

package io.swarm4j.internal.records;

import io.swarm4j.Controller;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.records.ControllerFeedback.Effect;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.StoreTransaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One call of a controller for one record, and the commit of what it writes. Thread-safe. */
public final class ControllerCall {
  private static final ThreadLocal<@Nullable ControllerCall> CURRENT = new ThreadLocal<>();
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Under virtual time, calls that wait for the swarm share one stack. */
  private static final int MAX_NESTED = 32;

  private final Host user;
  private final String kind;
  private final String name;
  private final long seed;

  /**
   * Under virtual time everything else runs on the thread of a controller that waits for the swarm;
   * a loop of its own tells the call apart from that.
   */
  private final @Nullable Loop virtual;

  private final CompletableFuture<@Nullable Duration> result = new CompletableFuture<>();
  private volatile boolean begun;
  private volatile long revision;
  private volatile Effect effect = Effect.NONE;
  private @Nullable Thread thread;
  private boolean cancelled;
  private int depth;

  ControllerCall(Host user, String kind, String name, long seed) {
    this.user = user;
    this.kind = kind;
    this.name = name;
    this.seed = seed;
    this.virtual =
        user.options().time() instanceof VirtualTime time ? time.newLoop("controller") : null;
  }

  /**
   * Refuses a write that a controller makes past its transaction.
   *
   * @throws ConflictException if the caller is a controller
   */
  public static void refuseWrite() {
    ControllerCall call = CURRENT.get();
    if (call != null && (call.virtual == null || call.virtual.isCurrent())) {
      throw new ConflictException(
          "the controller of kind "
              + call.kind
              + " may write only through its transaction, because other writes could take effect"
              + " after its leadership has ended");
    }
  }

  /**
   * Calls the controller on a thread that may block.
   *
   * @param fence asked within the commit
   * @return completes with the delay after which the next call is due; null if none is
   */
  CompletionStage<@Nullable Duration> start(Controller controller, BooleanSupplier fence) {
    Executor executor = virtual == null ? user.watches().callbacks() : virtual;
    executor.execute(() -> run(controller, fence));
    return result;
  }

  private void run(Controller controller, BooleanSupplier fence) {
    ControllerCall outer = CURRENT.get();
    depth = outer == null ? 0 : outer.depth + 1;
    if (virtual != null && depth > MAX_NESTED) {
      virtual.schedule(PAUSE, () -> run(controller, fence));
      return;
    }
    try {
      Draft draft = reconcile(controller);
      if (draft != null && draft.hasWrites()) {
        commit(draft, fence);
      } else {
        result.complete(draft == null ? null : draft.again());
      }
    } catch (Throwable failure) {
      result.completeExceptionally(failure);
      if (virtual != null && failure instanceof AssertionError broken) {
        throw broken; // a failed assertion or invariant ends the test
      }
    }
  }

  private @Nullable Draft reconcile(Controller controller) throws Exception {
    begun = true;
    Draft draft = new Draft(Draft.hostFor(user), user.context().as("controller " + kind), seed);
    if (!enter()) {
      return null;
    }
    ControllerCall outer = CURRENT.get();
    CURRENT.set(this);
    try {
      controller.reconcile(name, new TransactionApi(user, draft, user.scope(), true));
      return draft;
    } finally {
      CURRENT.set(outer);
      draft.end();
      leave();
    }
  }

  private void commit(Draft draft, BooleanSupplier fence) {
    draft
        .<Optional<Duration>>submit(
            pins ->
                tx -> {
                  if (!fence.getAsBoolean()) {
                    return Optional.of(PAUSE); // until this term is seen to be over
                  }
                  StoreTransaction whole = (StoreTransaction) Confinement.whole(tx);
                  int start = whole.size();
                  boolean done = draft.applyTo(tx, pins) != null;
                  effect = effect(whole.journal().subList(start, whole.size()));
                  revision = effect == Effect.NONE ? 0 : tx.revision();
                  return Optional.ofNullable(done ? draft.again() : Duration.ZERO);
                })
        .whenComplete(
            (again, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
              } else {
                result.complete(again.orElse(null));
              }
            });
  }

  private static Effect effect(List<Change> changes) {
    if (changes.isEmpty()) {
      return Effect.NONE;
    }
    return changes.stream().allMatch(change -> change.latest() instanceof StoredRecord)
        ? Effect.RECORDS
        : Effect.OBJECTS;
  }

  /** What it has changed, once it has succeeded. */
  Effect effect() {
    return effect;
  }

  /** The revision of its writes, known before they are committed; 0 without any. */
  long revision() {
    return revision;
  }

  /** Whether it may have taken its snapshot. */
  boolean hasBegun() {
    return begun;
  }

  private synchronized boolean enter() {
    thread = virtual == null && !cancelled ? Thread.currentThread() : null;
    return !cancelled;
  }

  private synchronized void leave() {
    if (thread != null) {
      Thread.interrupted(); // it was meant for this call, not for the thread's next one
    }
    thread = null;
  }

  synchronized void cancel() {
    cancelled = true;
    if (thread != null) {
      thread.interrupt();
    }
  }

  /** Shows in a log where the call is now. */
  synchronized Throwable where() {
    Throwable where = new Throwable("the controller is here");
    where.setStackTrace(thread == null ? new StackTraceElement[0] : thread.getStackTrace());
    return where;
  }
}

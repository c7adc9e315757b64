package io.swarm4j.internal.records;

import io.swarm4j.Controller;
import io.swarm4j.internal.calls.ControllerGuard;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.records.ControllerFeedback.Effect;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.StoreTransaction;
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

/**
 * One invocation of a user's controller for one record, followed by the commit of the controller's
 * writes.
 *
 * <p>The controller runs on a thread that may block, and only fills a {@link Draft}. The commit
 * checks that the manager is still the leader and that nothing the controller read has changed. A
 * slow controller therefore never blocks the control loop, but its writes may be discarded.
 *
 * <p>This class is thread-safe.
 */
public final class ControllerCall {
  private static final Duration PAUSE = Duration.ofMillis(100);

  /**
   * The maximum number of controller calls that may be nested on one stack. Calls nest only under
   * virtual time, where a controller that waits for the swarm lets other controller calls run on
   * its thread. A call that would exceed the limit is postponed.
   */
  private static final int MAX_NESTED = 32;

  private final Host user;
  private final String kind;
  private final String name;
  private final long seed;

  /**
   * The event loop that runs this invocation of the controller in a simulation with virtual time,
   * or null under real time.
   */
  private final @Nullable Loop virtual;

  private final CompletableFuture<@Nullable Duration> result = new CompletableFuture<>();
  private volatile boolean begun;
  private volatile long revision;
  private volatile Effect effect = Effect.NONE;
  private @Nullable Thread thread;
  private boolean cancelled;

  ControllerCall(Host user, String kind, String name, long seed) {
    this.user = user;
    this.kind = kind;
    this.name = name;
    this.seed = seed;
    this.virtual =
        user.options().time() instanceof VirtualTime time ? time.newLoop("controller") : null;
  }

  /**
   * Runs the user's controller once on a thread that may block, and then commits the writes that
   * the controller has made.
   *
   * @param fence is evaluated within the commit; if it returns false, the writes are discarded
   * @return a stage that completes with the delay after which the controller must run again, or
   *     with null if it need not run again
   */
  CompletionStage<@Nullable Duration> start(Controller controller, BooleanSupplier fence) {
    Executor executor = virtual == null ? user.watches().callbacks() : virtual;
    executor.execute(() -> run(controller, fence));
    return result;
  }

  private void run(Controller controller, BooleanSupplier fence) {
    int depth = ControllerGuard.nextDepth();
    if (virtual != null && depth > MAX_NESTED) {
      virtual.schedule(PAUSE, () -> run(controller, fence));
      return;
    }
    try {
      Draft draft = reconcile(controller, depth);
      if (draft != null && draft.hasWrites()) {
        commit(draft, fence);
      } else {
        result.complete(draft == null ? null : draft.again());
      }
    } catch (Throwable failure) {
      result.completeExceptionally(failure);
      if (virtual != null && failure instanceof AssertionError broken) {
        // In a simulation with virtual time, rethrows the controller's assertion error so that the
        // test fails.
        throw broken;
      }
    }
  }

  private @Nullable Draft reconcile(Controller controller, int depth) throws Exception {
    begun = true;
    Draft draft = new Draft(Draft.hostFor(user), user.context().as("controller " + kind), seed);
    if (!enter()) {
      return null;
    }
    try {
      return new ControllerGuard(kind, virtual, depth)
          .during(() -> {
            controller.reconcile(name, new TransactionApi(user, draft, user.scope(), true));
            return draft;
          });
    } finally {
      draft.end();
      leave();
    }
  }

  private void commit(Draft draft, BooleanSupplier fence) {
    draft
        .<Optional<Duration>>submit(pins ->
            tx -> {
              if (!fence.getAsBoolean()) {
                // Discards the controller's writes, because this manager may no longer be the
                // leader. The controller is called again after a pause, until the loss of
                // leadership has been detected.
                return Optional.of(PAUSE);
              }
              StoreTransaction whole = (StoreTransaction) Confinement.whole(tx);
              int start = whole.size();
              boolean done = draft.applyTo(tx, pins) != null;
              effect = effect(whole.journal().subList(start, whole.size()));
              revision = effect == Effect.NONE ? 0 : tx.revision();
              return Optional.ofNullable(done ? draft.again() : Duration.ZERO);
            })
        .whenComplete((again, failure) -> {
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

  /**
   * Returns what this invocation of the user's controller has changed. It changed either nothing,
   * or only user-defined records in the store, or other objects such as services. The result is
   * valid once the invocation has succeeded.
   */
  Effect effect() {
    return effect;
  }

  /**
   * Returns the store revision of the writes that the controller made in this invocation, or 0 if
   * it wrote nothing. The revision is available before the writes are committed.
   */
  long revision() {
    return revision;
  }

  /**
   * Returns whether this invocation of the user's controller has started. If it has, it may already
   * have taken its snapshot of the swarm's state.
   */
  boolean hasBegun() {
    return begun;
  }

  private synchronized boolean enter() {
    thread = virtual == null && !cancelled ? Thread.currentThread() : null;
    return !cancelled;
  }

  private synchronized void leave() {
    if (thread != null) {
      // Clear a pending interrupt, so that it does not affect the thread's next task.
      Thread.interrupted();
    }
    thread = null;
  }

  synchronized void cancel() {
    cancelled = true;
    if (thread != null) {
      thread.interrupt();
    }
  }

  /**
   * Returns a throwable with the current stack trace of the controller's thread, for logging a slow
   * call.
   */
  synchronized Throwable where() {
    Throwable where = new Throwable("the controller is here");
    where.setStackTrace(thread == null ? new StackTraceElement[0] : thread.getStackTrace());
    return where;
  }
}

package io.swarm4j.internal.api;

import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.StateAccess;
import io.swarm4j.store.View;
import io.swarm4j.stream.SerialWork;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Waits until the committed state satisfies a condition. The condition may be a user's, so it is
 * tested where it can block, one test at a time.
 */
final class ConditionWait {
  private final StateAccess state;
  private final Predicate<View> condition;
  private final CompletableFuture<Boolean> result;
  private final CompletableFuture<?> caughtUp;
  private volatile boolean late;

  ConditionWait(StateAccess state, Predicate<View> condition, CompletableFuture<Boolean> result) {
    this.state = state;
    this.condition = condition;
    this.result = result;
    this.caughtUp = state.caughtUp().toCompletableFuture();
  }

  /** Completes the result with whether the condition came to hold in time. */
  void begin(Loop loop, Executor callbacks, Duration timeout) {
    long start = state.known().revision();
    boolean current = caughtUp.isDone();
    if (current && condition.test(state.known())) {
      result.complete(true);
      return;
    }
    SerialWork tests = new SerialWork(callbacks, this::test);
    AutoCloseable watch =
        EndlessWatch.begin(state, loop, start, commit -> tests.wake(), gap -> tests.wake());
    if (!current) {
      var unused = caughtUp.whenComplete((done, failure) -> tests.wake());
    }
    Timer limit =
        loop.schedule(
            timeout,
            () -> {
              late = true;
              tests.wake();
            });
    var unused =
        result.whenComplete(
            (done, failure) -> {
              limit.cancel();
              Closeables.quietly(watch);
            });
  }

  private void test() {
    boolean last = late;
    if (result.isDone() || !(last || caughtUp.isDone())) {
      return;
    }
    try {
      boolean holds = condition.test(state.known());
      if (holds || last) {
        result.complete(holds);
      }
    } catch (RuntimeException | Error failure) {
      if (last) { // until then it may fail for lack of what it waits for
        result.completeExceptionally(failure);
      }
    }
  }
}

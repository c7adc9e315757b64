package io.swarm4j.internal.host;

import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import io.swarm4j.stream.internal.SerialWork;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Waits until the committed state satisfies a condition. The condition may be user code, so it is
 * evaluated on a thread that may block, and never concurrently with itself.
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

  /**
   * Starts waiting. The result completes with true once the condition holds, or with false if it
   * still does not hold after the timeout.
   */
  void begin(Loop loop, Executor callbacks, Duration timeout) {
    long start = state.known().revision();
    boolean current = caughtUp.isDone();
    if (current && condition.test(state.known())) {
      result.complete(true);
      return;
    }
    SerialWork tests = new SerialWork(callbacks, this::test);
    AutoCloseable watch =
        EndlessWatch.begin(state, loop, start, _ -> tests.wake(), _ -> tests.wake());
    if (!current) {
      var _ = caughtUp.whenComplete((_, _) -> tests.wake());
    }
    Timer limit =
        loop.schedule(
            timeout,
            () -> {
              late = true;
              tests.wake();
            });
    var _ =
        result.whenComplete((_, _) -> {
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
    } catch (Throwable failure) {
      // Reports an exception only from the last evaluation. Earlier exceptions are ignored, because
      // the condition may read an object that does not exist yet.
      if (last) {
        result.completeExceptionally(failure);
      }
    }
  }
}

package io.swarm4j.docker;

import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of idempotent calls to the container engine, which are retried with exponential backoff
 * while the engine fails.
 *
 * <p>A waiting call does not occupy a thread, and the number of concurrent calls is limited. A hung
 * engine therefore ties up only a bounded number of threads, however many containers it has. This
 * class is thread-safe, and its methods do not block.
 */
final class BackoffRetryQueue {
  private static final Logger LOG = LoggerFactory.getLogger(BackoffRetryQueue.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(10);
  private static final double JITTER = 0.2;

  /** The number of consecutive failures of a call at which a warning is logged. */
  private static final int WARN_AFTER_FAILURES = 4;

  private final int maxConcurrentCalls;
  private final Duration overdueAfter;
  private final Executor work;
  private final Loop loop;
  private final Chance chance;
  private final BooleanSupplier engineReachable;
  private final Set<Call<?>> open = ConcurrentHashMap.newKeySet();
  private final ArrayDeque<Call<?>> due = new ArrayDeque<>();
  private int callsInFlight;

  /**
   * Creates an empty queue.
   *
   * @param maxConcurrentCalls the maximum number of concurrent calls
   * @param overdueAfter how long a call may be pending before {@link #trouble} reports it
   * @param work the executor that runs the blocking calls
   * @param chance the source of jitter, which is used only on {@code loop}
   * @param engineReachable returns whether the engine is reachable. Calls are held back while it
   *     returns false, and the owner must call {@link #tryNow} when the engine is back
   */
  BackoffRetryQueue(
      int maxConcurrentCalls,
      Duration overdueAfter,
      Executor work,
      Loop loop,
      Chance chance,
      BooleanSupplier engineReachable) {
    this.maxConcurrentCalls = maxConcurrentCalls;
    this.overdueAfter = overdueAfter;
    this.work = work;
    this.loop = loop;
    this.chance = chance;
    this.engineReachable = engineReachable;
  }

  /**
   * Queues a call and returns its result. The call is retried only if the engine was unreachable or
   * did not answer.
   */
  <T> CompletionStage<T> get(String what, Supplier<T> call) {
    return begin(new Call<>(what, call, EngineFailures::isOutage, () -> true));
  }

  /**
   * Queues a call that must eventually succeed, and returns its result. The call is retried if the
   * engine did not answer, and also if the engine reported an internal error.
   *
   * @param what a description of the call for messages, such as {@code SIGTERM to web.1}
   * @param wanted checked after each failure. If it returns false, the result fails with that
   *     failure instead of being retried
   */
  <T> CompletionStage<T> getRetryingServerErrors(
      String what, Supplier<T> call, BooleanSupplier wanted) {
    return begin(new Call<>(what, call, EngineFailures::isRetryable, wanted));
  }

  private <T> CompletionStage<T> begin(Call<T> call) {
    open.add(call);
    loop.execute(() -> enqueue(call));
    return call.answer;
  }

  /**
   * Starts the queued calls to the container engine that were postponed because the engine was
   * unreachable.
   */
  void tryNow() {
    loop.execute(this::pump);
  }

  /**
   * Returns a message for the node's status if any call to the container engine has been pending
   * for too long, and otherwise an empty string. The message names the oldest such call, and says
   * how many others there are.
   */
  String trouble() {
    Instant notable = loop.now().minus(overdueAfter);
    List<Call<?>> old =
        open.stream()
            .filter(call -> call.since.isBefore(notable))
            .sorted(Comparator.<Call<?>, Instant>comparing(call -> call.since))
            .toList();
    if (old.isEmpty()) {
      return "";
    }
    Call<?> oldest = old.get(0);
    String others = old.size() == 1 ? "" : " (and " + (old.size() - 1) + " more)";
    return "the node has been waiting for the container engine to complete "
        + oldest.what
        + others
        + " since "
        + oldest.since
        + ": "
        + oldest.trouble;
  }

  private void enqueue(Call<?> call) {
    due.add(call);
    pump();
  }

  private void pump() {
    while (callsInFlight < maxConcurrentCalls && !due.isEmpty() && engineReachable.getAsBoolean()) {
      callsInFlight++;
      Call<?> next = due.remove();
      try {
        work.execute(next);
      } catch (RejectedExecutionException closed) {
        callsInFlight--;
        next.fail(closed);
      }
    }
  }

  /**
   * One queued call, together with its retry state. Any thread may read its description and its
   * latest error.
   */
  private final class Call<T> implements Runnable {
    private final String what;
    private final Supplier<T> call;
    private final Predicate<Throwable> passes;
    private final BooleanSupplier wanted;
    private final Instant since = loop.now();
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private volatile String trouble = "no answer yet";
    private Duration pause = FIRST_PAUSE;
    private int failures;

    Call(String what, Supplier<T> call, Predicate<Throwable> passes, BooleanSupplier wanted) {
      this.what = what;
      this.call = call;
      this.passes = passes;
      this.wanted = wanted;
    }

    @Override
    public void run() {
      try {
        T found = call.get();
        afterwards(() -> succeed(found));
      } catch (Throwable failure) {
        afterwards(() -> failed(failure));
      }
    }

    private void afterwards(Runnable step) {
      loop.execute(
          () -> {
            callsInFlight--;
            step.run();
            pump();
          });
    }

    private void succeed(T found) {
      open.remove(this);
      answer.complete(found);
    }

    private void fail(Throwable failure) {
      open.remove(this);
      answer.completeExceptionally(failure);
    }

    private void failed(Throwable failure) {
      if (!passes.test(failure) || !wanted.getAsBoolean()) {
        fail(failure);
        return;
      }
      trouble = EngineFailures.text(failure);
      LOG.debug("{} failed and will be retried", what, failure);
      if (++failures == WARN_AFTER_FAILURES) {
        LOG.warn(
            "the container engine has repeatedly failed to complete {}, which is still being"
                + " retried: {}",
            what,
            trouble);
      }
      loop.schedule(chance.jitter(pause, JITTER), () -> enqueue(this));
      Duration longer = pause.multipliedBy(2);
      pause = longer.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : longer;
    }
  }
}

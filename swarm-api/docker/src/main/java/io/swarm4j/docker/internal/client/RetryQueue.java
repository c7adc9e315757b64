package io.swarm4j.docker.internal.client;

import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A queue of idempotent calls to the container engine, which are retried with exponential backoff
 * while the engine fails.
 *
 * <p>A waiting call does not occupy a thread, and the number of concurrent calls is limited. A hung
 * engine therefore ties up only a bounded number of threads, however many containers it has. This
 * class is thread-safe, and its methods do not block.
 */
public final class RetryQueue {

  private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  /** The longest pause for a call that the engine keeps refusing, which can last for days. */
  private static final Duration MAX_PAUSE_IF_REFUSED = Duration.ofMinutes(1);

  private static final String NO_ANSWER = "no answer yet";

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
  public RetryQueue(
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
   * Queues a call that is retried after any failure, and returns its result. The result fails only
   * if the runtime is closed first.
   *
   * @param refused receives each error with which the engine answers, on the loop. The caller
   *     reports these errors, so {@link #trouble} covers only the time without an answer
   */
  public <T> CompletionStage<T> getRetryingAllErrors(
      String what, Supplier<T> call, Consumer<Throwable> refused) {
    return begin(new Call<>(what, call, failure -> !isClosing(failure), () -> true, refused));
  }

  private static boolean isClosing(Throwable failure) {
    return failure instanceof InterruptedException || failure instanceof RejectedExecutionException;
  }

  /**
   * Queues a call that must eventually succeed, and returns its result. The call is retried if the
   * engine did not answer, and also if the engine reported an internal error.
   *
   * @param what a description of the call for messages, such as {@code SIGTERM to web.1}
   * @param wanted checked after each failure. If it returns false, the result fails with that
   *     failure instead of being retried
   */
  public <T> CompletionStage<T> getRetryingServerErrors(
      String what, Supplier<T> call, BooleanSupplier wanted) {
    return begin(new Call<>(what, call, EngineFailures::isRetryable, wanted, null));
  }

  private <T> CompletionStage<T> begin(Call<T> call) {
    open.add(call);
    loop.execute(() -> enqueue(call));
    return call.answer;
  }

  /**
   * Starts the queued calls to the container engine that were postponed because the engine was
   * unreachable. Also retries the calls that the engine has refused, because the cause may have
   * gone away with the outage.
   */
  public void tryNow() {
    loop.execute(() -> {
      open.forEach(Call::hurry);
      pump();
    });
  }

  /**
   * Returns a message for the node's status if any call to the container engine has been pending
   * for too long, and otherwise an empty string. The message names the oldest such call, and says
   * how many others there are.
   */
  public String trouble() {
    Instant notable = loop.now().minus(overdueAfter);
    List<Call<?>> old =
        open.stream()
            .filter(call -> call.afterRefusal == null && call.since.isBefore(notable))
            .sorted(Comparator.<Call<?>, Instant>comparing(call -> call.since))
            .toList();
    if (old.isEmpty()) {
      return "";
    }
    Call<?> oldest = old.getFirst();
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
    private final Predicate<Throwable> retryable;
    private final BooleanSupplier wanted;
    private final @Nullable Consumer<Throwable> refused;
    private final Retry retry;
    private final Retry retryIfRefused;
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private volatile Instant since = loop.now();
    private volatile String trouble = NO_ANSWER;

    /** The timer of the next attempt while the call pauses after a refusal, and otherwise null. */
    private volatile @Nullable Timer afterRefusal;

    Call(
        String what,
        Supplier<T> call,
        Predicate<Throwable> retryable,
        BooleanSupplier wanted,
        @Nullable Consumer<Throwable> refused) {
      this.what = what;
      this.call = call;
      this.retryable = retryable;
      this.wanted = wanted;
      this.refused = refused;
      this.retry = new Retry(what, MAX_PAUSE, chance);
      this.retryIfRefused = new Retry(what, MAX_PAUSE_IF_REFUSED, chance);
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
      loop.execute(() -> {
        callsInFlight--;
        step.run();
        pump();
      });
    }

    private void succeed(T found) {
      open.remove(this);
      retry.succeeded();
      retryIfRefused.succeeded();
      answer.complete(found);
    }

    private void fail(Throwable failure) {
      open.remove(this);
      answer.completeExceptionally(failure);
    }

    private void failed(Throwable failure) {
      if (!retryable.test(failure) || !wanted.getAsBoolean()) {
        fail(failure);
      } else if (refused != null && !EngineFailures.isOutage(failure)) {
        afterRefusal = loop.schedule(retryIfRefused.failed(failure), this::askAgain);
        refused.accept(failure);
      } else {
        trouble = EngineFailures.text(failure);
        loop.schedule(retry.failed(failure), () -> enqueue(this));
      }
    }

    private void askAgain() {
      since = loop.now();
      trouble = NO_ANSWER;
      afterRefusal = null;
      retry.resetPause();
      enqueue(this);
    }

    private void hurry() {
      Timer waiting = afterRefusal;
      if (waiting != null) {
        waiting.cancel();
        retryIfRefused.resetPause();
        askAgain();
      }
    }
  }
}

package io.swarm4j.internal.calls;

import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets conflicting requests retry one at a time, in the order of their arrival. If all losers of a
 * conflict retried at once, only one would succeed in each round.
 *
 * <p>Each contested object has a <em>line</em> for as long as a request waits for it. Waiting in a
 * line that moves does not count against a request's deadline. This class is thread-safe.
 */
public final class Turns implements AutoCloseable {
  /**
   * A busy line pauses after this time. The requests of other processes take longer to reach the
   * leader, and could otherwise never win.
   */
  private static final Duration PAUSE_AFTER = Duration.ofSeconds(1);

  /** The next request begins after this time, even if a user's function still blocks. */
  private static final Duration MAX_TURN = Duration.ofSeconds(5);

  private static final int MIN_PAUSE_MILLIS = 20;
  private static final int MAX_PAUSE_MILLIS = 500;
  private static final int TURNS_PER_PAUSE = 4;

  private final Loop loop;
  private final Executor executor;
  private final Map<Object, Line> lines = new ConcurrentHashMap<>();
  private final AtomicLong progress = new AtomicLong();
  private boolean closed;

  private static final class Line {
    /** The turns that have not begun. */
    final ArrayDeque<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();

    MonotonicTime moved;
    MonotonicTime paused;

    Line(MonotonicTime now) {
      moved = now;
      paused = now;
    }
  }

  /** Creates an instance that begins the turns of waiting requests on {@code executor}. */
  public Turns(Loop loop, Executor executor) {
    this.loop = loop;
    this.executor = executor;
  }

  /** Checks whether a request has the turn for an object. */
  public boolean isTaken(Object key) {
    return lines.containsKey(key);
  }

  /** Returns the number of requests that the swarm has answered in their turns. */
  public long progress() {
    return progress.get();
  }

  /**
   * Runs a request once the earlier requests for the same object have ended.
   *
   * @param request gets the context with the deadline of its turn
   */
  public <R> CompletionStage<R> inTurn(
      Object key, RequestContext context, Function<RequestContext, CompletionStage<R>> request) {
    CompletableFuture<Boolean> turn = enter(key);
    boolean waits = !turn.isDone();
    AtomicReference<Timer> lapse = new AtomicReference<>(Timer.NONE);
    AtomicBoolean holds = new AtomicBoolean(true);
    Consumer<Boolean> end = answered -> leave(key, answered, holds.getAndSet(false));
    return turn.thenCompose(
            moving -> {
              context.requireAwaited();
              if (!moving && context.isExpired()) {
                throw new UnavailableException(
                    "the request has waited behind conflicting requests, none of which succeeded for "
                        + RequestContext.TIMEOUT.toSeconds()
                        + " s; nothing was changed, so try again");
              }
              RequestContext own = waits && moving ? context.renewed() : context;
              lapse.set(loop.schedule(MAX_TURN, () -> end.accept(false)));
              return request.apply(own);
            })
        .whenComplete((_, failure) -> {
          Objects.requireNonNull(lapse.get()).cancel();
          end.accept(failure == null || !(Failures.cause(failure) instanceof UnavailableException));
        });
  }

  /** Returns a turn, which completes with whether its line has moved within a request's timeout. */
  private synchronized CompletableFuture<Boolean> enter(Object key) {
    if (closed) {
      return CompletableFuture.failedFuture(new UnavailableException(StateAccess.CLOSED));
    }
    Line line = lines.putIfAbsent(key, new Line(MonotonicTime.now(loop)));
    if (line == null) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    line.waiting.add(turn);
    return turn;
  }

  /**
   * Records the end of a request or of its turn.
   *
   * @param holds whether the request still has the turn, which then passes to the next request
   */
  private synchronized void leave(Object key, boolean answered, boolean holds) {
    Line line = lines.get(key);
    if (line == null || (holds && line.waiting.isEmpty())) {
      lines.remove(key);
      return;
    }
    MonotonicTime now = MonotonicTime.now(loop);
    Duration last = line.moved.until(now);
    if (answered) {
      line.moved = now;
      progress.incrementAndGet();
    }
    if (!holds) {
      return;
    }

    boolean moving = answered || last.compareTo(RequestContext.TIMEOUT) < 0;
    Runnable next = () -> executor.execute(() -> begin(line, moving));
    if (answered && now.isAfter(line.paused.plus(PAUSE_AFTER))) {
      Duration pause =
          Duration.ofMillis(
              Math.clamp(TURNS_PER_PAUSE * last.toMillis(), MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
      line.paused = now.plus(pause);
      loop.schedule(pause, next);
    } else {
      next.run();
    }
  }

  private void begin(Line line, boolean moving) {
    CompletableFuture<Boolean> turn;
    synchronized (this) {
      turn = line.waiting.poll();
    }
    if (turn != null) {
      turn.complete(moving);
    }
  }

  /** Fails all requests that wait. */
  @Override
  public void close() {
    List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    synchronized (this) {
      closed = true;
      for (Line line : lines.values()) {
        waiting.addAll(line.waiting);
        line.waiting.clear();
      }
      lines.clear();
    }
    waiting.forEach(
        turn -> turn.completeExceptionally(new UnavailableException(StateAccess.CLOSED)));
  }
}

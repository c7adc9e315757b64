package io.swarm4j.engine.internal.dashboard;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.internal.explain.Judgements;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Makes the {@linkplain Frame frames} of the present, and keeps the recent ones.
 *
 * <p>A browser opens only six connections to a server, for all its tabs together. A page therefore
 * holds no stream, but polls for the changes since its last frame. Polling also lets a judgement
 * follow the clock, and changes of other objects. All pages share the frames, so that further tabs
 * cost little. The frames are confined to one loop, and this class is thread-safe.
 */
final class Frames {
  private static final int MAX_KEPT = 64;

  /** The minimum time for which a frame is reused while the state is unchanged. */
  private static final Duration FRESH = Duration.ofMillis(400);

  /** A frame is reused for at least this multiple of the time that it took to make. */
  private static final int REST = 4;

  /** Replaces {@link #REST} while the state is unchanged, so that only the clock can matter. */
  private static final int IDLE_REST = 30;

  /** The time without a request after which the frames are dropped. */
  private static final Duration IDLE = Duration.ofMinutes(1);

  private final Swarm swarm;
  private final boolean output;
  private final Loop loop;
  private final ArrayDeque<Frame> kept = new ArrayDeque<>();
  private long madeAt;
  private long cost;
  private Timer cleanup = Timer.NONE;

  /** Creates an instance that works on {@code loop}, which the caller owns. */
  Frames(Swarm swarm, boolean output, Loop loop) {
    this.swarm = swarm;
    this.output = output;
    this.loop = loop;
  }

  /** Returns the changes since the frame with the given id, or all objects if it is unknown. */
  CompletionStage<Response> since(String id) {
    return CompletableFuture.supplyAsync(
        () -> {
          cleanup.cancel();
          cleanup = loop.schedule(IDLE, kept::clear);
          Frame known = kept.stream().filter(each -> each.id().equals(id)).findAny().orElse(null);
          return newest().since(known, swarm.time().now());
        },
        loop);
  }

  private Frame newest() {
    Frame last = kept.peekLast();
    long begin = loop.nanoTime();
    Judgements judged = SwarmInternals.judgementsOf(swarm);
    boolean sameState = last != null && last.view().revision() == judged.view().revision();
    long reuse = sameState ? Math.max(IDLE_REST * cost, FRESH.toNanos()) : REST * cost;
    if (last != null && begin - madeAt < reuse) {
      return last;
    }
    Frame next = Frame.of(judged, false, output, last == null ? Map.of() : last.objects());
    madeAt = loop.nanoTime();
    cost = madeAt - begin;
    if (last != null && sameState && last.objects().equals(next.objects())) {
      return last;
    }
    kept.addLast(next);
    if (kept.size() > MAX_KEPT) {
      kept.removeFirst();
    }
    return next;
  }
}

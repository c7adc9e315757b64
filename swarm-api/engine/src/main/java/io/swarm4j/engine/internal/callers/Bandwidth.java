package io.swarm4j.engine.internal.callers;

import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.http.Sink;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.ForwardingSink;
import io.swarm4j.store.internal.HeapShare;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Paces the streams and large answers of one scope, and bounds the bytes that wait for its clients
 * in the manager's memory. Thread-safe.
 */
final class Bandwidth {
  /** From here on, scopes that are behind wait; one scope alone from half of it. */
  private static final long MAX_UNSENT = HeapShare.of(16, 4 << 20, 1 << 30);

  /** Answers up to this size are sent at once. */
  private static final int SMALL = 256 << 10;

  private static final Duration RETRY = Duration.ofMillis(20);

  /** A client that takes nothing for so long is cut off, if the room is needed. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private final Loop loop;
  private final RateLimiter rate;
  private final AtomicLong unsent = new AtomicLong();
  private final AtomicLong unsentOfAll;

  Bandwidth(Loop loop, AtomicLong unsentOfAll) {
    this.loop = loop;
    this.rate = new RateLimiter(loop.nanoTime());
    this.unsentOfAll = unsentOfAll;
  }

  /**
   * The same response within the scope's limits.
   *
   * @throws ApiException 429 if it is large and cannot wait
   */
  Response limit(Response response) {
    if (response instanceof Response.Streamed streamed) {
      return new Response.Streamed(
          streamed.status(),
          streamed.headers(),
          sink -> streamed.source().start(new PacedSink(sink)));
    }
    if (!(response instanceof Response.Whole whole) || whole.body().length <= SMALL) {
      return response;
    }
    if (isFull()) {
      throw new ApiException(
          429, "too many large answers wait for their clients at this manager; try again");
    }
    Runnable release = hold(whole.body().length);
    AtomicBoolean started = new AtomicBoolean(); // never, if the client has gone
    loop.schedule(STALL_TIMEOUT, releaseUnless(started, release));
    return new Response.Streamed(
        whole.status(),
        whole.headers(),
        sink -> {
          started.set(true);
          sink.whenEnded(release);
          send(whole.body(), 0, new PacedSink(sink));
        });
  }

  private static Runnable releaseUnless(AtomicBoolean started, Runnable release) {
    return () -> {
      if (!started.get()) {
        release.run();
      }
    };
  }

  /** In pieces, since the channel copies what it is given. These bytes are counted already. */
  private static void send(byte[] body, int from, PacedSink sink) {
    int to = Math.min(body.length, from + SMALL / 4);
    if (from == to || sink.ended) {
      sink.end();
    } else {
      sink.write(Arrays.copyOfRange(body, from, to));
      sink.client.whenReady(() -> send(body, to, sink));
    }
  }

  /** A scope whose clients keep up never waits for those of others. */
  private boolean isFull() {
    return unsent.get() > (unsentOfAll.get() > MAX_UNSENT ? 0 : MAX_UNSENT / 2);
  }

  /** Counts bytes until the result is run, once or more often. */
  private Runnable hold(long bytes) {
    unsent.addAndGet(bytes);
    unsentOfAll.addAndGet(bytes);
    AtomicLong held = new AtomicLong(bytes);
    return () -> {
      long freed = held.getAndSet(0);
      unsent.addAndGet(-freed);
      unsentOfAll.addAndGet(-freed);
    };
  }

  /** Is ready when the client is, the scope is within its rate, and there is room. */
  private final class PacedSink extends ForwardingSink {
    private final Sink client;
    private final AtomicLong writes = new AtomicLong();
    private final AtomicBoolean watched = new AtomicBoolean();
    private volatile boolean ended;

    PacedSink(Sink client) {
      super(client);
      this.client = client;
      client.whenEnded(() -> ended = true);
    }

    @Override
    public boolean write(byte[] bytes) {
      writes.incrementAndGet();
      boolean inTime = rate.streamed(bytes.length, loop.nanoTime()).isZero();
      if (client.write(bytes)) {
        return inTime;
      }
      client.whenReady(hold(bytes.length));
      if (!watched.getAndSet(true)) {
        watch(writes.get());
      }
      return false;
    }

    private void watch(long seen) {
      loop.schedule(
          STALL_TIMEOUT,
          () -> {
            if (writes.get() == seen && client.pending() > 0 && isFull()) {
              client.abort();
            } else if (!ended) {
              watch(writes.get());
            }
          });
    }

    @Override
    public void whenReady(Runnable action) {
      client.whenReady(
          () -> {
            Duration wait = rate.delay(loop.nanoTime());
            if (ended || (wait.isZero() && !isFull())) {
              action.run();
            } else {
              loop.schedule(wait.compareTo(RETRY) > 0 ? wait : RETRY, () -> whenReady(action));
            }
          });
    }

    @Override
    public void awaitReady() {
      CountDownLatch ready = new CountDownLatch(1);
      whenReady(ready::countDown);
      try {
        while (!ended && !ready.await(1, TimeUnit.SECONDS)) {
          // the timer is lost if the API closes meanwhile
        }
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

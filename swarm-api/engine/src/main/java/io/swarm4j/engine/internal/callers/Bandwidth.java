package io.swarm4j.engine.internal.callers;

import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.ForwardingSink;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.os.internal.HeapShare;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the rate at which the streams and large responses of one scope are sent, and the memory
 * that their unsent bytes take on this manager. This class is thread-safe.
 */
final class Bandwidth {
  /**
   * The limit on the response bytes that wait to be sent to the clients of all tenants together.
   * Above this limit, every tenant that has unsent bytes must wait. A tenant must also wait if its
   * own unsent bytes exceed half of the limit.
   */
  private static final long MAX_UNSENT = HeapShare.of(16, 4 << 20, 1 << 30);

  /** The size up to which a response is sent immediately, without rate limiting. */
  private static final int SMALL = 256 << 10;

  private static final Duration RETRY = Duration.ofMillis(20);

  /**
   * How long a client may read nothing before it is disconnected. The timeout applies only while
   * the client's tenant has used up its share of the memory for unsent responses.
   */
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
   * Wraps a response so that it is sent within the scope's rate and memory limits.
   *
   * @throws ApiException 429 if the response is large and the scope has no buffer space left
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
          429,
          "too many large responses are waiting to be read by clients of this manager; try again"
              + " later");
    }
    Runnable release = hold(whole.body().length);
    // Starts a timer that releases the bytes reserved for this response if streaming never begins.
    // That happens when the client has already disconnected.
    AtomicBoolean started = new AtomicBoolean();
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

  /** Counts bytes of an upload like those of a stream, and blocks while the scope is too fast. */
  void awaitTurn(int bytes) {
    Duration delay = rate.streamed(bytes, loop.nanoTime());
    try {
      if (delay.toMillis() > 0) {
        CountDownLatch due = new CountDownLatch(1);
        loop.schedule(delay, due::countDown);
        // A closed server drops its timers, so the wait has a limit.
        var _ = due.await(delay.toSeconds() + 1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static Runnable releaseUnless(AtomicBoolean started, Runnable release) {
    return () -> {
      if (!started.get()) {
        release.run();
      }
    };
  }

  /**
   * Sends a response body in small pieces, starting at the offset {@code from}. The pieces are
   * small because the network channel copies the data of each write. The caller has already added
   * the whole body to this scope's count of unsent bytes.
   */
  private static void send(byte[] body, int from, PacedSink sink) {
    int to = Math.min(body.length, from + SMALL / 4);
    if (from == to || sink.ended) {
      sink.end();
    } else {
      sink.write(Arrays.copyOfRange(body, from, to));
      sink.client.whenReady(() -> send(body, to, sink));
    }
  }

  /**
   * Returns whether this scope has buffered so many unsent bytes that it must wait before it sends
   * more. A scope without unsent bytes never waits, regardless of how much the other scopes have
   * buffered.
   */
  private boolean isFull() {
    return unsent.get() > (unsentOfAll.get() > MAX_UNSENT ? 0 : MAX_UNSENT / 2);
  }

  /**
   * Adds {@code bytes} to the counts of response bytes that are buffered but not sent yet. Returns
   * an action that subtracts them again. Running the action more than once has no further effect.
   */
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

  /**
   * A sink that throttles a response to a tenant's client. It is ready for more data only if the
   * client is ready, and the tenant is within its limits for both the data rate and the unsent
   * bytes.
   */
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
      client.whenReady(() -> {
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
          // Wakes up every second to check whether the stream has ended. If the Engine API server
          // is closed, its timers are dropped, so the latch might never be released.
        }
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

package io.swarm4j.engine.internal.callers;

import io.swarm4j.engine.internal.ForwardingSink;
import io.swarm4j.engine.internal.WaitingInput;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.os.internal.HeapUse;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total number of bytes that are buffered in the connections of all scopes.
 *
 * <p>Rejecting new requests at the limit would lock out well-behaved scopes. Instead, this class
 * closes connections of the scope that buffers the most. Bytes are weighted by how long they have
 * waited, so a client that is still reading is less likely to be disconnected. This class is
 * thread-safe.
 */
final class ResponseBufferLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(ResponseBufferLimiter.class);

  /**
   * The maximum size of a non-streamed response that is exempt from the limit on buffered bytes.
   * Request bodies have the same threshold.
   */
  private static final int SMALL = 16 << 10;

  /**
   * The estimated memory that a Netty channel needs for each pending write in addition to its
   * payload, in bytes.
   */
  private static final int WRITE_OVERHEAD = 256;

  private static final long WARNING_INTERVAL = Duration.ofMinutes(1).toNanos();

  /**
   * The cap on how long buffered bytes count as having waited, in nanoseconds. When a connection
   * must be closed, each connection's unread bytes are multiplied by their waiting time. Without
   * the cap, one paused client would outweigh a flood of new connections.
   */
  private static final long STALLED = Duration.ofSeconds(1).toNanos();

  /**
   * The interval at which the buffers of stream producers are measured. They must be polled,
   * because they can grow without any write to the connection.
   */
  private static final Duration POLL = Duration.ofMillis(100);

  private record Write(int bytes, long at) {}

  private final Loop loop;
  private final long limit;
  private final Set<Connection> behind = new LinkedHashSet<>();

  /**
   * The buffered bytes of all connections. This is an upper bound, because clients may have read
   * some bytes since their connections were last measured.
   */
  private long total;

  /**
   * The size of {@link #behind} after the buffers of all connections were last measured. When that
   * set has grown to more than twice this size, all connections are measured again, which removes
   * the closed ones from the set.
   */
  private int measured;

  private long warned;

  /**
   * The connections whose stream producers report their own buffer sizes. These sizes are polled
   * periodically.
   */
  private final Set<Connection> polled = new LinkedHashSet<>();

  private boolean polling;

  ResponseBufferLimiter(Loop loop, long limit) {
    this.loop = loop;
    this.limit = limit;
    this.warned = loop.nanoTime() - WARNING_INTERVAL;
  }

  /**
   * Wraps a response so that the bytes that its client has not read yet count against the limit on
   * buffered bytes for all connections.
   *
   * @param kept additional bytes to count, which the producer of a streamed response keeps in
   *     memory until the stream ends
   */
  Response count(String scope, Response response, long kept) {
    return switch (response) {
      case Response.Streamed streamed ->
          new Response.Streamed(
              streamed.status(),
              streamed.headers(),
              sink -> streamed.source().start(new Connection(scope, sink).keeping(() -> kept)));
      case Response.TakenOver taken ->
          new Response.TakenOver(
              taken.headers(), sink -> new Connection(scope, sink).handTo(taken.takeover()));
      case Response.Whole whole when whole.body().length > SMALL -> {
        Response.Source body =
            sink -> {
              sink.write(whole.body());
              sink.end();
            };
        yield count(scope, new Response.Streamed(whole.status(), whole.headers(), body), 0);
      }
      case Response.Whole _ -> response;
    };
  }

  /**
   * Wraps a streamed response so that both its unread bytes and the buffers of its producer count
   * against the limit on buffered bytes. The producer's buffers are polled until the stream ends.
   */
  Response count(String scope, Response stream, HeapUse source) {
    Response.Streamed streamed = (Response.Streamed) stream;
    return new Response.Streamed(
        streamed.status(),
        streamed.headers(),
        sink -> {
          Connection connection = new Connection(scope, sink).keeping(source::heapBytes);
          startPolling(connection);
          sink.whenEnded(() -> stopPolling(connection));
          streamed.source().start(connection);
        });
  }

  private synchronized void startPolling(Connection connection) {
    polled.add(connection);
    if (!polling) {
      polling = true;
      loop.schedule(POLL, this::poll);
    }
  }

  private synchronized void stopPolling(Connection connection) {
    polled.remove(connection);
  }

  private void poll() {
    List<Connection> cut;
    synchronized (this) {
      polled.forEach(Connection::measure);
      cut = total > limit ? cutOffSurplus(loop.nanoTime()) : List.of();
      polling = !polled.isEmpty();
      if (polling) {
        loop.schedule(POLL, this::poll);
      }
    }
    cut.forEach(Sink::abort);
  }

  /**
   * Records a write to a connection, and selects the connections that must be closed to get back
   * within the limit on buffered bytes. The caller must abort the returned connections without
   * holding the lock.
   */
  private synchronized List<Connection> makeRoom(Connection grown, int written) {
    long now = loop.nanoTime();
    grown.active = now;
    if (written > 0) {
      grown.writes.add(new Write(written, now));
      grown.written += written;
    }
    grown.measure();
    if (total <= limit && behind.size() <= 2 * measured) {
      return List.of();
    }
    return cutOffSurplus(now);
  }

  /**
   * Checks whether a connection must be closed because too many bytes are buffered. If only one
   * connection has buffered bytes, it may exceed the limit, because its response is already in
   * memory. However, if that connection's producer is in {@link #polled}, its buffers can keep
   * growing, so it is closed above twice the limit.
   */
  private boolean isOverLimit() {
    return total > limit
        && (behind.size() > 1 || (total > 2 * limit && polled.containsAll(behind)));
  }

  private List<Connection> cutOffSurplus(long now) {
    List.copyOf(behind).forEach(Connection::measure);
    measured = behind.size();
    List<Connection> cut = new ArrayList<>();
    // Closes connections until the buffered bytes are within the limit, but spares the last
    // connection. A single response may therefore be larger than the limit.
    while (isOverLimit()) {
      Connection worst = worst(now);
      warn(worst, now);
      worst.cutOff = true;
      worst.measure();
      cut.add(worst);
    }
    return cut;
  }

  private Connection worst(long now) {
    Map<String, Double> byScope = new HashMap<>();
    behind.forEach(each -> byScope.merge(each.scope, each.weight(now), Double::sum));
    return Collections.max(
        behind,
        Comparator.<Connection>comparingDouble(each -> byScope.getOrDefault(each.scope, 0.0))
            .thenComparingDouble(each -> each.weight(now)));
  }

  private void warn(Connection worst, long now) {
    if (now - warned >= WARNING_INTERVAL) {
      warned = now;
      LOG.warn(
          "closing a connection of scope {}, because it buffers {} bytes and all scopes together"
              + " exceed the limit of {} bytes; stop the clients that do not read their responses,"
              + " or give this manager more heap",
          worst.scope,
          worst.bytes,
          limit);
    }
  }

  /**
   * A sink that tracks the bytes buffered for one client. The bytes count until the client has read
   * them, even after the stream has ended. The counters are guarded by the enclosing {@link
   * ResponseBufferLimiter}.
   */
  private final class Connection extends ForwardingSink {
    private final String scope;
    private final Queue<Write> writes = new ArrayDeque<>();
    private volatile LongSupplier kept = () -> 0;
    private volatile boolean cutOff;
    private long written;
    private long bytes;
    private long active;

    Connection(String scope, Sink client) {
      super(client);
      this.scope = scope;
    }

    Connection keeping(LongSupplier untilEnd) {
      kept = untilEnd;
      whenEnded(() -> {
        kept = () -> 0;
        changed(0);
      });
      return this;
    }

    Response.Incoming handTo(Response.Takeover takeover) {
      Response.Incoming input = takeover.start(this);
      keeping(() -> input instanceof WaitingInput waiting ? waiting.available() : 0);
      return new Response.Incoming() {
        @Override
        public void received(byte[] more) {
          input.received(more);
          changed(0);
        }

        @Override
        public void ended() {
          input.ended();
        }
      };
    }

    @Override
    public boolean write(byte[] more) {
      if (cutOff) {
        return false;
      }
      boolean keepsUp = super.write(more);
      changed(more.length);
      return keepsUp;
    }

    /**
     * Ends the response normally, unless the client was cut off for falling too far behind. Such a
     * response is truncated, and must not look complete.
     */
    @Override
    public void end() {
      if (!cutOff) {
        super.end();
      }
    }

    private void changed(int more) {
      makeRoom(this, more).forEach(Sink::abort);
    }

    private void measure() {
      long pending = pending();
      while (!writes.isEmpty() && written - writes.element().bytes() >= pending) {
        written -= writes.remove().bytes();
      }
      total -= bytes;
      bytes = cutOff ? 0 : pending + (long) WRITE_OVERHEAD * writes.size() + kept.getAsLong();
      total += bytes;
      if (bytes > 0) {
        behind.add(this);
      } else {
        behind.remove(this);
      }
    }

    private double weight(long now) {
      long waited = now - (writes.isEmpty() ? active : writes.element().at());
      return bytes * (1.0 + Math.min(waited, STALLED));
    }
  }
}

package io.swarm4j.internal.faults;

import io.swarm4j.internal.faults.TrafficRule.Effect;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the data that travels in one direction through a relay, and decides when the injected
 * partitions, latency and bandwidth limits allow it to be delivered. Must be used only on the relay
 * loop.
 */
final class TransitBuffer {
  /**
   * The buffer's capacity in bytes. While the buffer is full, a TCP sender has to wait and
   * datagrams are dropped.
   */
  private static final int CAPACITY = 1 << 20;

  /**
   * The number of bytes that each buffered chunk counts against the buffer's capacity in addition
   * to its data. This keeps the buffer from holding a huge number of tiny chunks.
   */
  private static final int OVERHEAD = 64;

  /**
   * The number of slices into which one second's worth of a bandwidth limit is divided. A stream
   * sends at most one slice at a time, so that several streams share the bandwidth.
   */
  private static final int SLICES_PER_SECOND = 20;

  private final RelayLoop loop;
  private final Rules rules;
  private final boolean divisible;
  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
  private int bytes;
  private @Nullable Booking booking;

  private record Chunk(ByteBuffer data, Instant sent) {}

  /**
   * The time at which simulated bandwidth limits let part of the first buffered chunk pass.
   *
   * @param lines the bandwidth limits that applied when the time was computed
   * @param end the byte offset up to which the chunk may be delivered
   * @param at the earliest time of the delivery
   */
  private record Booking(List<TrafficRule> lines, int end, Instant at) {}

  /**
   * Creates an empty buffer.
   *
   * @param divisible true for a TCP stream, whose chunks may be split, and false for datagrams
   */
  TransitBuffer(RelayLoop loop, Rules rules, boolean divisible) {
    this.loop = loop;
    this.rules = rules;
    this.divisible = divisible;
  }

  boolean isFull() {
    return bytes >= CAPACITY;
  }

  boolean isEmpty() {
    return chunks.isEmpty();
  }

  void add(ByteBuffer data) {
    chunks.add(new Chunk(data, loop.now()));
    bytes += data.capacity() + OVERHEAD;
  }

  /**
   * Returns the data that may be delivered now, or null if there is none. The caller must call
   * {@link #delivered} after it has written all of the returned data.
   *
   * @param shaped whether to apply latency and bandwidth limits
   */
  @Nullable ByteBuffer due(Peer from, Peer to, boolean shaped) {
    Chunk first = chunks.peek();
    if (first == null || !rules.passes(from, to)) {
      return null;
    }
    ByteBuffer data = first.data().limit(first.data().capacity());
    if (!shaped) {
      return data;
    }
    if (!loop.isDue(first.sent().plus(rules.latency(from, to)))) {
      return null;
    }
    List<TrafficRule> lines = rules.matching(Effect.BANDWIDTH, from, to);
    if (lines.isEmpty()) {
      return data;
    }
    if (booking == null || !booking.lines().equals(lines)) {
      booking = reserveBandwidth(lines, data);
    }
    return loop.isDue(booking.at()) ? data.limit(booking.end()) : null;
  }

  private Booking reserveBandwidth(List<TrafficRule> lines, ByteBuffer data) {
    int size = data.remaining();
    for (TrafficRule line : lines) {
      if (divisible) {
        size = (int) Math.min(size, Math.max(1, line.amount() / SLICES_PER_SECOND));
      }
    }
    Instant at = Instant.EPOCH;
    for (TrafficRule line : lines) {
      Instant passed = line.reserveBandwidth(loop.now(), size);
      at = passed.isAfter(at) ? passed : at;
    }
    return new Booking(lines, data.position() + size, at);
  }

  /**
   * Records that the caller has written all the data that the last call of {@link #due} returned.
   * The oldest queued chunk is removed once all of its bytes have been written.
   */
  void delivered() {
    booking = null;
    ByteBuffer data = chunks.element().data();
    if (!divisible || data.position() == data.capacity()) {
      chunks.remove();
      bytes -= data.capacity() + OVERHEAD;
    }
  }

  void clear() {
    chunks.clear();
    bytes = 0;
    booking = null;
  }
}

package io.swarm4j.internal.faults;

import io.swarm4j.internal.faults.Rule.Effect;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is under way in one direction, and when the rules let it arrive. Relay loop only. */
final class Direction {
  /** From so many bytes on, a stream's sender has to wait, and datagrams are lost. */
  private static final int CAPACITY = 1 << 20;

  /** What a chunk is counted as beyond its bytes, so that tiny ones are bounded, too. */
  private static final int OVERHEAD = 64;

  /** A limited line serves its streams in slices of this fraction of a second. */
  private static final int SLICES_PER_SECOND = 20;

  private final RelayLoop loop;
  private final Rules rules;
  private final boolean divisible;
  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
  private int bytes;
  private @Nullable Booking booking;

  private record Chunk(ByteBuffer data, Instant sent) {}

  /** The first chunk may be delivered up to {@code end} from a time on. */
  private record Booking(List<Rule> lines, int end, Instant at) {}

  /**
   * An empty direction.
   *
   * @param divisible whether it carries a stream, not datagrams
   */
  Direction(RelayLoop loop, Rules rules, boolean divisible) {
    this.loop = loop;
    this.rules = rules;
    this.divisible = divisible;
  }

  boolean isFull() {
    return bytes >= CAPACITY;
  }

  void add(ByteBuffer data) {
    chunks.add(new Chunk(data, loop.now()));
    bytes += data.capacity() + OVERHEAD;
  }

  /**
   * What may be delivered now, to be followed by {@link #delivered}; null if nothing.
   *
   * @param shaped whether latency and bandwidth apply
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
    List<Rule> lines = rules.matching(Effect.BANDWIDTH, from, to);
    if (lines.isEmpty()) {
      return data;
    }
    if (booking == null || !booking.lines().equals(lines)) {
      booking = book(lines, data);
    }
    return loop.isDue(booking.at()) ? data.limit(booking.end()) : null;
  }

  private Booking book(List<Rule> lines, ByteBuffer data) {
    int size = data.remaining();
    for (Rule line : lines) {
      if (divisible) {
        size = (int) Math.min(size, Math.max(1, line.amount() / SLICES_PER_SECOND));
      }
    }
    Instant at = Instant.EPOCH;
    for (Rule line : lines) {
      Instant passed = line.book(loop.now(), size);
      at = passed.isAfter(at) ? passed : at;
    }
    return new Booking(lines, data.position() + size, at);
  }

  /** All that was {@link #due} has been delivered. */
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

package io.swarm4j.docker.internal.helper;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Skips the part of a Kafka response that has records, so that only the brokers after that part are
 * rewritten. An instance follows one response as its pieces arrive, and stores none of its bytes.
 *
 * <p>The layouts are those of Kafka's flexible versions, in which each length is a varint.
 */
final class KafkaRecords {
  private static final Field BYTES = new Counted(1, new Fixed(1));
  private static final Field TAGS = new Counted(0, new Counted(0), new Counted(0, new Fixed(1)));
  private static final Field TOPIC_ID = new Fixed(16);

  /**
   * The index, error and offsets, the aborted transactions, the preferred replica, and the records.
   */
  private static final Field FETCH_PARTITIONS =
      array(new Fixed(30), array(new Fixed(16), TAGS), new Fixed(4), BYTES, TAGS);

  /**
   * The index, two errors with their messages, the leader, the records, and the acquired ranges.
   */
  private static final Field SHARE_PARTITIONS =
      array(
          new Fixed(6),
          BYTES,
          new Fixed(2),
          BYTES,
          new Fixed(8),
          TAGS,
          BYTES,
          array(new Fixed(18), TAGS),
          TAGS);

  private final Deque<Field> ahead;
  private long varint;
  private int shift;

  private sealed interface Field {}

  private record Fixed(long bytes) implements Field {}

  /** A varint, followed by as many elements as its value exceeds {@code bias}. */
  private record Counted(int bias, List<Field> element) implements Field {
    Counted(int bias, Field... element) {
      this(bias, List.of(element));
    }
  }

  private record Repeated(long times, List<Field> element) implements Field {}

  private KafkaRecords(Field... layout) {
    ahead = new ArrayDeque<>(List.of(layout));
  }

  private static Field array(Field... element) {
    return new Counted(1, element);
  }

  /** Returns an instance that skips nothing, for a response without records. */
  static KafkaRecords none() {
    return new KafkaRecords();
  }

  /**
   * Returns an instance for a response to Fetch, or null if the version has no brokers or is
   * unknown.
   */
  static @Nullable KafkaRecords ofFetch(int version) {
    return version < 16 || version > 18
        ? null
        : new KafkaRecords(TAGS, new Fixed(10), array(TOPIC_ID, FETCH_PARTITIONS, TAGS));
  }

  /** Returns an instance for a response to ShareFetch, or null if the version is unknown. */
  static @Nullable KafkaRecords ofShareFetch(int version) {
    return version < 1 || version > 2
        ? null
        : new KafkaRecords(
            TAGS, new Fixed(6), BYTES, new Fixed(4), array(TOPIC_ID, SHARE_PARTITIONS, TAGS));
  }

  /** Returns the number of bytes at the start of the next piece that must stay unchanged. */
  int skip(ByteBuffer piece) {
    while (piece.hasRemaining() && !ahead.isEmpty()) {
      Field next = ahead.pop();
      switch (next) {
        case Fixed fixed -> {
          int count = (int) Math.min(fixed.bytes(), piece.remaining());
          piece.position(piece.position() + count);
          if (count < fixed.bytes()) {
            ahead.push(new Fixed(fixed.bytes() - count));
          }
        }
        case Counted counted -> readCount(counted, piece.get());
        case Repeated repeated when repeated.times() > 0 ->
            expand(repeated.times(), repeated.element());
        case Repeated _ -> {}
      }
    }
    return piece.position();
  }

  private void readCount(Counted field, byte next) {
    varint |= (next & 0x7fL) << shift;
    shift += 7;
    if (next < 0) {
      ahead.push(field);
    } else {
      ahead.push(new Repeated((varint & Integer.MAX_VALUE) - field.bias(), field.element()));
      varint = 0;
      shift = 0;
    }
  }

  private void expand(long times, List<Field> element) {
    if (element.size() == 1 && element.getFirst() instanceof Fixed fixed) {
      ahead.push(new Fixed(times * fixed.bytes()));
    } else if (!element.isEmpty()) {
      ahead.push(new Repeated(times - 1, element));
      for (int i = element.size() - 1; i >= 0; i--) {
        ahead.push(element.get(i));
      }
    }
  }
}

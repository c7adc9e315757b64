package io.swarm4j.store.history;

import io.swarm4j.store.CorruptDataException;
import io.swarm4j.store.codec.EncodeBuffer;
import io.swarm4j.store.codec.RecordCodec;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Some steps in a row, in bytes.
 *
 * @param revision the revision that the last of them led to
 * @param at when the last of them was made
 * @param steps {@link Steps}; empty for none
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record Chunk(long revision, Instant at, byte[] steps) {
  private static final RecordCodec CODEC = RecordCodec.create();

  public Chunk {
    Objects.requireNonNull(at, "at");
    Objects.requireNonNull(steps, "steps");
  }

  static Chunk of(long revision, Instant at, Steps steps) {
    EncodeBuffer buffer = new EncodeBuffer(steps.bytes());
    CODEC.encode(Steps.class, steps, buffer);
    return new Chunk(revision, at, buffer.toByteArray());
  }

  /**
   * The steps, the oldest first; at least one.
   *
   * @throws CorruptDataException if the bytes hold something else
   */
  List<Step> read() {
    try {
      List<Step> each = CODEC.decode(Steps.class, steps).each();
      if (each.isEmpty()) {
        throw new CorruptDataException("there are none");
      }
      return each;
    } catch (RuntimeException garbage) {
      throw new CorruptDataException("no steps lead to revision " + revision, garbage);
    }
  }

  static Chunk decode(byte[] bytes) {
    return CODEC.decode(Chunk.class, bytes);
  }

  byte[] encode() {
    return CODEC.encode(Chunk.class, this);
  }
}

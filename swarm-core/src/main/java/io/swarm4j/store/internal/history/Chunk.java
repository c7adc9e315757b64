package io.swarm4j.store.internal.history;

import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.codec.EncodeBuffer;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * The encoded form of a run of consecutive commits in the change history.
 *
 * @param revision the revision that the last commit produced
 * @param at the time of the last commit
 * @param steps the encoded {@link Steps}, or an empty array for the chunk that marks the beginning
 *     of the history
 */
@SuppressWarnings("ArrayRecordComponent") // The array is never modified or compared.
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
   * Decodes the commits of this chunk, oldest first. The result is never empty.
   *
   * @throws CorruptDataException if the bytes cannot be decoded or contain no commit
   */
  List<Step> read() {
    try {
      List<Step> each = CODEC.decode(Steps.class, steps).each();
      if (each.isEmpty()) {
        throw new CorruptDataException("the history chunk contains no commits");
      }
      return each;
    } catch (RuntimeException garbage) {
      throw new CorruptDataException(
          "the stored history cannot be decoded up to revision " + revision, garbage);
    }
  }

  static Chunk decode(byte[] bytes) {
    return CODEC.decode(Chunk.class, bytes);
  }

  byte[] encode() {
    return CODEC.encode(Chunk.class, this);
  }
}

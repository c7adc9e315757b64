package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * The id of a task.
 *
 * <p>A swarm may have a million tasks, and tasks that are created together are usually also
 * scheduled, started and removed together. Their ids therefore have adjacent {@link #locality()}
 * values, so that large tables store them close together in memory. All other bits are random.
 *
 * @param hi the upper 64 bits
 * @param lo the lower 64 bits
 */
public record TaskId(long hi, long lo) implements Id {

  /**
   * The mask for the lowest eight bits of {@link #locality()}. Task ids are generated in batches of
   * 256, and these bits are the sequence number of an id within its batch.
   */
  public static final int BATCH_MASK = 0xFF;

  /**
   * {@return 32 bits of this id that large hash tables use in place of a hash code} Tasks that were
   * created together have adjacent values, so they are stored close together in memory. Otherwise
   * the values are distributed about as well as hash codes.
   */
  public int locality() {
    return (int) lo;
  }

  /**
   * Parses an id from the text that {@link #toString} returns.
   *
   * @param text 25 digits and lower-case letters
   * @return the parsed id
   * @throws InvalidSpecException if the text is not a valid id
   */
  public static TaskId parse(String text) {
    return IdText.parse("TaskId", text, TaskId::new);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof TaskId id && lo == id.lo && hi == id.hi);
  }

  @Override
  public int hashCode() {
    // This is well distributed, because the upper 32 bits of lo are random.
    return Long.hashCode(lo);
  }

  @Override
  public String toString() {
    return IdText.format(hi, lo);
  }
}

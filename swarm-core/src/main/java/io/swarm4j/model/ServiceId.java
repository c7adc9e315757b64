package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * The id of a service.
 *
 * @param hi the upper 64 bits
 * @param lo the lower 64 bits
 */
public record ServiceId(long hi, long lo) implements Id {

  /**
   * Parses an id from the text that {@link #toString} returns.
   *
   * @param text 25 digits and lower-case letters
   * @return the parsed id
   * @throws InvalidSpecException if the text is not a valid id
   */
  public static ServiceId parse(String text) {
    return IdText.parse("ServiceId", text, ServiceId::new);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof ServiceId id && lo == id.lo && hi == id.hi);
  }

  @Override
  public int hashCode() {
    // Ids are uniformly distributed, so any 32 of their bits make a good hash code.
    return Long.hashCode(lo);
  }

  @Override
  public String toString() {
    return IdText.format(hi, lo);
  }
}

package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * The id of a network.
 *
 * @param hi the upper 64 bits
 * @param lo the lower 64 bits
 */
public record NetworkId(long hi, long lo) implements Id {

  /**
   * Parses an id from the text that {@link #toString} returns.
   *
   * @param text 25 digits and lower-case letters
   * @return the parsed id
   * @throws InvalidSpecException if the text is not a valid id
   */
  public static NetworkId parse(String text) {
    return IdText.parse("NetworkId", text, NetworkId::new);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NetworkId that && hi == that.hi && lo == that.lo;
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

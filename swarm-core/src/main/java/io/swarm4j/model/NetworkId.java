package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/** Identity of a network. */
public record NetworkId(long hi, long lo) implements Id {

  /**
   * Reads the 25-character text form.
   *
   * @throws InvalidSpecException if the text is not an id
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
    return Long.hashCode(lo); // ids are uniformly random: any 32 bits of them are a good hash
  }

  @Override
  public String toString() {
    return IdText.format(hi, lo);
  }
}

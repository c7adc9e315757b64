package io.swarm4j.model;

/**
 * The id of a scope. A scope that is removed and created again under the same name receives a new
 * id.
 *
 * @param hi the upper 64 bits
 * @param lo the lower 64 bits
 * @since 0.3.0
 */
public record ScopeId(long hi, long lo) implements Id {

  /**
   * Parses an id from the text that {@link #toString} returns.
   *
   * @param text 25 digits and lower-case letters
   * @return the parsed id
   * @throws InvalidSpecException if the text is not a valid id
   */
  public static ScopeId parse(String text) {
    return IdText.parse("ScopeId", text, ScopeId::new);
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

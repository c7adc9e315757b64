package io.swarm4j.model;

/** Identity of a scope; a scope that is removed and created again has a new one. */
@SinceLevel(3)
public record ScopeId(long hi, long lo) implements Id {

  /**
   * Reads the 25-character text form.
   *
   * @throws InvalidSpecException if the text is not an id
   */
  public static ScopeId parse(String text) {
    return IdText.parse("ScopeId", text, ScopeId::new);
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

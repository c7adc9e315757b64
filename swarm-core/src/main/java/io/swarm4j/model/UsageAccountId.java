package io.swarm4j.model;

/**
 * The id of a {@link UsageAccount}. It has the same bits as the id of the task, service or scope
 * whose usage the account holds.
 *
 * @param hi the upper 64 bits
 * @param lo the lower 64 bits
 * @since 0.3.0
 */
public record UsageAccountId(long hi, long lo) implements Id {

  /** The id of the usage account of the default scope, which has no id of its own. */
  public static final UsageAccountId DEFAULT_SCOPE = new UsageAccountId(0, 0);

  /**
   * {@return the id of the usage account of a task, service or scope}
   *
   * @param owner the id of the task, service or scope
   */
  public static UsageAccountId of(Id owner) {
    return new UsageAccountId(owner.hi(), owner.lo());
  }

  /**
   * Parses an id from the text that {@link #toString} returns.
   *
   * @param text 25 digits and lower-case letters
   * @return the parsed id
   * @throws InvalidSpecException if the text is not a valid id
   */
  public static UsageAccountId parse(String text) {
    return IdText.parse("UsageAccountId", text, UsageAccountId::new);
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

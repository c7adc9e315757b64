package io.swarm4j.model;

/** Identity of a {@link UsageAccount}: the bits of the id of its task, service or scope. */
@Internal
@SinceLevel(3)
public record UsageAccountId(long hi, long lo) implements Id {

  /** That of the default scope, which has no id. */
  public static final UsageAccountId DEFAULT_SCOPE = new UsageAccountId(0, 0);

  /** That of a task, service or scope. */
  public static UsageAccountId of(Id owner) {
    return new UsageAccountId(owner.hi(), owner.lo());
  }

  /**
   * Reads the 25-character text form.
   *
   * @throws InvalidSpecException if the text is not an id
   */
  public static UsageAccountId parse(String text) {
    return IdText.parse("UsageAccountId", text, UsageAccountId::new);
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

package io.swarm4j.store;

import io.swarm4j.model.Check;
import io.swarm4j.model.Internal;
import java.util.function.Function;
import java.util.function.Supplier;

/** On whose behalf this thread asks something of the swarm. */
@Internal
public final class Actor {
  private static final int MAX_LENGTH = 128;
  private static final ThreadLocal<String> CURRENT = ThreadLocal.withInitial(() -> "");

  private Actor() {}

  /** The name; empty for the program itself. */
  public static String current() {
    return CURRENT.get();
  }

  /**
   * Does something on behalf of a named actor.
   *
   * @param name empty for the program itself
   * @throws io.swarm4j.model.InvalidSpecException if the name is too long or has control characters
   */
  public static <T> T as(String name, Supplier<T> work) {
    Check.of("actor")
        .that(
            name.length() <= MAX_LENGTH && name.chars().noneMatch(Character::isISOControl),
            "name",
            name,
            "at most " + MAX_LENGTH + " characters without line breaks")
        .orThrow();
    String before = CURRENT.get();
    CURRENT.set(name);
    try {
      return work.get();
    } finally {
      if (before.isEmpty()) {
        CURRENT.remove();
      } else {
        CURRENT.set(before);
      }
    }
  }

  /** The same function, on whichever thread it is called, on behalf of whom this one acts for. */
  public static <A, B> Function<A, B> keep(Function<A, B> next) {
    String name = current();
    return name.isEmpty() ? next : argument -> as(name, () -> next.apply(argument));
  }
}

package io.swarm4j.store.internal;

import io.swarm4j.model.Check;
import java.util.function.Supplier;

/**
 * Holds the name of the actor, that is, the user or client on whose behalf the current thread sends
 * requests to the swarm.
 *
 * @since 0.2.0
 */
public final class Actor {
  private static final int MAX_LENGTH = 128;
  private static final ScopedValue<String> CURRENT = ScopedValue.newInstance();

  private Actor() {}

  /**
   * Returns the name of the current thread's actor, or an empty string if the embedding program is
   * acting for itself.
   */
  public static String current() {
    return CURRENT.orElse("");
  }

  /**
   * Runs {@code work} on the calling thread on behalf of the named actor, and then restores the
   * previous actor.
   *
   * @param name the actor's name, or an empty string for the embedding program itself
   * @throws io.swarm4j.model.InvalidSpecException if the name is longer than 128 characters or
   *     contains control characters
   */
  public static <T> T as(String name, Supplier<T> work) {
    Check.of("actor")
        .that(
            name.length() <= MAX_LENGTH && name.chars().noneMatch(Character::isISOControl),
            "name",
            name,
            "at most " + MAX_LENGTH + " characters without line breaks")
        .orThrow();
    return ScopedValue.where(CURRENT, name).call(work::get);
  }
}

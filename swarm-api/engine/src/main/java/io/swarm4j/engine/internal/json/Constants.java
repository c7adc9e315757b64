package io.swarm4j.engine.internal.json;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Converts between enum constants and their names in the Engine API, which are lower-case words
 * joined by hyphens.
 */
final class Constants {
  private Constants() {}

  static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the enum constant with the given Engine API name, ignoring case. */
  static <E extends Enum<E>> Optional<E> find(Class<E> type, String name) {
    return Arrays.stream(type.getEnumConstants())
        .filter(constant -> text(constant).equalsIgnoreCase(name))
        .findFirst();
  }

  static String texts(Class<? extends Enum<?>> type) {
    return Arrays.stream(type.getEnumConstants())
        .map(Constants::text)
        .collect(Collectors.joining(", "));
  }
}

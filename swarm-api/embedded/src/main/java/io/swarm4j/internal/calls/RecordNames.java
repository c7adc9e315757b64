package io.swarm4j.internal.calls;

import io.swarm4j.model.Check;

/** Validates the names that callers give to records and requests. */
public final class RecordNames {
  private static final int MAX_NAME_LENGTH = 255;

  private RecordNames() {}

  /**
   * Validates a record name or request id, and returns it unchanged. It must be non-empty, within
   * the length limit and free of control characters.
   *
   * @param type the type of object to name in the error message
   * @param component the field to name in the error message
   */
  public static String checked(String type, String component, String name) {
    boolean fits = name != null && !name.isEmpty() && name.length() <= MAX_NAME_LENGTH;
    Check.of(type)
        .that(
            fits && name.codePoints().noneMatch(RecordNames::isUnprintable),
            component,
            name,
            "1 to "
                + MAX_NAME_LENGTH
                + " characters without control characters or unpaired surrogates")
        .orThrow();
    return name;
  }

  /**
   * Returns whether a code point is a control character or an unpaired surrogate. An unpaired
   * surrogate cannot be encoded, so two different names could be stored as the same name.
   */
  private static boolean isUnprintable(int point) {
    return Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE;
  }
}

package io.swarm4j.model.internal;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Converts text to the form that it has after it was stored or sent to another node.
 *
 * <p>UTF-8 cannot represent an unpaired surrogate, such as half of an emoji, and replaces it with a
 * question mark. Different strings can therefore become equal. A constructor that requires distinct
 * strings must compare their stored forms, or it would reject the object when the log is read.
 */
public final class StoredText {
  private StoredText() {}

  /** Returns the text with a question mark in place of each unpaired surrogate. */
  public static String of(String text) {
    return changes(text)
        ? new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8)
        : text;
  }

  /** Returns the stored form of a string, and any other key unchanged. */
  public static Object ofKey(Object key) {
    return key instanceof String text ? of(text) : key;
  }

  /** Returns the stored forms of the keys, for lookups. */
  public static Set<?> ofKeys(Set<?> keys) {
    return changesAny(keys)
        ? keys.stream().map(StoredText::ofKey).collect(Collectors.toSet())
        : keys;
  }

  /** Checks whether any key is a string with an unpaired surrogate. */
  public static boolean changesAny(Set<?> keys) {
    for (Object key : keys) {
      if (key instanceof String text && changes(text)) {
        return true;
      }
    }
    return false;
  }

  /** Checks whether the text contains an unpaired surrogate. */
  public static boolean changes(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE);
      }
    }
    return false;
  }
}

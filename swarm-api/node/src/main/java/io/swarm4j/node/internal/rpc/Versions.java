package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.FeatureLevel;
import io.swarm4j.store.codec.FeatureLevelException;
import io.swarm4j.store.codec.RecordCodec;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The range of node protocol versions that one side speaks; each side names its own when a call
 * begins.
 *
 * @param oldest at least 1
 * @param newest at least {@code oldest}
 */
public record Versions(int oldest, int newest) {
  /** What this build speaks. */
  public static final Versions OWN = new Versions(FeatureLevel.FIRST, FeatureLevel.LATEST);

  /** What those speak who do not say. */
  static final Versions FIRST = new Versions(FeatureLevel.FIRST, FeatureLevel.FIRST);

  private static final Pattern RANGE = Pattern.compile("(\\d{1,6})-(\\d{1,6})");
  private static final RecordCodec CODEC = RecordCodec.create();

  /** Reads the text form; null if it is none. */
  static @Nullable Versions parse(@Nullable String text) {
    Matcher range = RANGE.matcher(text == null ? "" : text);
    return range.matches()
        ? new Versions(Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)))
        : null;
  }

  boolean overlap(Versions other) {
    return oldest <= other.newest && other.oldest <= newest;
  }

  /**
   * A message in a form that one who speaks these versions understands; null if there is none, and
   * it must go without.
   */
  <T> @Nullable T understood(Class<T> type, T message) {
    try {
      return CODEC.atLevel(type, message, newest);
    } catch (FeatureLevelException unknown) {
      return null;
    }
  }

  @Override
  public String toString() {
    return oldest + "-" + newest;
  }
}

package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.FeatureLevel;
import io.swarm4j.store.internal.codec.FeatureLevelException;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The range of node protocol versions that a node supports. Each side sends its range at the start
 * of a call.
 *
 * @param oldest the oldest supported version, at least 1
 * @param newest the newest supported version, at least {@code oldest}
 */
public record Versions(int oldest, int newest) {
  /** The versions that this build supports. */
  public static final Versions OWN = new Versions(FeatureLevel.OLDEST, FeatureLevel.LATEST);

  /** The versions that are assumed for a peer that has not stated its own yet. */
  static final Versions OLDEST = new Versions(FeatureLevel.OLDEST, FeatureLevel.OLDEST);

  private static final Pattern RANGE = Pattern.compile("(\\d{1,6})-(\\d{1,6})");
  private static final RecordCodec CODEC = RecordCodec.create();

  /** Parses a range such as {@code 12-13}, or returns null if the text is null or malformed. */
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
   * Converts a message to the newest protocol version in this range, so that a peer that supports
   * the range can decode it. Returns null if the conversion is impossible, in which case the
   * message must not be sent.
   */
  public <T> @Nullable T downgrade(Class<T> type, T message) {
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

package io.swarm4j.docker.internal.image;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Evaluates the pull policies {@code daily}, {@code weekly} and {@code every_DURATION}. */
public final class PullPeriods {
  private static final Pattern PART = Pattern.compile("(\\d{1,9})([wdhms])");

  private PullPeriods() {}

  /**
   * Checks whether the policy has a period, and that period has passed since the engine last tagged
   * the image. An image without such a time counts as old, as it does for Compose.
   *
   * @param image the engine's description of the image
   */
  public static boolean isDue(String policy, Map<String, Object> image, Instant now) {
    String period =
        switch (policy) {
          case "daily" -> "1d";
          case "weekly" -> "1w";
          default -> policy.startsWith("every_") ? policy : "";
        };
    return PART.matcher(period)
        .results()
        .map(PullPeriods::duration)
        .reduce(Duration::plus)
        .filter(length -> !tagged(image).plus(length).isAfter(now))
        .isPresent();
  }

  private static Duration duration(MatchResult part) {
    long count = Long.parseLong(part.group(1));
    return switch (part.group(2)) {
      case "w" -> Duration.ofDays(7 * count);
      case "d" -> Duration.ofDays(count);
      case "h" -> Duration.ofHours(count);
      case "m" -> Duration.ofMinutes(count);
      default -> Duration.ofSeconds(count);
    };
  }

  private static Instant tagged(Map<String, Object> image) {
    try {
      return image.get("Metadata") instanceof Map<?, ?> metadata
              && metadata.get("LastTagTime") instanceof String time
          ? OffsetDateTime.parse(time).toInstant()
          : Instant.EPOCH;
    } catch (DateTimeParseException unreadable) {
      return Instant.EPOCH;
    }
  }
}

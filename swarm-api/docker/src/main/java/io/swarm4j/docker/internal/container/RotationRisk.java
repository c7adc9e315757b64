package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.model.LogConfig;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an engine may have skipped output between two lines of a followed log.
 *
 * <p>An engine whose follower is behind by a whole log file jumps to the current file, and tells
 * nobody. The timestamps then advance by at least the time in which a file can be written, although
 * the reader has hardly waited. If the reader has waited for that time, the container was silent.
 * After a backlog the wait proves nothing, because a busy engine may have caused it.
 *
 * @param fileBytes the size at which the engine starts a new file
 */
record RotationRisk(long fileBytes) {
  /** No engine writes a log faster than one byte per nanosecond. */
  private static final long BYTES_PER_NANO = 1;

  /** A smaller file can fill before the engine's idle follower wakes, so a wait proves nothing. */
  private static final long SMALL_FILE_BYTES = 1 << 20;

  /**
   * An engine buffers 4,096 messages before it falls behind, so fewer than these are no backlog.
   */
  private static final int BACKLOG_MESSAGES = 2000;

  /** The default of the driver {@code local}, and of the cache of drivers that cannot be read. */
  private static final long DEFAULT_FILE_BYTES = 20_000_000;

  private static final Pattern SIZE = Pattern.compile("(?i)(\\d+(?:\\.\\d+)?) ?([kmgtp]?)i?b?");

  static RotationRisk of(@Nullable LogConfig log) {
    Map<String, String> options =
        log == null ? Map.of() : Objects.requireNonNullElse(log.getConfig(), Map.of());
    Matcher size =
        SIZE.matcher(options.getOrDefault("max-size", options.getOrDefault("cache-max-size", "")));
    if (!size.matches()) {
      return new RotationRisk(DEFAULT_FILE_BYTES);
    }
    String unit = size.group(2).toLowerCase(Locale.ROOT);
    int power = unit.isEmpty() ? 0 : "kmgtp".indexOf(unit) + 1;
    return new RotationRisk((long) (Double.parseDouble(size.group(1)) * Math.pow(1000, power)));
  }

  /**
   * Checks whether lines may be missing before a line.
   *
   * @param advance the time between the timestamps of the line and its predecessor
   * @param waited how long the reader has waited for the line
   * @param messages how many of the engine's messages the stream has delivered
   */
  boolean isSuspect(Duration advance, Duration waited, long messages) {
    return advance.compareTo(Duration.ofNanos(fileBytes / BYTES_PER_NANO)) >= 0
        && (fileBytes < SMALL_FILE_BYTES
            || messages >= BACKLOG_MESSAGES
            || waited.compareTo(advance.dividedBy(2)) < 0);
  }
}

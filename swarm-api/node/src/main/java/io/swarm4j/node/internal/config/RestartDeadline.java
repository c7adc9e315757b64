package io.swarm4j.node.internal.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers in the data directory when the managers stop waiting for a restarting node, so that a
 * process that fails to start does not prolong the wait. A successful start deletes the file.
 */
public final class RestartDeadline {
  private static final Logger LOG = LoggerFactory.getLogger(RestartDeadline.class);

  /** The shortest wait. A wait of zero would select the usual timeouts, which each start renews. */
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  /** The builders of installed nodes, whose command sets and clears the deadline itself. */
  private static final Set<Object> INSTALLED =
      Collections.newSetFromMap(Collections.synchronizedMap(new WeakHashMap<>()));

  private final Path file;
  private final Time time;

  public RestartDeadline(Path data, Time time) {
    this.file = data.resolve("restart-deadline");
    this.time = time;
  }

  /** Makes the nodes of a {@code SwarmNodeBuilder} leave the deadline to the builder's caller. */
  public static void keepForCaller(Object builder) {
    INSTALLED.add(builder);
  }

  public static boolean isKeptByCaller(Object builder) {
    return INSTALLED.contains(builder);
  }

  public boolean isSet() {
    return Files.exists(file);
  }

  /** Checks whether the deadline is set and has not passed. */
  public boolean isAhead() {
    return left().filter(left -> left.compareTo(Duration.ZERO) > 0).isPresent();
  }

  public void set(Duration wait) {
    try {
      SafeFile.write(file, time.now().plus(wait).toString().getBytes(UTF_8));
    } catch (IOException failure) {
      LOG.warn(
          "{} cannot be written, so failed starts can prolong the managers' wait", file, failure);
    }
  }

  /** Returns the rest of the wait, or an empty result if there is no deadline. */
  public Optional<Duration> remaining() {
    return left()
        .map(left ->
            Collections.min(
                List.of(RestartNotice.MAX_WAIT, Collections.max(List.of(SHORTEST, left)))));
  }

  /** Returns the rest of the wait. Without a deadline, the given wait begins now. */
  public Duration remainingOrBegin(Duration wait) {
    Optional<Duration> rest = remaining();
    if (rest.isEmpty()) {
      set(wait);
    }
    return rest.orElse(wait);
  }

  private Optional<Duration> left() {
    try {
      return Optional.of(Duration.between(time.now(), Instant.parse(Files.readString(file))));
    } catch (IOException | DateTimeParseException absent) {
      return Optional.empty();
    }
  }

  public void clear() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException failure) {
      LOG.warn("{} cannot be deleted; delete it yourself", file, failure);
    }
  }
}

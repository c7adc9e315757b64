package io.swarm4j.server;

import io.swarm4j.model.internal.RestartNotice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers in the data directory when the managers stop waiting for a restarting node, so that a
 * process that fails to start does not prolong the wait. A successful start deletes the file.
 */
final class RestartDeadline {
  private static final Logger LOG = LoggerFactory.getLogger(RestartDeadline.class);

  /** The shortest wait. A wait of zero would select the usual timeouts, which each start renews. */
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private final Path file;

  RestartDeadline(Path data) {
    this.file = data.resolve("restart-deadline");
  }

  boolean isSet() {
    return Files.exists(file);
  }

  void set(Duration wait) {
    try {
      Files.writeString(file, Instant.now().plus(wait).toString());
    } catch (IOException failure) {
      LOG.warn(
          "{} cannot be written, so failed starts can prolong the managers' wait", file, failure);
    }
  }

  /** Returns the rest of the wait. Without a deadline, the default wait begins now. */
  Duration remaining() {
    try {
      Duration left = Duration.between(Instant.now(), Instant.parse(Files.readString(file)));
      return Collections.min(
          List.of(RestartNotice.MAX_WAIT, Collections.max(List.of(SHORTEST, left))));
    } catch (IOException | DateTimeParseException absent) {
      set(RestartCommand.DEFAULT_WAIT);
      return RestartCommand.DEFAULT_WAIT;
    }
  }

  void clear() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException failure) {
      LOG.warn("{} cannot be deleted; delete it yourself", file, failure);
    }
  }
}

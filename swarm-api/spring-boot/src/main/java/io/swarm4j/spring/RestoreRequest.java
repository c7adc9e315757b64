package io.swarm4j.spring;

import io.swarm4j.model.Check;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.SwarmException;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a cluster member from the backup that its properties name, at most once.
 *
 * <p>Properties tend to stay in a deployment. A member that later loses its disk must rejoin its
 * cluster rather than restore an old state, so an empty data directory is not enough. The request
 * also expires, and is claimed with a marker file beside the backup. The marker selects one member
 * among those that share the backup's folder. The expiry covers the loss of the marker.
 */
final class RestoreRequest {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreRequest.class);
  private static final Duration MAX_VALIDITY = Duration.ofHours(1);
  private static final String PROPERTY = ClusterProperties.PREFIX + ".restore-from";

  private RestoreRequest() {}

  /** Restores the member if that is requested and safe, and otherwise starts it as usual. */
  static SwarmNode start(
      SwarmNodeBuilder builder, ClusterProperties cluster, Path directory, Instant now) {
    String from = cluster.restoreFrom();
    if (from == null) {
      return builder.start();
    }
    Instant until = checkedExpiry(cluster.restoreUntil(), now);
    Path marker = Path.of(from + ".restored-" + until.getEpochSecond());
    String obstacle;
    if (!isEmpty(directory)) {
      obstacle = "the data directory " + directory + " is not empty";
    } else if (now.isAfter(until)) {
      obstacle = "restore-until has passed";
    } else if (Files.exists(marker) || !claim(marker, Path.of(from), cluster.restoreKey())) {
      obstacle = "a member has already carried out this request, as " + marker + " shows";
    } else {
      return restore(
          builder, Path.of(from), Objects.requireNonNull(cluster.restoreKey()), directory, marker);
    }
    LOG.warn(
        "{} is ignored, because {}. Remove the property. If the whole cluster is lost, move the"
            + " data directory away and set a new restore-until instead",
        PROPERTY,
        obstacle);
    return builder.start();
  }

  private static Instant checkedExpiry(@Nullable Instant until, Instant now) {
    Check.of(ClusterProperties.PREFIX)
        .that(
            until != null && !until.isAfter(now.plus(MAX_VALIDITY)),
            until == null ? Code.MISSING : Code.INVALID,
            "restore-until",
            String.valueOf(until),
            "the time at which the request to restore expires, within the next hour, such as "
                + now.plus(Duration.ofMinutes(15)).truncatedTo(ChronoUnit.MINUTES))
        .orThrow();
    return Objects.requireNonNull(until);
  }

  /** Validates the request and creates its marker. Returns false if the marker exists already. */
  private static boolean claim(Path marker, Path backup, @Nullable String key) {
    Check.of(ClusterProperties.PREFIX)
        .that(
            Files.isRegularFile(backup),
            Code.UNKNOWN_REFERENCE,
            "restore-from",
            backup,
            "a file that SwarmNode.backup has written")
        .that(key != null, Code.MISSING, "restore-key", "", "the key of the backup")
        .orThrow();
    try {
      Files.createFile(marker);
      return true;
    } catch (FileAlreadyExistsException claimed) {
      return false;
    } catch (IOException unwritable) {
      throw new SwarmException(
          PROPERTY + " needs to create " + marker + "; copy the backup to a writable folder",
          unwritable);
    }
  }

  private static SwarmNode restore(
      SwarmNodeBuilder builder, Path backup, String key, Path directory, Path marker) {
    try {
      SwarmNode node = builder.restore(backup, key);
      LOG.info("the cluster was restored from {}; remove {}", backup, PROPERTY);
      return node;
    } catch (SwarmException failed) {
      try {
        if (isEmpty(directory)) {
          Files.delete(marker); // Nothing was restored, so the request may be repeated.
        }
      } catch (IOException kept) {
        failed.addSuppressed(kept);
      }
      throw new SwarmException(PROPERTY + " has failed: " + failed.getMessage(), failed);
    }
  }

  /** Checks whether a directory holds nothing but lock files and the file system's own folder. */
  private static boolean isEmpty(Path directory) {
    if (Files.notExists(directory)) {
      return true;
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.allMatch(
          entry -> String.valueOf(entry.getFileName()).matches("lock(-.*)?|lost\\+found"));
    } catch (IOException unreadable) {
      throw new SwarmException(
          "swarm4j.data-directory " + directory + " cannot be read", unreadable);
    }
  }
}

package io.swarm4j.node.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.os.internal.SafeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes the next process of a node that restarts in place from a process on a copy of the
 * node's data directory.
 *
 * <p>A node counts its restarts in its data directory, and announces the count together with its
 * {@link RestartNotice}. Each process has a random name, its <em>incarnation</em>, which ends with
 * the count that the process found at its start. A copy from before the restart therefore has a
 * lower count. This class is thread-safe.
 */
final class Incarnations {
  private static final Logger LOG = LoggerFactory.getLogger(Incarnations.class);
  private static final String LABEL = "swarm4j.restart-count";

  private static final String PROCESS = "swarm4j.restarting-process";

  private final Path file;
  private final String own;
  private volatile long announced;

  Incarnations(Path directory, long random) {
    file = directory.resolve("restart-count");
    own = Long.toHexString(random) + "." + stored();
  }

  /** Returns the incarnation of this process. */
  String own() {
    return own;
  }

  private long stored() {
    try {
      return count(Files.readString(file));
    } catch (IOException neverRestarted) {
      return 0;
    }
  }

  private static long count(@Nullable String text) {
    return text != null && text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
  }

  /** Counts a restart. Only the process that has the node's session may do so. */
  void countRestart() {
    long count = stored() + 1;
    try {
      SafeFile.write(file, Long.toString(count).getBytes(StandardCharsets.UTF_8));
      announced = count;
    } catch (IOException failure) {
      LOG.warn(
          "{} cannot be written, so the managers may take a copy of this node for its next process: {}",
          file,
          failure.toString());
    }
  }

  /** Returns the engine labels that announce a counted restart. */
  Map<String, String> labels() {
    return announced == 0 ? Map.of() : Map.of(LABEL, Long.toString(announced), PROCESS, own);
  }

  /** Checks whether a process runs on an older copy of a node that is restarting. */
  static boolean predatesRestart(String incarnation, Node node) {
    Map<String, String> labels = node.description().engineLabels();
    int dot = incarnation.indexOf('.');
    return dot >= 0
        && RestartNotice.isAway(node)
        && !incarnation.equals(labels.get(PROCESS))
        && count(incarnation.substring(dot + 1)) < count(labels.get(LABEL));
  }
}

package io.swarm4j.internal.assembly;

import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager.TaskReport;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FormerTexts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether the previous run of an embedded swarm was closed normally or its JVM crashed.
 *
 * <p>When a swarm is closed, its reconcilers stop before its tasks do. The nodes can therefore
 * report the end of those tasks only at the next start. This class ensures that they report the
 * tasks as shut down after a normal close, and as failed after a crash. It is thread-safe.
 */
final class PreviousRun implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PreviousRun.class);

  /**
   * The name of the marker file that exists while the swarm is open. The file is hidden, so that
   * every version of Swarm4J ignores it.
   */
  private static final String MARKER = ".swarm4j-open";

  private final @Nullable Path marker;
  private final boolean crashed;
  private final Set<String> started = ConcurrentHashMap.newKeySet();

  /**
   * Detects whether the previous run crashed, and creates a marker file for this run. A normal
   * close deletes the marker, so an existing marker indicates a crash. Must be called after the
   * swarm has locked its data directory.
   *
   * @param directory the data directory, or null if the swarm has none
   */
  PreviousRun(@Nullable Path directory) {
    marker = directory == null ? null : directory.resolve(MARKER);
    crashed = marker != null && Files.exists(marker);
    if (marker != null && !crashed) {
      try {
        Files.createFile(marker);
      } catch (IOException failed) {
        LOG.debug(
            "the marker file could not be created, so after a crash tasks will be listed as shut"
                + " down instead of failed",
            failed);
      }
    }
  }

  /**
   * Returns the connector through which a node's new agent reaches the managers. This is usually
   * {@code managers} itself.
   *
   * <p>The first agent of each node finds that the tasks from before the swarm's restart are gone,
   * and reports them as failed. If the swarm was closed normally, that agent gets a connector that
   * changes these reports to "shut down".
   */
  Managers forAgentOf(String node, Managers managers) {
    if (crashed || !started.add(node)) {
      return managers;
    }
    return RewrittenReports.of(
        managers, task -> FormerTexts.endedInRestart(task.status()) ? shutDown(task) : task);
  }

  private static TaskReport shutDown(TaskReport task) {
    TaskStatus lost = task.status();
    return new TaskReport(
        task.task(),
        new TaskStatus(
            TaskState.SHUTDOWN,
            lost.at(),
            "shutdown",
            lost.err(),
            lost.reason(),
            lost.container(),
            lost.health(),
            Set.of(),
            null));
  }

  @Override
  public void close() throws IOException {
    if (marker != null) {
      Files.deleteIfExists(marker);
    }
  }
}

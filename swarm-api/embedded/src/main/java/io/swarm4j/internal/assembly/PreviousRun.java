package io.swarm4j.internal.assembly;

import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToManager.TaskReport;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.TaskEnds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells an embedded swarm that was closed from one whose JVM crashed. Its managers end before its
 * tasks do, so the nodes report these ends at the next start: as shut down, or else as failed.
 * Thread-safe.
 */
final class PreviousRun implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PreviousRun.class);

  /** Exists while the swarm is open. Hidden, so that every version ignores it. */
  private static final String MARKER = ".swarm4j-open";

  private final @Nullable Path marker;
  private final boolean crashed;
  private final Set<String> started = ConcurrentHashMap.newKeySet();

  /** To be made once the swarm has its directory, if there is one, to itself. */
  PreviousRun(@Nullable Path directory) {
    marker = directory == null ? null : directory.resolve(MARKER);
    crashed = marker != null && Files.exists(marker);
    if (marker != null && !crashed) {
      try {
        Files.createFile(marker);
      } catch (IOException failed) {
        LOG.debug("after a crash, tasks will be listed as shut down", failed);
      }
    }
  }

  /** The way to the managers for a new agent of a node. */
  Managers forAgentOf(String node, Managers managers) {
    if (crashed || !started.add(node)) {
      return managers;
    }
    return (receiver, closed) -> new AfterClose(managers.connect(receiver, closed));
  }

  private record AfterClose(Managers.Link link) implements Managers.Link {
    @Override
    public void send(ToManager message) {
      link.send(
          message instanceof ToManager.Report report
                  && report.tasks().stream().anyMatch(AfterClose::isLost)
              ? new ToManager.Report(
                  report.session(),
                  report.sequence(),
                  report.tasks().stream()
                      .map(task -> isLost(task) ? shutDown(task) : task)
                      .toList(),
                  report.description(),
                  report.usage())
              : message);
    }

    private static boolean isLost(TaskReport task) {
      return task.status().err().equals(TaskEnds.NODE_RESTARTED);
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
              lost.health()));
    }

    @Override
    public void close() {
      link.close();
    }
  }

  @Override
  public void close() throws IOException {
    if (marker != null) {
      Files.deleteIfExists(marker);
    }
  }
}

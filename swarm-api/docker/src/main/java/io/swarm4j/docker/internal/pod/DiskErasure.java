package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.command.CreateContainerCmd;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.model.Mount;
import io.swarm4j.model.TaskId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Empties the named volumes of the tasks that lose their disks in one fault. The volumes are
 * emptied once, after the last of those tasks has exited, because the tasks may share them. This
 * class is thread-safe.
 */
final class DiskErasure {
  private final EngineSession session;
  private final EngineConnection engine;
  private final Set<TaskId> running = new HashSet<>();
  private final Map<String, Mount> volumes = new LinkedHashMap<>();
  private CompletableFuture<Boolean> round = new CompletableFuture<>();

  DiskErasure(EngineSession session, EngineConnection engine) {
    this.engine = engine;
    this.session = session;
  }

  /** Records that a task is about to be killed and to lose its disk. */
  synchronized void expect(TaskId task) {
    running.add(task);
  }

  /**
   * Records that an expected task has exited. The call for the last such task blocks while it
   * empties the volumes of all.
   *
   * @return a future that completes when the volumes are empty
   */
  synchronized CompletableFuture<Boolean> arrive(TaskId task, List<Mount> ofTask) {
    ofTask.forEach(volume -> volumes.put(Objects.requireNonNull(volume.source()), volume));
    running.remove(task);
    CompletableFuture<Boolean> result = round;
    if (running.isEmpty()) {
      try {
        erase();
        result.complete(true);
      } catch (IOException | RuntimeException failure) {
        result.completeExceptionally(
            EngineFailures.startFailed(
                "the tasks were killed, but their volumes could not be erased: "
                    + EngineFailures.text(failure)));
      }
      volumes.clear();
      round = new CompletableFuture<>();
    }
    return result;
  }

  /** Records that a task keeps its disk after all. This has no effect if it is not expected. */
  synchronized void spare(TaskId task) {
    if (running.contains(task)) {
      var _ = arrive(task, List.of());
    }
  }

  private void erase() throws IOException {
    List<Mount> mounts = new ArrayList<>();
    volumes.values().forEach(volume -> mounts.add(volume.withTarget("/volume" + mounts.size())));
    if (mounts.isEmpty()) {
      return;
    }
    CreateContainerCmd command = session.helper("erase");
    ContainerMounts.applyTo(Objects.requireNonNull(command.getHostConfig()), mounts, engine, false);
    HelperContainer helper = session.start(command, Map.of());
    try (helper) {
      for (Mount mount : mounts) {
        helper.ask("erase " + mount.target());
      }
    } finally {
      session.remove(helper.id());
    }
  }
}

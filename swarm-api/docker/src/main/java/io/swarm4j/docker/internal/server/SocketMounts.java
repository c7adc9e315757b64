package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.model.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Gives the node's API socket to the tasks that mount the engine's socket.
 *
 * @param file the path of the node's socket
 * @param served opens when the node listens on its socket
 */
public record SocketMounts(Path ofEngine, Path file, CountDownLatch served) {
  private static final int TIMEOUT_SECONDS = 30;

  /**
   * Returns the mounts with each bind mount of the container engine's socket replaced by a mount of
   * this node's API socket. If a mount is replaced, this method blocks for up to 30 seconds until
   * the node serves the socket.
   */
  List<Mount> inPlace(List<Mount> mounts) {
    if (mounts.stream().noneMatch(this::isOfEngine)) {
      return mounts;
    }
    awaitServed();
    return mounts.stream()
        .map(each ->
            isOfEngine(each) ? each.withSource(file().toString()).withOptions(List.of()) : each)
        .toList();
  }

  private boolean isOfEngine(Mount mount) {
    try {
      return mount.type() == Mount.MountType.BIND
          && mount.source() != null
          && Files.isSameFile(Path.of(mount.source()), ofEngine);
    } catch (IOException | InvalidPathException noFile) {
      return false;
    }
  }

  private void awaitServed() {
    try {
      if (served.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    String text =
        "the socket "
            + ofEngine
            + " cannot be mounted because the node does not serve its Engine API yet";
    throw EngineFailures.startFailed(text);
  }

  /**
   * Returns whether a container has a mount of a node's socket. A container that was started before
   * the node restarted still has the old socket mounted, on which nothing listens any more.
   */
  static boolean isMountedBy(InspectContainerResponse container) {
    return container.getMounts() != null
        && container.getMounts().stream()
            .map(mount -> String.valueOf(mount.getSource()))
            .anyMatch(source -> source.startsWith(MemoryFolder.MEMORY + "/swarm4j-socket-"));
  }
}

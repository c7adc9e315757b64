package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectContainerResponse;
import io.swarm4j.internal.OwnedFolders;
import io.swarm4j.model.Mount;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.seal.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket that replaces the engine's socket in tasks that mount it, as Traefik and Portainer do.
 * The engine does not know about the swarm, so the node serves both the swarm's and the engine's
 * API on this socket.
 *
 * <ol>
 *   <li>Pass the socket to {@link DockerRuntime.Builder#swarmSocket}.
 *   <li>Serve the node's {@code EngineApi} at {@link #path}.
 *   <li>Call {@link #served}, so that the tasks that mount the socket can start.
 * </ol>
 *
 * <p>This class is thread-safe.
 *
 * @since 0.2.0
 */
public final class SwarmSocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmSocket.class);
  private static final String NAME = "docker.sock";
  private static final int TIMEOUT_SECONDS = 30;

  private final Path ofEngine;
  private final Path folder;

  /** The path at which Swarm4J 0.2.0 placed the socket. */
  private final Path former;

  private final CountDownLatch served = new CountDownLatch(1);

  private SwarmSocket(Path ofEngine, String owner) {
    this.ofEngine = ofEngine;
    this.folder = MemoryFolder.of("socket", owner, ofEngine.toString());
    this.former = MemoryFolder.of("socket", owner).resolve(NAME);
  }

  /**
   * Returns the socket on which a node serves the Engine API to its tasks, without creating any
   * file yet. The result is empty if the engine is not reached through a Unix socket, or the
   * machine has no {@code /dev/shm}.
   *
   * @param owner a name for the node that stays the same when the node restarts, and differs from
   *     the name of every other node on this engine
   */
  public static Optional<SwarmSocket> of(EngineAddress engine, String owner) {
    return MemoryFolder.isPossible(engine)
        ? Optional.of(new SwarmSocket(Path.of(engine.uri().getPath()), owner))
        : Optional.empty();
  }

  /**
   * Returns the path at which the node must listen. This method creates the parent directory, which
   * only the current user can enter.
   *
   * @throws UnavailableException if the directory cannot be created
   */
  public Path path() {
    try {
      MemoryFolder.create(folder);
      OwnedFolders.claim(folder, ofEngine);
      return file();
    } catch (IOException failed) {
      throw new UnavailableException(
          "the Engine API socket for tasks cannot be created in "
              + folder
              + ": "
              + FileErrors.reason(failed, folder),
          failed);
    }
  }

  Path file() {
    return folder.resolve(NAME);
  }

  /**
   * Signals that the node is now listening on this socket, so that the tasks that mount it can
   * start. Also copies the group and permissions of the container engine's socket to this socket.
   */
  public void served() {
    try {
      Files.setAttribute(file(), "unix:gid", Files.getAttribute(ofEngine, "unix:gid"));
      Files.setPosixFilePermissions(file(), Files.getPosixFilePermissions(ofEngine));
    } catch (IOException failed) {
      LOG.warn(
          "the group and permissions of {} could not be copied to the socket that replaces it in"
              + " tasks, so only tasks that run as the node's user can use that mount: {}",
          ofEngine,
          FileErrors.reason(failed, ofEngine));
    }
    served.countDown();
  }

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
        .map(
            each ->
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
   * Returns whether a container has a mount of this socket. A container that was started before the
   * node restarted still has the old socket mounted, on which nothing listens any more.
   */
  boolean isMountedBy(InspectContainerResponse container) {
    return container.getMounts() != null
        && container.getMounts().stream()
            .map(mount -> String.valueOf(mount.getSource()))
            .anyMatch(List.of(file().toString(), former.toString())::contains);
  }

  /** Deletes the socket's directory. */
  @Override
  public void close() {
    try {
      OwnedFolders.delete(folder);
    } catch (IOException stays) {
      LOG.debug("the directory {} could not be deleted", folder, stays);
    }
  }
}

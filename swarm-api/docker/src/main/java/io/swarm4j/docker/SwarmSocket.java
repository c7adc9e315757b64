package io.swarm4j.docker;

import io.swarm4j.docker.internal.server.MemoryFolder;
import io.swarm4j.docker.internal.server.SocketMounts;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.OwnedFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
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

  private final Path ofEngine;
  private final Path folder;

  private final SocketMounts mounts;

  private SwarmSocket(Path ofEngine, String owner) {
    this.ofEngine = ofEngine;
    this.folder = MemoryFolder.of("socket", owner, ofEngine.toString());
    this.mounts = new SocketMounts(ofEngine, file(), new CountDownLatch(1));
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

  SocketMounts mounts() {
    return mounts;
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
    mounts.served().countDown();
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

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
 * What tasks get that mount the socket of their engine, as Traefik and Portainer do. The engine
 * knows nothing of the swarm, so they get a socket on which the node answers for both.
 *
 * <p>Give it to the runtime, serve the node's {@code EngineApi} at its {@link #path}, too, and then
 * call {@link #served}. Thread-safe.
 */
public final class SwarmSocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmSocket.class);
  private static final String NAME = "docker.sock";
  private static final int TIMEOUT_SECONDS = 30;

  private final Path ofEngine;
  private final Path folder;

  /** Where 0.2.0 has it. */
  private final Path former;

  private final CountDownLatch served = new CountDownLatch(1);

  private SwarmSocket(Path ofEngine, String owner) {
    this.ofEngine = ofEngine;
    this.folder = MemoryFolder.of("socket", owner, ofEngine.toString());
    this.former = MemoryFolder.of("socket", owner).resolve(NAME);
  }

  /**
   * That of a node; none if its engine is on another machine. Nothing is made yet.
   *
   * @param owner a name of the node that no other on this engine has, the same in its next life
   */
  public static Optional<SwarmSocket> of(EngineAddress engine, String owner) {
    return MemoryFolder.isPossible(engine)
        ? Optional.of(new SwarmSocket(Path.of(engine.uri().getPath()), owner))
        : Optional.empty();
  }

  /**
   * Where the node is to listen, in a folder that only its user can enter, and which is made now.
   *
   * @throws UnavailableException if that fails
   */
  public Path path() {
    try {
      MemoryFolder.create(folder);
      OwnedFolders.claim(folder, ofEngine);
      return file();
    } catch (IOException failed) {
      throw new UnavailableException(
          "the socket for tasks cannot be made in "
              + folder
              + ": "
              + FileErrors.reason(failed, folder),
          failed);
    }
  }

  Path file() {
    return folder.resolve(NAME);
  }

  /** Lets tasks start that wait for it. Those may use it who could use the engine's socket. */
  public void served() {
    try {
      Files.setAttribute(file(), "unix:gid", Files.getAttribute(ofEngine, "unix:gid"));
      Files.setPosixFilePermissions(file(), Files.getPosixFilePermissions(ofEngine));
    } catch (IOException failed) {
      LOG.warn(
          "only tasks of this node's user can use a mount of {}: {}",
          ofEngine,
          FileErrors.reason(failed, ofEngine));
    }
    served.countDown();
  }

  /** The mounts with this socket in place of the engine's. Blocks until it is served. */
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
    String text = "mount of " + ofEngine + ": the node does not serve its Engine API yet";
    throw EngineFailures.startFailed(text);
  }

  /** Whether a container has it; one of a previous incarnation of the node then has a dead one. */
  boolean isMountedBy(InspectContainerResponse container) {
    return container.getMounts() != null
        && container.getMounts().stream()
            .map(mount -> String.valueOf(mount.getSource()))
            .anyMatch(List.of(file().toString(), former.toString())::contains);
  }

  /** Removes its folder. */
  @Override
  public void close() {
    try {
      OwnedFolders.delete(folder);
    } catch (IOException stays) {
      LOG.debug("{} stays", folder, stays);
    }
  }
}

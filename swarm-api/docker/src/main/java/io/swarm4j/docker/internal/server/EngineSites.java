package io.swarm4j.docker.internal.server;

import io.swarm4j.agent.internal.VolumeSites;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.internal.volume.EngineVolumes;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Computes a node's value of {@link VolumeSites#ENGINE}. The engine's id cannot serve, because it
 * is the same on cloned machines, and for all engines of a machine before Engine 23.
 */
public final class EngineSites {
  private static final String THIS_PROCESS = Long.toString(Chance.secure().nextLong());

  private EngineSites() {}

  /**
   * Returns a text that is equal only for nodes which use one engine. This method blocks.
   *
   * <p>The nodes of an embedded swarm run in one process, so the address suffices. Other nodes must
   * reach the same socket in the same kernel, so their value changes when the engine restarts.
   */
  public static String of(EngineAddress engine, @Nullable SwarmOnEngine swarm) {
    if (swarm != null && swarm.isEmbedded()) {
      return EngineVolumes.digest(engine.toString());
    }
    try {
      String socket =
          engine.uri().getScheme().equals("unix")
              ? String.valueOf(
                  Files.readAttributes(Path.of(engine.uri().getPath()), BasicFileAttributes.class)
                      .fileKey())
              : engine + " " + Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
      return EngineVolumes.digest(
          Files.readString(Path.of("/proc/sys/kernel/random/boot_id")) + socket);
    } catch (IOException notLinux) {
      return EngineVolumes.digest(THIS_PROCESS + engine);
    }
  }
}

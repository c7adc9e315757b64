package io.swarm4j.server.internal;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.os.internal.OwnedFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A temporary folder that is deleted with all its content when it is closed.
 *
 * @since 0.2.0
 */
public record TemporaryFolder(Path path) implements AutoCloseable {

  /**
   * Creates a temporary folder, after deleting the folders that killed processes have left behind.
   */
  public static TemporaryFolder create() throws IOException {
    sweep(null);
    Path path = Files.createTempDirectory("swarm4j-");
    OwnedFolders.claim(path, null);
    return new TemporaryFolder(path);
  }

  /**
   * Deletes the temporary folders that killed processes have left behind. If a folder held the data
   * of a node, that node's tasks are stopped first, because no node will ever take them over.
   *
   * @param engine the Docker Engine on which to look for leftover containers, or null to skip
   *     containers
   */
  static void sweep(@Nullable EngineAddress engine) {
    OwnedFolders.sweep(
        Path.of(System.getProperty("java.io.tmpdir")),
        data -> RuntimeOptions.endTasks(data, engine));
  }

  @Override
  public void close() throws IOException {
    OwnedFolders.delete(path);
  }
}

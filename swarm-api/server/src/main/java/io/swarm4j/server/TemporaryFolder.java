package io.swarm4j.server;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.internal.OwnedFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A folder that is deleted when it is closed, with all that is in it. */
public record TemporaryFolder(Path path) implements AutoCloseable {

  /** Makes one, and deletes those of programs that were killed. */
  public static TemporaryFolder create() throws IOException {
    sweep(null);
    Path path = Files.createTempDirectory("swarm4j-");
    OwnedFolders.claim(path, null);
    return new TemporaryFolder(path);
  }

  /**
   * Deletes those of programs that were killed, and ends the tasks of nodes that had their data in
   * one: no node takes them over.
   *
   * @param engine where their containers are looked for; null for nowhere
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

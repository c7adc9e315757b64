package io.swarm4j.server;

import io.swarm4j.internal.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A folder that is deleted when it is closed, with all that is in it. */
public record TemporaryFolder(Path path) implements AutoCloseable {

  /** Makes one. */
  public static TemporaryFolder create() throws IOException {
    return new TemporaryFolder(Files.createTempDirectory("swarm4j-"));
  }

  @Override
  public void close() throws IOException {
    Folders.delete(path);
  }
}

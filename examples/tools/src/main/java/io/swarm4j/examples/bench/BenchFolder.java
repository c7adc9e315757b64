package io.swarm4j.examples.bench;

import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary folder that is deleted when it is closed. It is created in the working directory, so
 * that benchmarks measure that disk.
 */
record BenchFolder(Path path) implements AutoCloseable {

  static BenchFolder make() {
    try {
      return new BenchFolder(
          Files.createTempDirectory(Path.of("").toAbsolutePath(), ".bench-").toAbsolutePath());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void close() {
    try {
      LocalFiles.deleteTree(path);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}

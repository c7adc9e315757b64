package io.swarm4j.examples.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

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
    try (Stream<Path> files = Files.walk(path)) {
      List<Path> all = files.sorted(Comparator.reverseOrder()).toList();
      for (Path file : all) {
        Files.deleteIfExists(file);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}

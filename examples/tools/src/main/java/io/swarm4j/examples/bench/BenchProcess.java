package io.swarm4j.examples.bench;

import io.swarm4j.examples.harness.ChildJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The process of a node in a benchmark. It keeps its state in a subdirectory of the given folder.
 */
final class BenchProcess extends ChildJvm {
  private static final long TIMEOUT_SECONDS = 90;

  /** Starts a {@link BenchNode} with the given options for its JVM. */
  BenchProcess(Path folder, String name, List<String> flags) {
    this(BenchNode.class, folder, name, flags);
  }

  BenchProcess(Class<?> main, Path folder, String name, List<String> flags) {
    this(List.of(), main, folder, name, flags);
  }

  BenchProcess(List<String> launcher, Class<?> main, Path folder, String name, List<String> flags) {
    super(launcher, flags, main, folder.resolve(name), name, line -> {});
    restart();
  }

  /** Starts the process again, without waiting for it to accept commands. */
  void restart() {
    try {
      start(List.of());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * Returns the resident memory of the process, or zero if the operating system does not report it.
   */
  double residentMegabytes() throws IOException {
    return FootprintBench.megabytes(handle());
  }

  /**
   * Sends a command and returns the future answer. The future fails if the node reports an error or
   * exits before it answers.
   */
  CompletableFuture<String> ask(String words) {
    return send(words).thenApply(answer -> text(words, answer));
  }

  /** Sends a command and waits up to 90 seconds for the answer. */
  String get(String words) {
    return ask(words).orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }
}

package io.swarm4j.examples.bench;

import io.swarm4j.examples.harness.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The process of a node in a benchmark. It keeps its state in a subdirectory of the given folder.
 */
final class BenchProcess extends ChildJvm {
  /**
   * The system property with a class path that replaces Swarm4J's own jars in each process, such as
   * the {@code program.jar} of a release. The libraries remain those of this JVM.
   */
  private static final String CLASS_PATH = "bench.classpath";

  /** The system property with further flags for the JVM of each process, separated by commas. */
  private static final String FLAGS = "bench.flags";

  private static final long TIMEOUT_SECONDS = 90;

  /** Starts a {@link BenchNode} with the given options for its JVM. */
  BenchProcess(Path folder, String name, List<String> flags) {
    this(BenchNode.class, folder, name, flags);
  }

  BenchProcess(Class<?> main, Path folder, String name, List<String> flags) {
    this(List.of(), main, folder, name, flags);
  }

  BenchProcess(List<String> launcher, Class<?> main, Path folder, String name, List<String> flags) {
    super(
        launcher,
        Stream.of(flags, chosenFlags(), classPathFlags()).flatMap(List::stream).toList(),
        main,
        folder.resolve(name),
        name,
        line -> {});
    restart();
  }

  /** Returns the flags that the user has added to the JVM of each process. */
  static List<String> chosenFlags() {
    String flags = System.getProperty(FLAGS, "");
    return flags.isEmpty() ? List.of() : List.of(flags.split(",", -1));
  }

  private static List<String> classPathFlags() {
    String replacement = System.getProperty(CLASS_PATH, "");
    if (replacement.isEmpty()) {
      return List.of();
    }
    List<String> entries = new ArrayList<>(List.of(replacement.split(File.pathSeparator)));
    for (String entry : entries) {
      if (!Files.exists(Path.of(entry))) {
        throw new IllegalArgumentException(
            CLASS_PATH + " names " + entry + ", which does not exist; name jars or directories");
      }
    }
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !new File(entry).getName().startsWith("swarm-"))
        .forEach(entries::add);
    return List.of("-cp", String.join(File.pathSeparator, entries));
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

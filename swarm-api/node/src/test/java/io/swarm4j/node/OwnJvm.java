package io.swarm4j.node;

import io.swarm4j.testing.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs test code in a separate JVM, for settings that a JVM reads only once. */
public final class OwnJvm {
  private OwnJvm() {}

  /** Returns the option that makes nodes use the JDK's TLS or BoringSSL. */
  public static String tls(boolean jdk) {
    return "-Dswarm4j.tls.provider=" + (jdk ? "jdk" : "boringssl");
  }

  /** Runs a main class with the directory as its argument, and returns its output. */
  public static String run(Class<?> main, Path directory, String... options)
      throws IOException, InterruptedException {
    return runUnder(List.of(), main, directory, options);
  }

  /** Runs a main class as {@link #run} does, with a wrapper command in front of {@code java}. */
  static String runUnder(List<String> wrapper, Class<?> main, Path directory, String... options)
      throws IOException, InterruptedException {
    List<String> command =
        TestJvm.of(main).under(wrapper).options(options).arguments(directory.toString()).command();
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.waitFor();
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }
}

package io.swarm4j.process;

import java.nio.file.Path;
import java.util.List;

/** Builds the commands that run Java test programs. */
final class JavaPrograms {
  private JavaPrograms() {}

  /** Returns the command that runs a main class on the test class path. */
  static List<String> command(Class<?> program) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-Xmx64m",
        "-cp",
        System.getProperty("java.class.path"),
        program.getName());
  }
}

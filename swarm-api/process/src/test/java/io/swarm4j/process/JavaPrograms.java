package io.swarm4j.process;

import io.swarm4j.testing.TestJvm;
import java.util.List;

/** Builds the commands that run Java test programs. */
final class JavaPrograms {
  private JavaPrograms() {}

  /** Returns the command that runs a main class on the test class path. */
  static List<String> command(Class<?> program) {
    return TestJvm.of(program).options("-Xmx64m").command();
  }
}

package io.swarm4j.examples.faults;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs the system commands with which faults are injected. */
final class Commands {

  private Commands() {}

  /**
   * Runs a command to completion.
   *
   * @throws IOException with the command's output if its exit code is not 0
   */
  static void run(String... words) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(List.of(words) + ": " + said);
    }
  }
}

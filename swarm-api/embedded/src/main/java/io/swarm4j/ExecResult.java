package io.swarm4j;

import io.swarm4j.model.SwarmException;

/**
 * The result of a command that ran in a task.
 *
 * @param exitCode the exit code of the command
 * @param output the standard output of the command, decoded as UTF-8
 * @param errors the standard error of the command, decoded as UTF-8
 */
public record ExecResult(int exitCode, String output, String errors) {
  private static final int QUOTED_CHARACTERS = 4000;

  /**
   * Returns the standard output of a command that has succeeded.
   *
   * <pre>{@code
   * String files = swarm.tasks().exec("web.1", List.of("ls"), Duration.ofSeconds(10)).outputOrThrow();
   * }</pre>
   *
   * @return the standard output, including its last line break
   * @throws SwarmException if the exit code is not 0. The message has the end of the standard
   *     error, or of the standard output if the standard error is blank
   * @since 0.12.0
   */
  public String outputOrThrow() {
    if (exitCode == 0) {
      return output;
    }
    String printed = (errors.isBlank() ? output : errors).strip();
    if (printed.length() > QUOTED_CHARACTERS) {
      printed = "..." + printed.substring(printed.length() - QUOTED_CHARACTERS);
    }
    throw new SwarmException(
        "the command exited with code " + exitCode + (printed.isEmpty() ? "" : ": " + printed));
  }
}

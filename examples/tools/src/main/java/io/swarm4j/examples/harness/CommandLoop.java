package io.swarm4j.examples.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Executes the commands that a {@link ChildJvm} receives on its standard input.
 *
 * <p>A command is a line such as {@code #7 token WORKER}. Its answer is a line on the standard
 * output with the same number, followed by {@code OK} or {@code ERR} and a text. Answers may be
 * written in any order, and between other output.
 */
public final class CommandLoop {
  private CommandLoop() {}

  /**
   * Executes commands until the input ends.
   *
   * @param commands maps the words of a command to the text of its answer. The message of an
   *     exception becomes the text after {@code ERR}
   */
  public static void run(Executor executor, Function<String[], String> commands)
      throws IOException {
    try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] parts = line.split(" ", 2);
        executor.execute(() -> System.out.println(parts[0] + " " + answer(commands, parts[1])));
      }
    }
  }

  private static String answer(Function<String[], String> commands, String command) {
    try {
      return "OK " + commands.apply(command.split(" "));
    } catch (RuntimeException refused) {
      return "ERR " + String.valueOf(refused.getMessage()).replace('\n', ' ');
    }
  }
}

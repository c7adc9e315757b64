package io.swarm4j.examples.compare;

import java.util.List;
import java.util.stream.Collectors;

/**
 * One invocation of the docker CLI.
 *
 * @param words the arguments after {@code docker}
 * @param input the text for its standard input
 */
record Step(List<String> words, String input) {

  /**
   * Parses a command line whose arguments are separated by spaces. A tilde stands for a space
   * within an argument.
   */
  static Step of(String line) {
    return of(line, "");
  }

  static Step of(String line, String input) {
    return new Step(
        List.of(line.strip().split(" +")).stream().map(word -> word.replace('~', ' ')).toList(),
        input);
  }

  /** Returns whether the command only reads the swarm's state. */
  boolean onlyReads() {
    return List.of("ls", "ps", "inspect", "services").contains(words.get(1));
  }

  /** Returns the command as it would be typed into a shell. */
  @Override
  public String toString() {
    String line =
        words.stream()
            .map(word -> word.matches("[\\w=,:./@-]+") ? word : "'" + word + "'")
            .collect(Collectors.joining(" ", "docker ", ""));
    return input.isEmpty() ? line : "echo '" + input + "' | " + line;
  }
}

package io.swarm4j.examples.compare;

import java.util.List;
import java.util.stream.Collectors;

/**
 * One command of the docker command line.
 *
 * @param words what follows {@code docker}
 * @param input its standard input
 */
record Step(List<String> words, String input) {

  /** Of a line whose words are parted by blanks; a tilde stands for a blank within a word. */
  static Step of(String line) {
    return of(line, "");
  }

  static Step of(String line, String input) {
    return new Step(
        List.of(line.strip().split(" +")).stream().map(word -> word.replace('~', ' ')).toList(),
        input);
  }

  /** Whether it can change nothing. */
  boolean onlyReads() {
    return List.of("ls", "ps", "inspect", "services").contains(words.get(1));
  }

  /** As it is typed into a shell. */
  @Override
  public String toString() {
    String line =
        words.stream()
            .map(word -> word.matches("[\\w=,:./@-]+") ? word : "'" + word + "'")
            .collect(Collectors.joining(" ", "docker ", ""));
    return input.isEmpty() ? line : "echo '" + input + "' | " + line;
  }
}

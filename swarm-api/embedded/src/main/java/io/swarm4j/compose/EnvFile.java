package io.swarm4j.compose;

import io.swarm4j.text.internal.TextFile;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Parses the {@code NAME=value} lines of a file that is listed under {@code env_file}. As in the
 * docker CLI, values are taken literally, including any quotes.
 */
final class EnvFile {
  private EnvFile() {}

  /**
   * Returns the variables that the text defines. A name without {@code =} takes its value from
   * {@code environment}, and is omitted if it is not set there.
   *
   * @throws IllegalArgumentException if a line has no valid name; the message contains the line
   *     number
   */
  static Map<String, String> read(String text, Map<String, String> environment) {
    Map<String, String> variables = new LinkedHashMap<>();
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      String content = line.stripLeading();
      if (content.isBlank() || content.startsWith("#")) {
        continue;
      }
      TextFile.requireValid(content, number);
      int equals = content.indexOf('=');
      String name = equals < 0 ? content.stripTrailing() : content.substring(0, equals);
      if (name.isEmpty() || name.chars().anyMatch(Character::isWhitespace)) {
        throw new IllegalArgumentException(
            "line " + number + " is not NAME=value: the name is empty or contains spaces");
      }
      String value = equals < 0 ? environment.get(name) : content.substring(equals + 1);
      if (value != null) {
        variables.put(name, value);
      }
    }
    return variables;
  }
}

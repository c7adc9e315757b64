package io.swarm4j.compose;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a command line into words as a shell does, but without expanding variables or wildcards.
 */
final class Words {
  private Words() {}

  /**
   * Splits a command line into words. Text in single quotes is taken literally. Elsewhere, a
   * backslash escapes the next character. An unquoted {@code #} at the start of a word begins a
   * comment.
   *
   * @throws IllegalArgumentException if a quote is not closed or the line ends with a backslash
   */
  static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    @Nullable StringBuilder word = null;
    char quote = 0;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (quote == 0 && word == null && c == '#') {
        int end = line.indexOf('\n', i);
        i = end < 0 ? line.length() : end;
      } else if (quote == 0 && Character.isWhitespace(c)) {
        if (word != null) {
          words.add(word.toString());
          word = null;
        }
      } else {
        word = word == null ? new StringBuilder() : word;
        if (c == quote) {
          quote = 0;
        } else if (quote == 0 && (c == '"' || c == '\'')) {
          quote = c;
        } else if (c == '\\' && quote != '\'') {
          i++;
          if (i == line.length()) {
            throw new IllegalArgumentException(
                "ends with a backslash that escapes nothing; remove the backslash, or write two");
          }
          word.append(line.charAt(i));
        } else {
          word.append(c);
        }
      }
    }
    if (quote != 0) {
      throw new IllegalArgumentException(
          "has a quote that is not closed; add the closing " + quote);
    }
    if (word != null) {
      words.add(word.toString());
    }
    return words;
  }
}

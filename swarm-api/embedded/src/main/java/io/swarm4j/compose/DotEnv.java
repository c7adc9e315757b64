package io.swarm4j.compose;

import io.swarm4j.text.internal.TextFile;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a {@code .env} file as {@code docker compose} does.
 *
 * <p>Each line has the form {@code NAME=value} or {@code NAME: value}, optionally preceded by
 * {@code export}. Variables in a value are expanded unless the value is in single quotes. A quoted
 * value may span several lines.
 */
final class DotEnv {
  /**
   * The characters that may follow a backslash in double quotes. {@link #ESCAPED} has the resulting
   * character at the same index.
   */
  private static final String ESCAPES = "abfnrtv\"\\$";

  private static final String ESCAPED = "\007\b\f\n\r\t\013\"\\$";

  /**
   * The letters of the escapes that cause a warning, because their backslash is more often part of
   * a path.
   */
  private static final String RARE_ESCAPES = "abfv";

  private static final Pattern OCTAL = Pattern.compile("0([0-3][0-7]{2})");

  private final String text;
  private final Map<String, String> environment;
  private final Path path;
  private final Consumer<Warning> warnings;

  /** The name of the variable that is being read. */
  private String variable = "";

  private final Map<String, String> variables = new LinkedHashMap<>();
  private int at;
  private int counted;
  private int lines = 1;
  private long produced;

  private DotEnv(
      String text, Map<String, String> environment, Path path, Consumer<Warning> warnings) {
    this.text = text;
    this.environment = environment;
    this.path = path;
    this.warnings = warnings;
  }

  /**
   * Returns the variables that the text defines. A name without a value takes its value from {@code
   * environment}, and is omitted if it is not set there.
   *
   * @param environment the variables for expanding values; they take precedence over variables from
   *     earlier lines
   * @param path the file that the warnings name
   * @throws IllegalArgumentException if a line is malformed; the message contains the line number
   */
  static Map<String, String> read(
      String text, Map<String, String> environment, Path path, Consumer<Warning> warnings) {
    DotEnv file = new DotEnv(text.replaceAll("\r\n?", "\n"), environment, path, warnings);
    while (file.skipToStatement()) {
      file.statement();
    }
    return file.variables;
  }

  private boolean skipToStatement() {
    while (at < text.length()) {
      if (text.charAt(at) == '#') {
        at = lineEnd();
      } else if (TextFile.isBlank(text.charAt(at))) {
        at++;
      } else {
        return true;
      }
    }
    return false;
  }

  private void statement() {
    int line = line();
    String rest = text.substring(at, lineEnd());
    if (rest.matches("export\\s.*")) {
      at += "export".length();
      rest = rest.substring("export".length());
    }
    int separator = separator(rest);
    String name = (separator < 0 ? rest.replaceFirst("\\s#.*", "") : rest.substring(0, separator));
    at += separator < 0 ? rest.length() : separator + 1;
    name = TextFile.requireValid(TextFile.strip(name), line);
    if (name.isEmpty() || name.chars().anyMatch(TextFile::isBlank)) {
      throw new IllegalArgumentException(
          "line " + line + " is not NAME=value: the name is empty or contains spaces");
    }
    variable = name;
    String value = separator < 0 ? environment.get(name) : value(line);
    if (value != null) {
      produced += value.length();
      if (produced > Limits.PRODUCED) {
        throw at(line, new Interpolation.LimitException());
      }
      variables.put(name, value);
    }
  }

  /**
   * Returns the index of the first equals sign or colon, which ends the variable's name, or -1 if
   * the line has neither.
   */
  private static int separator(String line) {
    for (int i = 0; i < line.length(); i++) {
      if (line.charAt(i) == '=' || line.charAt(i) == ':') {
        return i;
      }
    }
    return -1;
  }

  private String value(int line) {
    int begin = at;
    while (at < text.length() && text.charAt(at) != '\n' && TextFile.isBlank(text.charAt(at))) {
      at++;
    }
    char first = at < text.length() ? text.charAt(at) : '\n';
    if (first == '"' || first == '\'') {
      return quoted(first, line);
    }
    boolean afterBlank = at > begin;
    String value = text.substring(at, lineEnd());
    at += value.length();
    if (afterBlank && (value.equals("#") || value.startsWith("# "))) {
      warn(
          line,
          "the value is read as empty, but docker compose would use the comment as the value; write \"\" before the comment");
      return "";
    }
    if (value.startsWith("#")) {
      warn(
          line,
          "the value begins with # and is not read as a comment; put the value in quotes, or write \"\" before the comment");
    }
    int comment = value.indexOf(" #");
    String written = TextFile.strip(comment < 0 ? value : value.substring(0, comment));
    return expand(TextFile.requireValid(written, line), line);
  }

  /** Reads a quoted value up to its closing quote, which may be on a later line. */
  private String quoted(char quote, int line) {
    int end = at + 1;
    while (end < text.length() && text.charAt(end) != quote) {
      end += text.charAt(end) == '\\' ? 2 : 1;
    }
    int first = text.indexOf(quote, at + 1);
    if (quote == '\'' && first >= 0 && first < end && endsTheLine(first)) {
      // Chooses the end of a single-quoted value that has \' at the end of a line. Docker Compose
      // reads \' as an escaped quote and continues, although the author may mean a backslash.
      // The value continues as in Docker Compose, unless that would cause a syntax error.
      end = end < text.length() && endsTheLine(end) ? end : first;
      warn(
          line,
          (end == first
                  ? "the value ends with a backslash, but docker compose reads \\' as a quote inside the value"
                  : "\\' is read as a quote inside the value, not as the end of the value")
              + "; use double quotes, and write \\\\ for each backslash");
    }
    if (end >= text.length()) {
      throw new IllegalArgumentException(
          "line "
              + line
              + " has a value that begins with a quote that is not closed: "
              + quote
              + " (a quote after a backslash belongs to the value)");
    }
    String written = TextFile.requireValid(text.substring(at + 1, end), line);
    at = end + 1;
    if (!endsTheLine(end)) {
      throw new IllegalArgumentException(
          "line "
              + line()
              + " continues after the closing quote"
              + (line() == line ? "" : " of the value that begins in line " + line)
              + "; quote the whole value");
    }
    at = lineEnd();
    return quote == '\'' ? written.replace("\\'", "'") : expand(unescape(written, line), line);
  }

  /**
   * Returns whether the quote at the given index is followed on its line only by white space or a
   * comment.
   */
  private boolean endsTheLine(int quote) {
    int end = text.indexOf('\n', quote);
    String rest = TextFile.strip(text.substring(quote + 1, end < 0 ? text.length() : end));
    return rest.isEmpty() || rest.startsWith("#");
  }

  /**
   * Replaces the escape sequences in a double-quoted value. An escaped dollar sign becomes {@code
   * $$}, so that the subsequent variable expansion keeps it.
   */
  private String unescape(String written, int line) {
    boolean hasRareEscape = false;
    StringBuilder value = new StringBuilder();
    Matcher octal = OCTAL.matcher(written);
    for (int i = 0; i < written.length(); i++) {
      char c = written.charAt(i);
      int escape = c == '\\' ? ESCAPES.indexOf(written.charAt(i + 1)) : -1;
      if (escape >= 0) {
        value.append(ESCAPED.charAt(escape) == '$' ? "$" : "").append(ESCAPED.charAt(escape));
        hasRareEscape |= RARE_ESCAPES.indexOf(ESCAPES.charAt(escape)) >= 0;
        i++;
      } else if (c == '\\' && octal.region(i + 1, written.length()).lookingAt()) {
        value.append((char) Integer.parseInt(octal.group(1), 8));
        hasRareEscape = true;
        i = octal.end() - 1;
      } else {
        value.append(c);
      }
    }
    if (hasRareEscape) {
      warn(
          line,
          "the value has one of the escapes \\a, \\b, \\f, \\v and \\0NNN, which each stand for one character; if a backslash is meant, as in a path, write \\\\");
    }
    return value.toString();
  }

  private String expand(String value, int line) {
    if (value.indexOf('$') < 0) {
      return value;
    }
    try {
      return Interpolation.applyLoosely(
          value,
          name -> environment.containsKey(name) ? environment.get(name) : variables.get(name),
          unset ->
              warn(
                  line,
                  "variable "
                      + unset
                      + " is not set; if you mean a literal dollar sign, put the value in single quotes"));
    } catch (IllegalArgumentException malformed) {
      throw at(line, malformed);
    }
  }

  private static IllegalArgumentException at(int line, IllegalArgumentException cause) {
    return new IllegalArgumentException("line " + line + ": " + cause.getMessage(), cause);
  }

  private int lineEnd() {
    int end = text.indexOf('\n', at);
    return end < 0 ? text.length() : end;
  }

  private int line() {
    for (; counted < at; counted++) {
      lines += text.charAt(counted) == '\n' ? 1 : 0;
    }
    return lines;
  }

  private void warn(int line, String message) {
    warnings.accept(new Warning(new Mark(path.toString(), line, 1), variable, message));
  }
}

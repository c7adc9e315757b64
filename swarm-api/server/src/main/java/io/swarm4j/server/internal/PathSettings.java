package io.swarm4j.server.internal;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects ambiguous or mistyped paths in settings. These checks matter because almost any text is a
 * valid path, and a manager with {@code init = true} creates a new swarm if its data directory does
 * not exist.
 */
final class PathSettings {
  private static final Pattern SEPARATOR = Pattern.compile("(?<=[^/])[\\s#;,\"']");
  private static final Pattern SHELL_SYNTAX = Pattern.compile("^[~=]|\\$[{A-Za-z_]");

  private PathSettings() {}

  /**
   * Checks whether a path setting might refer to a different file than it did in earlier versions.
   * Up to version 0.2.0, a node used all text after the equals sign as the path, including quotes
   * and a trailing comment. The setting is ambiguous if a file exists whose name includes that
   * extra text, because the file may be in use.
   *
   * @param written all text after the equals sign
   * @param value that text without its comment and quotes
   * @return an error message, or null if the path is unambiguous
   */
  static @Nullable String ambiguity(String written, String value) {
    int same = 0;
    while (same < value.length() && written.charAt(same) == value.charAt(same)) {
      same++;
    }
    if (same < written.length() && existsThrough(written, same)) {
      return "'"
          + written
          + "' is read as '"
          + value
          + "', but '"
          + through(written, same)
          + "' exists, too; put the intended path in quotes, with nothing after it on the line";
    }
    return null;
  }

  /**
   * Checks whether the path of a nonexistent data directory looks mistyped. Two mistakes are
   * detected. The path may be an existing path followed by stray text, as in {@code /data #
   * comment}. Or it may contain {@code ~} or a shell variable, which are not expanded.
   *
   * @return an error message, or null if the path is plausible
   */
  static @Nullable String mistypedDirectory(String value) {
    String remedy = "; correct the path, or create the directory if the path is intended";
    Matcher shell = SHELL_SYNTAX.matcher(value);
    if (shell.find() && !existsThrough(value, shell.start())) {
      return "'"
          + value
          + "' does not exist, and ~ and variables are not expanded in this path"
          + remedy;
    }
    for (Matcher next = SEPARATOR.matcher(value); next.find(); ) {
      String before = value.substring(0, next.start());
      if (exists(before) && !existsThrough(value, next.start())) {
        return "'" + value + "' does not exist, but '" + before + "' does" + remedy;
      }
    }
    return null;
  }

  private static boolean existsThrough(String path, int index) {
    return exists(through(path, index));
  }

  /**
   * Returns the prefix of the path that ends with the path element containing the character at
   * {@code index}.
   */
  private static String through(String path, int index) {
    int slash = path.indexOf('/', index + 1);
    return slash < 0 ? path : path.substring(0, slash);
  }

  private static boolean exists(String path) {
    try {
      return Files.exists(Path.of(path));
    } catch (InvalidPathException malformed) {
      return false;
    }
  }
}

package io.swarm4j.server;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds paths in settings that can be read in two ways. Almost any text is a valid path, and a
 * manager with {@code init = true} starts a new swarm in a data directory that does not exist.
 */
final class PathSettings {
  private static final Pattern SEPARATOR = Pattern.compile("(?<=[^/])[\\s#;,\"']");
  private static final Pattern SHELL_SYNTAX = Pattern.compile("^[~=]|\\$[{A-Za-z_]");

  private PathSettings() {}

  /**
   * Refuses a path whose comment or quotes are part of a name on disk: up to 0.2.0, a node took all
   * after the equals sign for the path.
   *
   * @param written all after the equals sign
   * @param value that without comment and quotes
   * @return what is wrong, or null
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
          + "' exists, too; put the path that you mean in quotes, alone in its line";
    }
    return null;
  }

  /**
   * Refuses a new data directory that looks like an existing one with a remark after it, or like a
   * path for a shell.
   *
   * @return what is wrong, or null
   */
  static @Nullable String mistypedDirectory(String value) {
    String remedy = "; correct the path, or create that directory if you mean it";
    Matcher shell = SHELL_SYNTAX.matcher(value);
    if (shell.find() && !existsThrough(value, shell.start())) {
      return "'" + value + "' does not exist, and is taken literally, without variables" + remedy;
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

  /** The path up to the end of the name that has the character at {@code index}. */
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

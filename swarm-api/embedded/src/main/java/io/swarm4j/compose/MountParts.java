package io.swarm4j.compose;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Splits the short mount syntax {@code source:target:options}, whose paths may be Windows paths.
 */
final class MountParts {
  private static final Pattern WINDOWS = Pattern.compile("[a-zA-Z]:[\\\\/].*|\\\\\\\\.*");

  private MountParts() {}

  /**
   * Splits a mount at its colons, except for a colon that follows a Windows drive letter.
   *
   * @param isVolume tests whether a single letter at the start is the name of a volume rather than
   *     a drive letter
   */
  static List<String> split(String text, Predicate<String> isVolume) {
    List<String> parts = new ArrayList<>();
    String[] pieces = text.split(":", -1);
    for (int i = 0; i < pieces.length; i++) {
      boolean drive =
          i + 1 < pieces.length
              && isWindows(pieces[i] + ":" + pieces[i + 1])
              && !pieces[i].startsWith("\\")
              && !(i == 0 && isVolume.test(pieces[i]));
      parts.add(drive ? pieces[i] + ":" + pieces[++i] : pieces[i]);
    }
    return parts;
  }

  /** Returns whether the path is an absolute Windows path or a Windows named pipe. */
  static boolean isWindows(String path) {
    return WINDOWS.matcher(path).matches();
  }

  /** Returns whether the source of a mount is a host path rather than the name of a volume. */
  static boolean isHostPath(String source) {
    return source.startsWith("/")
        || source.startsWith(".")
        || source.startsWith("~")
        || isWindows(source);
  }
}

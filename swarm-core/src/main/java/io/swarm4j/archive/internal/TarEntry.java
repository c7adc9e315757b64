package io.swarm4j.archive.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The path and the attributes of a file in an archive.
 *
 * <p>A file name on Linux can have any bytes. Each character of a <em>raw</em> name therefore
 * stands for one byte, and {@link #raw} and {@link #text} convert such names.
 *
 * @param path the raw path without a leading or trailing slash, which is empty for the root
 * @param size the number of bytes of a regular file, and otherwise 0
 * @param link the raw target of a link, and otherwise empty
 * @param major the major number of a device
 * @param minor the minor number of a device
 * @param extras further raw records of the extended header, such as extended attributes
 */
@RecordBuilder
public record TarEntry(
    String path,
    Kind kind,
    int mode,
    long uid,
    long gid,
    Instant modified,
    long size,
    String link,
    long major,
    long minor,
    Map<String, String> extras)
    implements TarEntryBuilder.With {

  /** The kinds of files. The ordinal is the type flag of the ustar format. */
  public enum Kind {
    FILE,
    HARD_LINK,
    SYMBOLIC_LINK,
    CHARACTER_DEVICE,
    BLOCK_DEVICE,
    FOLDER,
    PIPE
  }

  /** Returns an empty entry of the user root, for a path that is not raw yet. */
  public static TarEntry of(String path, Kind kind, int mode, Instant modified) {
    return new TarEntry(raw(path), kind, mode, 0, 0, modified, 0, "", 0, 0, Map.of());
  }

  public static String raw(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  public static String text(String raw) {
    return new String(raw.getBytes(ISO_8859_1), UTF_8);
  }

  /**
   * Removes the empty segments and the single dots from a path. An absolute path thus becomes a
   * relative one, as it does in {@code tar}.
   *
   * @throws IOException if the path leads upwards
   */
  static String normalized(String path) throws IOException {
    StringJoiner result = new StringJoiner("/");
    for (String segment : path.split("/", -1)) {
      if (segment.equals("..")) {
        throw new IOException(
            "the path "
                + text(path)
                + " in the archive contains '..'; create the archive inside of its folder");
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        result.add(segment);
      }
    }
    return result.toString();
  }
}

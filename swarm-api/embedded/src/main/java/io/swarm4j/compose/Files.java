package io.swarm4j.compose;

import io.swarm4j.text.internal.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the files that a compose file names, relative to its folder and bounded in size. */
final class Files {
  private final @Nullable Path directory;
  private final Map<Path, byte[]> read = new HashMap<>();

  /**
   * @param directory null for a self-contained text, in which no path resolves
   */
  Files(@Nullable Path directory) {
    this.directory = directory == null ? null : directory.toAbsolutePath().normalize();
  }

  /**
   * The absolute form of a path of the compose file.
   *
   * @param variables say by {@code HOME} what {@code ~} stands for
   * @throws IllegalArgumentException if it is no path
   */
  Path resolve(String path, Map<String, String> variables) {
    if (directory == null) {
      throw new IllegalArgumentException(
          "is a path, but this text is read without access to files; use 'environment', the"
              + " 'content' of a config, an external secret or a named volume");
    }
    try {
      if (path.equals("~") || path.startsWith("~/")) {
        String home = variables.get("HOME");
        if (home == null) {
          throw new IllegalArgumentException("begins with ~ but the variable HOME is not set");
        }
        return Path.of(home + path.substring(1)).normalize();
      }
      return directory.resolve(path).normalize();
    } catch (InvalidPathException malformed) {
      throw new IllegalArgumentException("is not a path: " + malformed.getReason(), malformed);
    }
  }

  /**
   * The content of a file, at most {@link Limits#FILE_BYTES}.
   *
   * @throws IllegalArgumentException if it cannot be read; the message says why
   */
  byte[] bytes(Path path) {
    byte[] known = read.get(path);
    if (known != null) {
      return known;
    }
    try (InputStream in = java.nio.file.Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(Limits.FILE_BYTES + 1);
      if (bytes.length > Limits.FILE_BYTES) {
        throw new IllegalArgumentException(
            "is larger than " + Limits.FILE_BYTES + " bytes: " + path);
      }
      read.put(path, bytes);
      return bytes;
    } catch (NoSuchFileException absent) {
      throw new IllegalArgumentException("does not exist: " + path, absent);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(
          "cannot be read: " + path + " (" + unreadable.getMessage() + ")", unreadable);
    }
  }

  /**
   * The content of a file as {@linkplain TextFile text}, whose parts are yet to be validated.
   *
   * @throws IllegalArgumentException if it cannot be read or is not text
   */
  String text(Path path) {
    byte[] bytes = bytes(path);
    try {
      return TextFile.decode(bytes);
    } catch (IllegalArgumentException binary) {
      throw new IllegalArgumentException("is not text: " + binary.getMessage(), binary);
    }
  }
}

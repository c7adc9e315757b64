package io.swarm4j.compose;

import io.swarm4j.os.internal.ConfinedFolder;
import io.swarm4j.text.internal.TextFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and caches the files that a compose file refers to. Paths are resolved against the compose
 * file's folder, and the size of each file is limited.
 */
final class Files {
  private final @Nullable Path directory;

  /** The folder that no path may leave, or null if there is none. */
  private final @Nullable Path root;

  private final Map<Path, byte[]> read = new HashMap<>();

  /**
   * Creates a reader that resolves relative paths against {@code directory}.
   *
   * @param directory the base folder, or null if the compose text may not refer to any file
   */
  Files(@Nullable Path directory, ComposeOptions options) {
    this.root = options.confinedTo().orElse(null);
    this.directory = directory == null ? null : directory.toAbsolutePath().normalize();
  }

  /**
   * Converts a path from the compose file to an absolute path.
   *
   * @param folder the folder of an imported file, or null for that of the project
   * @param variables the variables, of which {@code HOME} replaces a leading {@code ~}. Without
   *     {@code HOME}, as on Windows, {@code USERPROFILE} is used
   * @throws IllegalArgumentException if the path is malformed, if it needs these variables and
   *     neither is set, or if the compose text may not refer to files
   */
  Path resolve(@Nullable Path folder, String path, Map<String, String> variables) {
    if (directory == null) {
      throw new IllegalArgumentException(
          "is a path, but this text is read without access to files; use 'environment', the 'content' of a config, an external secret or a named volume");
    }
    try {
      if (path.equals("~") || path.startsWith("~/") || path.startsWith("~" + File.separator)) {
        // A confined file has no home, so the path leads out of its folder.
        String home =
            root == null ? variables.getOrDefault("HOME", variables.get("USERPROFILE")) : "~";
        if (home == null) {
          throw new IllegalArgumentException(
              "begins with ~ but the variable HOME is not set; set HOME (or USERPROFILE on Windows), or write an absolute path");
        }
        return confined(Path.of(home + path.substring(1)).normalize());
      }
      return confined(Objects.requireNonNullElse(folder, directory).resolve(path).normalize());
    } catch (InvalidPathException malformed) {
      throw new IllegalArgumentException("is not a path: " + malformed.getReason(), malformed);
    }
  }

  /** Returns a path that may be read, and otherwise throws {@link IllegalArgumentException}. */
  Path confined(Path path) {
    if (root != null && !ConfinedFolder.contains(root, path)) {
      throw new IllegalArgumentException(
          "leads out of the project's folder; use a file below that folder, or a named volume");
    }
    return path;
  }

  /**
   * Checks whether a path is an ordinary file. A link that leaves the folder counts as one, whose
   * reading then fails.
   */
  boolean isFile(Path path) {
    return (root != null && !ConfinedFolder.contains(root, path))
        || java.nio.file.Files.isRegularFile(path);
  }

  /** Returns the path of a file in the project's own directory, without checking it. */
  Path sibling(String name) {
    return Objects.requireNonNull(directory).resolve(name);
  }

  /**
   * Returns the content of a file.
   *
   * @throws IllegalArgumentException if the file cannot be read or is larger than {@link
   *     Limits#FILE_BYTES}
   */
  byte[] bytes(Path path) {
    byte[] known = read.get(path);
    if (known != null) {
      return known;
    }
    if (root != null && java.nio.file.Files.exists(confined(path)) && !isFile(path)) {
      throw new IllegalArgumentException(
          "is no ordinary file: " + path); // A named pipe would block the reader.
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
   * Returns the content of a file as text. Invalid byte sequences are not rejected here, so the
   * caller must check the parts that it uses with {@link TextFile#requireValid}.
   *
   * @throws IllegalArgumentException if the file cannot be read or is binary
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

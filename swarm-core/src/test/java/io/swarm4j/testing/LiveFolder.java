package io.swarm4j.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lists and copies a directory that a running node may change. Nodes replace files by renaming
 * temporary files, and {@link Files#walk} fails if a file disappears between its listing and the
 * reading of its attributes. The methods of this class start over in that case.
 */
public final class LiveFolder {
  private LiveFolder() {}

  /** Reads a directory, and may be called several times. */
  interface Scan<T> {
    T run() throws IOException;
  }

  /** Returns the regular files below a directory, sorted by path. */
  public static List<Path> files(Path directory) {
    return scan(
        directory, () -> paths(directory).stream().filter(Files::isRegularFile).sorted().toList());
  }

  /** Copies a directory as a killed process would have left it. */
  public static void copy(Path directory, Path copy) {
    copy(directory, copy, path -> true);
  }

  /**
   * Copies a directory without its lock files, so that another node can start on the copy while the
   * original node is still running.
   */
  public static void copyWithoutLocks(Path directory, Path copy) {
    copy(directory, copy, path -> !path.getFileName().toString().contains("lock"));
  }

  private static void copy(Path directory, Path copy, Predicate<Path> included) {
    // Two equal readings show that the files had this content at the same time.
    Map<Path, ByteBuffer> files = null;
    Map<Path, ByteBuffer> again = scan(directory, () -> read(directory, included));
    while (!again.equals(files)) {
      files = again;
      again = scan(directory, () -> read(directory, included));
    }
    try {
      for (var file : files.entrySet()) {
        Path target = copy.resolve(directory.relativize(file.getKey()));
        if (file.getValue() == null) {
          Files.createDirectories(target);
        } else {
          Files.write(target, file.getValue().array());
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Returns the content of each included file, and null for each folder. */
  private static Map<Path, ByteBuffer> read(Path directory, Predicate<Path> included)
      throws IOException {
    Map<Path, ByteBuffer> files = new TreeMap<>();
    for (Path path : paths(directory)) {
      if (Files.isDirectory(path)) {
        files.put(path, null);
      } else if (included.test(path)) {
        files.put(path, ByteBuffer.wrap(Files.readAllBytes(path)));
      }
    }
    return files;
  }

  /** Returns the directory and everything below it. Call this method inside {@link #scan}. */
  static List<Path> paths(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths.toList();
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  /** Repeats a scan until no file disappears during it. A missing directory is an error. */
  static <T> T scan(Path directory, Scan<T> scan) {
    while (true) {
      try {
        return scan.run();
      } catch (NoSuchFileException gone) {
        if (Files.notExists(directory)) {
          throw new UncheckedIOException(gone);
        }
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }
}

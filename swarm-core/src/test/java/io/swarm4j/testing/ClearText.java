package io.swarm4j.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Searches files for data that must never be stored in clear text. */
public final class ClearText {
  private ClearText() {}

  /**
   * Returns the files below a directory that contain the given bytes. The search starts over if a
   * file disappears, because its content may have moved to another file.
   */
  public static List<Path> filesWith(byte[] needle, Path directory) throws IOException {
    String wanted = new String(needle, StandardCharsets.ISO_8859_1);
    while (true) {
      try {
        return search(wanted, directory);
      } catch (NoSuchFileException gone) {
        // A file has disappeared, such as a log segment that was closed.
      } catch (UncheckedIOException gone) {
        if (!(gone.getCause() instanceof NoSuchFileException)) {
          throw gone;
        }
      }
    }
  }

  private static List<Path> search(String wanted, Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(wanted)) {
          found.add(file);
        }
      }
    }
    return found;
  }
}

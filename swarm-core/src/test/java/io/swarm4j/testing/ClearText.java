package io.swarm4j.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Searches files for data that must never be stored in clear text. */
public final class ClearText {
  private ClearText() {}

  /**
   * Returns the files below a directory that contain the given bytes. The search starts over if a
   * file disappears, because its content may have moved to another file.
   */
  public static List<Path> filesWith(byte[] needle, Path directory) {
    String wanted = new String(needle, StandardCharsets.ISO_8859_1);
    return LiveFolder.scan(directory, () -> search(wanted, directory));
  }

  private static List<Path> search(String wanted, Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path file : LiveFolder.paths(directory)) {
      if (!Files.isDirectory(file)
          && Files.readString(file, StandardCharsets.ISO_8859_1).contains(wanted)) {
        found.add(file);
      }
    }
    return found;
  }
}

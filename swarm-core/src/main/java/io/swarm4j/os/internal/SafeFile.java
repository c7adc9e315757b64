package io.swarm4j.os.internal;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes small files atomically and durably, with access for their owner only. */
public final class SafeFile {

  private SafeFile() {}

  /**
   * Creates or replaces a file atomically. When this method returns, the new content is on disk.
   */
  public static void write(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    Files.deleteIfExists(temporary);
    LocalFiles.createPrivateFile(temporary);
    // A stream is used, because an interrupt would make a channel fail as if the disk had failed.
    try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
      out.write(content);
      out.getFD().sync();
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    DirectorySync.sync(file.resolveSibling("."));
  }
}

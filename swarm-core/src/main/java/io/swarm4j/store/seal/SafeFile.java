package io.swarm4j.store.seal;

import io.swarm4j.model.Internal;
import io.swarm4j.store.internal.DirectorySync;
import io.swarm4j.store.internal.LocalFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Writes small files atomically and durably, with access for their owner only. */
@Internal
public final class SafeFile {

  private SafeFile() {}

  /**
   * Creates or replaces a file atomically. When this method returns, the new content is on disk.
   */
  public static void write(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    Files.deleteIfExists(temporary);
    LocalFiles.createPrivateFile(temporary);
    try (FileChannel out = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    DirectorySync.sync(file.resolveSibling("."));
  }

  /**
   * Syncs a directory so that preceding renames are durable. Ignores any failure, so the project's
   * own code calls {@code DirectorySync} instead.
   */
  public static void syncDirectory(Path directory) {
    try {
      DirectorySync.sync(directory);
    } catch (IOException ignored) {
      // The released signature of this method declares no exception.
    }
  }
}

package io.swarm4j.raft.internal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records an index up to which a running member's log is both synced and committed. After a crash,
 * an unreadable entry at or below that index is damaged, even if it looks like a torn write.
 *
 * <p>The file is never synced, so it delays no commit. A power failure can leave an older index or
 * an unreadable file, which only provides less evidence. Like {@link CleanStop}, the file is in the
 * folder that every version empties at its start. An instance is used by one thread at a time.
 */
final class CommitMark {
  private static final Logger LOG = LoggerFactory.getLogger(CommitMark.class);

  private final Path group;
  private long recorded = -1;

  CommitMark(Path group) {
    this.group = group;
  }

  static Path file(Path group) {
    return group.resolve("tmp").resolve("committed");
  }

  /** Records the index if it has grown, so that an idle member writes nothing. */
  void advanceTo(long index) {
    if (index <= recorded) {
      return;
    }
    recorded = index;
    try {
      if (Files.notExists(group.resolve("tmp"))) {
        Files.createDirectory(group.resolve("tmp"));
      }
      try (RandomAccessFile out = new RandomAccessFile(file(group).toFile(), "rw")) {
        out.write(ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(~index).array());
      }
    } catch (IOException failed) {
      LOG.debug("the commit index was not recorded in {}", file(group), failed);
    }
  }

  /** Returns the recorded index, or -1 if the file is missing or incomplete. */
  static long read(Path group) throws IOException {
    if (Files.notExists(file(group))) {
      return -1;
    }
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file(group)));
    return bytes.limit() == 2 * Long.BYTES && bytes.getLong(0) == ~bytes.getLong(Long.BYTES)
        ? bytes.getLong(0)
        : -1;
  }
}

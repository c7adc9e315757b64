package io.swarm4j.store.internal.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.store.internal.TextChecksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * Records the log's last index in a separate file when the log is closed cleanly.
 *
 * <p>A truncated segment has lost its end marker, so without this file it would look like a segment
 * whose last write was interrupted. The log only grows, so the recorded index remains a valid lower
 * bound after the next start.
 */
final class CleanStop {

  static final String NAME = "clean-stop";

  private static final int MAX_BYTES = 256;

  private CleanStop() {}

  static void write(Disk disk, long lastIndex) throws IOException {
    String text = lastIndex + "\n";
    try (Disk.DiskFile file = disk.create(NAME + FileNames.UNFINISHED)) {
      file.write(ByteBuffer.wrap((TextChecksum.line(text) + text).getBytes(UTF_8)), 0);
      file.force(true);
    }
    disk.rename(NAME + FileNames.UNFINISHED, NAME);
    disk.sync();
  }

  /**
   * Checks that the log reaches at least the index that was recorded at the last clean shutdown.
   *
   * @param segment the name of the newest segment, for the error message
   * @throws DamageException if the log is shorter, or the file with the recorded index is damaged
   */
  static void verify(Disk disk, String segment, long lastIndex) throws IOException {
    long recorded = disk.list().contains(NAME) ? read(disk) : 0;
    if (lastIndex < recorded) {
      throw new DamageException(
          String.format(
              Locale.ROOT,
              "%s is cut short, damaged or missing: the log ends with record %d, but was closed"
                  + " after record %d",
              disk.describe(segment),
              lastIndex,
              recorded));
    }
  }

  private static long read(Disk disk) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
    try (Disk.DiskFile file = disk.open(NAME)) {
      file.read(bytes, 0);
    }
    try {
      return Long.parseLong(TextChecksum.verify(UTF_8.decode(bytes.flip()).toString()).strip());
    } catch (IOException | NumberFormatException damage) {
      throw new DamageException(disk.describe(NAME) + " is damaged: " + damage.getMessage());
    }
  }
}

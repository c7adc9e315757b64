package io.swarm4j.store.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.store.internal.TextChecksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * Records, in a file of its own, the last index at a clean stop. A segment that was cut short has
 * lost its end mark too, and looks like one whose last write was interrupted. A log only grows, so
 * the record stays true after the next start.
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
   * Refuses a log that ends before the record.
   *
   * @param segment the name of the newest one
   * @throws DamageException if it does, or the record is damaged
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

package io.swarm4j.store.internal.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a log segment file in order. If a record is unreadable, this class
 * determines whether the cause is an interrupted write or damage.
 *
 * <p>After a power failure, only some of the sectors written since the last fsync may be on disk.
 * Readable records can therefore follow an unreadable record in both cases. To tell the cases
 * apart, each record is stored in a frame that states which records had been synced when the frame
 * was written.
 *
 * <p>If a later frame shows that the unreadable record had been synced, the record is damaged.
 * Otherwise, the record and all later frames belong to one interrupted write that was never
 * acknowledged. In that case, the unreadable range must contain an unwritten sector, which reads as
 * zeros.
 */
final class SegmentReader {
  private static final int SECTOR = 512;

  private final String file;
  private final ByteBuffer bytes;
  private final long firstIndex;
  private int position = FileHeader.BYTES;
  private long next;

  private SegmentReader(String file, ByteBuffer bytes, long firstIndex) {
    this.file = file;
    this.bytes = bytes;
    this.firstIndex = firstIndex;
    this.next = firstIndex;
  }

  /**
   * Loads the segment that starts at the given index into memory.
   *
   * @throws DamageException if the segment's header is damaged
   */
  static SegmentReader open(Disk disk, long firstIndex) throws IOException {
    String name = FileNames.segment(firstIndex);
    String path = disk.describe(name);
    ByteBuffer bytes = read(disk, name);
    FileHeader.read(FileHeader.Kind.SEGMENT, path, bytes, firstIndex);
    return new SegmentReader(path, bytes, firstIndex);
  }

  private static ByteBuffer read(Disk disk, String name) throws IOException {
    try (Disk.DiskFile file = disk.open(name)) {
      long size = file.size();
      if (size > Integer.MAX_VALUE - Long.BYTES) {
        throw new DamageException(disk.describe(name), size, "the file is longer than any segment");
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) size);
      file.read(bytes, 0);
      return bytes.flip();
    }
  }

  /**
   * Returns the next record, or null if no further record can be read.
   *
   * @throws DamageException if the next record does not have the expected index
   */
  @Nullable Frame readRecord() {
    Frame frame = Frame.read(bytes, position, firstIndex);
    if (frame == null || frame.kind() != Frame.Kind.RECORD) {
      return null;
    }
    if (frame.index() != next) {
      throw damage("the file has record " + frame.index() + " where record " + next + " belongs");
    }
    position = frame.end();
    next++;
    return frame;
  }

  /** Returns the payload of a record without copying it. */
  ByteBuffer payload(Frame record) {
    return bytes.slice(record.payloadAt(), record.length());
  }

  String file() {
    return file;
  }

  /** Returns the offset just after the last record that was read. */
  int position() {
    return position;
  }

  /** Returns the index that the next record must have. */
  long nextIndex() {
    return next;
  }

  /**
   * Determines what follows the last readable record of the segment: only zeros, the marker of a
   * clean close, or the remains of an interrupted write. Call this method only for the newest
   * segment of the log.
   *
   * @throws DamageException if the data after that record is damaged in a way that no interrupted
   *     write explains
   */
  Tail classifyTail() {
    Frame mark = Frame.read(bytes, position, firstIndex);
    if (mark != null && mark.index() != next - 1) {
      throw damage(
          "the end marker names record " + mark.index() + ", but the last record is " + (next - 1));
    }
    if (mark != null && mark.kind() == Frame.Kind.SEALED) {
      throw damage("the log continues in " + FileNames.segment(next) + ", which is missing");
    }
    int from = mark == null ? position : mark.end();
    if (isZero(from, bytes.limit())) {
      return mark == null ? Tail.ZEROS : Tail.CLOSED;
    }
    requireInterruptedWrite(from, mark != null);
    return Tail.TORN;
  }

  /**
   * Checks that the unreadable data at offset {@code from} could be the result of an interrupted
   * write, and throws {@link DamageException} otherwise.
   *
   * @param isOld whether the segment's previous end marker is still present. A complete write would
   *     have overwritten the marker, so its presence proves that part of the write did not reach
   *     the disk
   */
  private void requireInterruptedWrite(int from, boolean isOld) {
    boolean explained = isOld || isTornOverMarker(from);
    for (int at = aligned(from); at + Frame.HEADER <= bytes.limit(); at += Frame.ALIGNMENT) {
      Frame frame = bytes.getInt(at) == 0 ? null : Frame.read(bytes, at, firstIndex);
      if (frame == null) {
        continue;
      }
      if (frame.syncedIndex() >= next) {
        throw damage(
            String.format(
                Locale.ROOT,
                "record %d cannot be read, and was on disk when record %d at byte %d was written",
                next,
                frame.index(),
                at));
      }
      explained = explained || hasUnwrittenSector(from, at);
      if (!explained) {
        throw damage(
            String.format(
                Locale.ROOT,
                "record %d cannot be read and does not look like an interrupted write, and record"
                    + " %d follows at byte %d",
                next,
                frame.index(),
                at));
      }
    }
    if (!explained && !isStrayByte(from) && !isTornLastRecord(from)) {
      throw damage(
          "record " + next + " cannot be read and does not look like an interrupted write");
    }
  }

  /**
   * Checks whether the unused space has just one byte that is not zero, which cannot be a record.
   */
  private boolean isStrayByte(int from) {
    return IntStream.range(from, bytes.limit()).filter(at -> bytes.get(at) != 0).count() == 1;
  }

  /**
   * Checks whether the unreadable data is an incomplete end marker, or a mixture of a marker and
   * the record that was replacing it. A mixture is possible only if the header spans two sectors.
   */
  private boolean isTornOverMarker(int from) {
    int endOfHeader = from + Frame.HEADER;
    int nextSector = from - from % SECTOR + SECTOR;
    return isZero(endOfHeader, bytes.limit())
        || (nextSector < endOfHeader
            && (Frame.beginsMarker(bytes, from)
                || isZero(endOfHeader, Math.min(bytes.limit(), nextSector + SECTOR))));
  }

  /**
   * Checks whether an unreadable record, which no readable frame follows, contains an unwritten
   * sector, or is cut short by zeros or by the end of the file.
   */
  private boolean isTornLastRecord(int from) {
    if (hasUnwrittenSector(from, Math.min(bytes.limit(), from + Frame.HEADER + SECTOR - 1))) {
      return true;
    }
    long end = Frame.claimedEnd(bytes, from, next);
    if (end < 0 || Frame.hasOnlyDamagedLength(bytes, from, firstIndex)) {
      return false;
    }
    if (end > bytes.limit()
        || aligned((int) end) > bytes.limit()
        || isZero((int) end - 1, bytes.limit())) {
      return true;
    }
    return hasUnwrittenSector(from, Math.min(bytes.limit(), (int) end + SECTOR - 1));
  }

  /**
   * Returns whether a disk sector between the two offsets contains only zeros, which suggests that
   * a write never reached the disk. The sector that contains {@code to} is not examined, because a
   * readable record starts there.
   */
  private boolean hasUnwrittenSector(int from, int to) {
    int start = from;
    for (int end = start - start % SECTOR + SECTOR; end <= to; end += SECTOR) {
      if (isZero(start, end)) {
        return true;
      }
      start = end;
    }
    return false;
  }

  private boolean isZero(int from, int to) {
    int at = from;
    for (; at + Long.BYTES <= to; at += Long.BYTES) {
      if (bytes.getLong(at) != 0) {
        return false;
      }
    }
    for (; at < to; at++) {
      if (bytes.get(at) != 0) {
        return false;
      }
    }
    return true;
  }

  private static int aligned(int offset) {
    return (offset + Frame.ALIGNMENT - 1) & -Frame.ALIGNMENT;
  }

  DamageException damage(String found) {
    return new DamageException(file, position, found);
  }

  /** The kinds of data that can follow the last record of a segment. */
  enum Tail {
    /** Only zeros follow the last record, so the log was not closed cleanly. */
    ZEROS,

    /** The last record is followed by the end marker of a cleanly closed log. */
    CLOSED,

    /** The last record is followed by the remains of an interrupted write. */
    TORN
  }
}

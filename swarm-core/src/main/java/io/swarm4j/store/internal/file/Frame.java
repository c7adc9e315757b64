package io.swarm4j.store.internal.file;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The unit of storage in a log segment. A frame is a 32-byte header followed by a payload that is
 * padded to a multiple of 8 bytes.
 *
 * <pre>
 *  0 kind      4 bytes, never zero
 *  4 checksum  4 bytes, CRC32C of the position, the header and the padded payload
 *  8 length    4 bytes, length of the payload without padding
 * 12 unsynced  4 bytes, number of preceding records that had not been synced when this
 *              frame was written
 * 16 index     8 bytes
 * 24 term      8 bytes
 * </pre>
 *
 * <p>The checksum also covers the segment's first index and the frame's offset, so a frame is valid
 * only at the position for which it was written. Bytes from another file, or a copy of a frame
 * inside a payload, cannot be mistaken for a frame.
 *
 * @param offset the position of the frame in the segment, in bytes
 * @param length the length of the payload, in bytes
 */
record Frame(Kind kind, int offset, int length, int unsynced, long index, long term) {
  static final int HEADER = 32;
  static final int ALIGNMENT = 8;

  /** Maximum payload length, in bytes. */
  static final int MAX_LENGTH = 256 << 20;

  private static final int CHECKSUM_AT = 4;
  private static final int LENGTH_AT = 8;
  private static final int UNSYNCED_AT = 12;
  private static final int INDEX_AT = 16;
  private static final int TERM_AT = 24;

  /** The frame types, which are records and two kinds of end markers. */
  enum Kind {
    RECORD(0x53574A52),

    /** Marks a clean close of the log. All earlier frames are on disk, and no frame follows. */
    CLOSED(0x53574A43),

    /**
     * Marks the end of a full segment. All earlier frames are on disk, and the log continues in the
     * next segment.
     */
    SEALED(0x53574A53);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    private static @Nullable Kind of(int code) {
      for (Kind kind : values()) {
        if (kind.code == code) {
          return kind;
        }
      }
      return null;
    }
  }

  /**
   * Returns the total size of a frame with the given payload length, including its header and
   * padding.
   */
  static int size(int length) {
    return HEADER + padded(length);
  }

  static int padded(int length) {
    return (length + ALIGNMENT - 1) & -ALIGNMENT;
  }

  int end() {
    return offset + size(length);
  }

  int payloadAt() {
    return offset + HEADER;
  }

  /**
   * Returns the index of the newest record that was known to be on disk when this frame was
   * written.
   */
  long syncedIndex() {
    return (kind == Kind.RECORD ? index - 1 : index) - unsynced;
  }

  /**
   * Writes the frame header to the start of a buffer, including the checksum over the header and
   * the payload.
   */
  void writeHeader(ByteBuffer into, long segment, byte[] payload) {
    into.putInt(0, kind.code);
    into.putInt(LENGTH_AT, length);
    into.putInt(UNSYNCED_AT, unsynced);
    into.putLong(INDEX_AT, index);
    into.putLong(TERM_AT, term);
    CRC32C crc = checksumOfHeader(into, 0, segment, offset);
    crc.update(payload, 0, length);
    crc.update(new byte[padded(length) - length], 0, padded(length) - length);
    into.putInt(CHECKSUM_AT, (int) crc.getValue());
  }

  /**
   * Reads the frame at an offset of a segment. Returns null if there is no complete frame with a
   * valid checksum at that offset.
   */
  static @Nullable Frame read(ByteBuffer segment, int offset, long firstIndex) {
    if (segment.limit() - offset < HEADER) {
      return null;
    }
    Kind kind = Kind.of(segment.getInt(offset));
    int length = segment.getInt(offset + LENGTH_AT);
    if (kind == null
        || length < 0
        || length > MAX_LENGTH
        || segment.limit() - offset < size(length)) {
      return null;
    }
    CRC32C crc = checksumOfHeader(segment, offset, firstIndex, offset);
    crc.update(segment.slice(offset + HEADER, padded(length)));
    if (segment.getInt(offset + CHECKSUM_AT) != (int) crc.getValue()) {
      return null;
    }
    return new Frame(
        kind,
        offset,
        length,
        segment.getInt(offset + UNSYNCED_AT),
        segment.getLong(offset + INDEX_AT),
        segment.getLong(offset + TERM_AT));
  }

  /** Checks whether the bytes at an offset begin like an end marker. */
  static boolean beginsMarker(ByteBuffer segment, int offset) {
    return segment.getInt(offset) == Kind.CLOSED.code || segment.getInt(offset) == Kind.SEALED.code;
  }

  /**
   * Returns the end of the payload of an unreadable record according to its header, or -1 if the
   * header is not that of the record with the given index.
   */
  static long claimedEnd(ByteBuffer segment, int offset, long index) {
    int length = segment.getInt(offset + LENGTH_AT);
    return segment.getInt(offset) == Kind.RECORD.code
            && segment.getLong(offset + INDEX_AT) == index
            && length >= 0
            && length <= MAX_LENGTH
        ? (long) offset + HEADER + length
        : -1;
  }

  /**
   * Checks whether the last frame of a segment becomes valid if its length is taken from the end of
   * the data. A damaged length can point into the unused zeros, which resemble unwritten sectors.
   */
  static boolean hasOnlyDamagedLength(ByteBuffer segment, int offset, long firstIndex) {
    int used = segment.limit();
    while (used > offset + HEADER && segment.get(used - 1) == 0) {
      used--;
    }
    ByteBuffer copy = ByteBuffer.allocate(segment.limit()).put(0, segment, 0, used);
    for (int trailingZeros = 0; trailingZeros < ALIGNMENT; trailingZeros++) {
      copy.putInt(offset + LENGTH_AT, used - offset - HEADER + trailingZeros);
      if (read(copy, offset, firstIndex) != null) {
        return true;
      }
    }
    return false;
  }

  private static CRC32C checksumOfHeader(ByteBuffer bytes, int at, long segment, int offset) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(12).putLong(segment).putInt(offset).flip());
    crc.update(bytes.slice(at, CHECKSUM_AT));
    crc.update(bytes.slice(at + LENGTH_AT, HEADER - LENGTH_AT));
    return crc;
  }
}

package io.swarm4j.raft.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.os.internal.SafeFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the newest file of a Raft log, and distinguishes a torn tail from damaged data. A tail is
 * torn if the power failed when only some sectors of the last write had reached the disk.
 *
 * <p>Ratis stores each entry as a length, a protobuf message and a checksum, in a file that it has
 * filled with zeros. A sector that was not written therefore reads as zeros. The first unreadable
 * entry counts as torn only if it contains such a sector or the end of the file, and if the bytes
 * before that gap are the beginning of the expected entry. {@link LogFiles} also checks that the
 * entry is not known to be committed.
 */
final class OpenSegment {
  private static final Logger LOG = LoggerFactory.getLogger(OpenSegment.class);
  private static final byte[] HEADER = "RaftLog1".getBytes(UTF_8);
  private static final int SECTOR = 512;

  /** The most bytes that precede the body of an entry: two lengths, three tags, term and index. */
  private static final int MAX_ENTRY_HEADER = 31;

  /** The name is hidden, because every version refuses other unknown files in a group's folder. */
  private static final String COPY = ".torn-segment";

  private final Path file;
  private final byte[] bytes;
  private int position;
  private long nextIndex;

  private OpenSegment(Path file, long firstIndex) throws IOException {
    this.file = file;
    this.bytes = Files.readAllBytes(file);
    this.nextIndex = firstIndex;
  }

  /**
   * Passes each complete entry of a segment to {@code entries}. Does not modify the file.
   *
   * @throws IOException if the segment is damaged in a way that no interrupted write explains
   */
  static OpenSegment read(Path file, long firstIndex, Consumer<LogEntryProto> entries)
      throws IOException {
    OpenSegment segment = new OpenSegment(file, firstIndex);
    segment.readHeader();
    for (LogEntryProto entry = segment.readEntry(); entry != null; entry = segment.readEntry()) {
      entries.accept(entry);
    }
    if (segment.isTorn() && !segment.isInterruptedWrite()) {
      throw new IOException(
          "entry "
              + segment.nextIndex
              + " at byte "
              + segment.position
              + " does not match its checksum");
    }
    return segment;
  }

  /** Returns the index after that of the last complete entry. */
  long nextIndex() {
    return nextIndex;
  }

  /** Checks whether anything but zeros follows the last complete entry. */
  boolean isTorn() {
    return !isZero(position, bytes.length);
  }

  /** Removes the torn tail from the file, after saving a copy of the file in the group's folder. */
  void dropTail(Path group) throws IOException {
    SafeFile.write(group.resolve(COPY), bytes);
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.setLength(position);
      open.getFD().sync();
    }
    LOG.warn(
        "an interrupted write of entry {} was removed from the end of {}; a copy of the former file is in {}",
        nextIndex,
        file,
        group.resolve(COPY));
  }

  /**
   * Skips the header. Ratis syncs it before any entry, so no entry follows an incomplete header.
   */
  private void readHeader() throws IOException {
    int mismatch = Arrays.mismatch(HEADER, bytes);
    position = mismatch < 0 ? HEADER.length : mismatch;
    if (position < HEADER.length && isTorn()) {
      throw new IOException("it does not begin with the header of a log segment");
    }
  }

  private @Nullable LogEntryProto readEntry() throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(bytes, position, bytes.length - position);
    int length;
    try {
      length = in.readRawVarint32();
    } catch (IOException unreadable) {
      return null;
    }
    int body = position + in.getTotalBytesRead();
    if (length <= 0 || length > bytes.length - body - Integer.BYTES) {
      return null;
    }
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, position, body + length - position);
    if ((int) checksum.getValue() != ByteBuffer.wrap(bytes).getInt(body + length)) {
      return null;
    }
    LogEntryProto entry = LogEntryProto.parser().parseFrom(bytes, body, length);
    if (entry.getIndex() != nextIndex) {
      throw new IOException(
          "it has entry " + entry.getIndex() + " where entry " + nextIndex + " belongs");
    }
    nextIndex++;
    position = body + length + Integer.BYTES;
    return entry;
  }

  /**
   * Checks whether the unreadable entry reaches into a gap, or lacks its checksum and all that
   * follows. The entry's length is trusted only if the length of its body agrees, because a damaged
   * length could point into the unused zeros.
   */
  private boolean isInterruptedWrite() {
    int written = firstGap() - position;
    CodedInputStream in = CodedInputStream.newInstance(bytes, position, written);
    try {
      long end = (long) in.readRawVarint32() + in.getTotalBytesRead();
      long index = 0;
      for (int tag = in.readRawVarint32();
          WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_VARINT;
          tag = in.readRawVarint32()) {
        long value = in.readRawVarint64();
        if (WireFormat.getTagFieldNumber(tag) == LogEntryProto.INDEX_FIELD_NUMBER) {
          index = value;
        }
      }
      long endOfBody = (long) in.readRawVarint32() + in.getTotalBytesRead();
      return index == nextIndex
          && end == endOfBody
          && end > 0
          && (written < end + Integer.BYTES || isZero(position + (int) end, bytes.length));
    } catch (IOException incompleteHeader) {
      return written < MAX_ENTRY_HEADER;
    }
  }

  /**
   * Returns the offset of the first sector that the write has not reached, or the file's length.
   */
  private int firstGap() {
    int start = position;
    while (start < bytes.length) {
      int end = Math.min(bytes.length, start - start % SECTOR + SECTOR);
      if (isZero(start, end)) {
        break;
      }
      start = end;
    }
    return start;
  }

  private boolean isZero(int from, int to) {
    for (int at = from; at < to; at++) {
      if (bytes[at] != 0) {
        return false;
      }
    }
    return true;
  }
}

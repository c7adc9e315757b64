package io.swarm4j.store.internal.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends frames to the newest segment.
 *
 * <p>The file is filled with zeros ahead of the write position, so that syncing a record usually
 * does not have to change the file's size. This class is not thread-safe.
 */
final class SegmentWriter implements AutoCloseable {
  private static final int BUFFER_BYTES = 256 << 10;
  private static final byte[] NOTHING = {};

  private final Disk.DiskFile file;
  private final long firstIndex;
  private final OpenOptions options;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final ByteBuffer header = ByteBuffer.allocate(Frame.HEADER);
  private int end;
  private int written;
  private int filled;

  private SegmentWriter(
      Disk.DiskFile file, long firstIndex, int end, int filled, OpenOptions options) {
    this.file = file;
    this.firstIndex = firstIndex;
    this.end = end;
    this.written = end;
    this.filled = filled;
    this.options = options;
  }

  /**
   * Creates a segment. When this method returns, the segment exists durably under its final name.
   */
  static SegmentWriter create(Disk disk, long firstIndex, OpenOptions options) throws IOException {
    String name = FileNames.segment(firstIndex);
    String unfinished = name + FileNames.UNFINISHED;
    Disk.DiskFile file = disk.create(unfinished);
    try {
      file.write(new FileHeader(FileHeader.Kind.SEGMENT, firstIndex, 0).toBytes(), 0);
      int end = FileHeader.BYTES;
      SegmentWriter writer = new SegmentWriter(file, firstIndex, end, end, options);
      writer.fillAhead();
      file.force(true);
      disk.rename(unfinished, name);
      disk.sync();
      return writer;
    } catch (IOException | RuntimeException failed) {
      file.close();
      throw failed;
    }
  }

  /**
   * Reopens a segment for appending. When this method returns, all existing records are synced to
   * disk.
   *
   * @param end the offset just after the last record
   * @param cut whether the file must be truncated at {@code end} to remove an interrupted write or
   *     damage
   */
  static SegmentWriter resume(Disk disk, long firstIndex, int end, boolean cut, OpenOptions options)
      throws IOException {
    Disk.DiskFile file = disk.open(FileNames.segment(firstIndex));
    try {
      if (cut) {
        file.truncate(end);
      }
      int size = Math.toIntExact(file.size());
      SegmentWriter writer = new SegmentWriter(file, firstIndex, end, size, options);
      file.force(true);
      return writer;
    } catch (IOException | RuntimeException failed) {
      file.close();
      throw failed;
    }
  }

  /**
   * Returns whether a payload of the given length fits in this segment. An empty segment accepts
   * any payload.
   */
  boolean hasRoomFor(int length) {
    boolean empty = end == FileHeader.BYTES;
    return empty || (long) end + Frame.size(length) <= options.segmentBytes();
  }

  /** Appends a record, which may remain buffered until {@link #force} is called. */
  void addRecord(long index, long term, int unsynced, byte[] payload) throws IOException {
    add(Frame.Kind.RECORD, index, term, unsynced, payload);
  }

  /** Writes the buffered frames and syncs them to disk. */
  void force() throws IOException {
    flush();
    if (end > filled) {
      filled = end;
      fillAhead();
    }
    file.force(false);
  }

  /** Appends an end marker, syncs it, and closes the file. All records must already be on disk. */
  void close(Frame.Kind mark, long lastIndex, long lastTerm) throws IOException {
    try (file) {
      add(mark, lastIndex, lastTerm, 0, NOTHING);
      flush();
      file.force(false);
    }
  }

  /** Closes the file without flushing or writing an end marker. */
  @Override
  public void close() throws IOException {
    file.close();
  }

  private void add(Frame.Kind kind, long index, long term, int unsynced, byte[] payload)
      throws IOException {
    Frame frame = new Frame(kind, end, payload.length, unsynced, index, term);
    frame.writeHeader(header, firstIndex, payload);
    put(header.array());
    put(payload);
    put(new byte[Frame.padded(payload.length) - payload.length]);
    end = frame.end();
  }

  private void put(byte[] bytes) throws IOException {
    for (int from = 0; from < bytes.length; ) {
      if (!buffer.hasRemaining()) {
        flush();
      }
      int count = Math.min(buffer.remaining(), bytes.length - from);
      buffer.put(bytes, from, count);
      from += count;
    }
  }

  private void flush() throws IOException {
    buffer.flip();
    int count = buffer.remaining();
    file.write(buffer, written);
    written += count;
    buffer.clear();
  }

  /** Preallocates space by writing zeros from the offset {@code filled} onwards. */
  private void fillAhead() throws IOException {
    int room = Math.max(0, options.segmentBytes() - filled);
    int target = filled + Math.min(options.preallocatedBytes(), room);
    while (filled < target) {
      buffer.clear();
      while (buffer.remaining() >= Long.BYTES) {
        buffer.putLong(0);
      }
      buffer.flip().limit(Math.min(buffer.limit(), target - filled));
      int count = buffer.remaining();
      file.write(buffer, filled);
      filled += count;
    }
    buffer.clear();
  }
}

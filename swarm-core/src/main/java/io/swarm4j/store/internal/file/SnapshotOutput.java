package io.swarm4j.store.internal.file;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes the body of a snapshot as a sequence of blocks. Each block consists of a length, a
 * checksum and the content. The checksum covers the block's file position, length and content. A
 * block of length zero marks the end.
 */
final class SnapshotOutput extends OutputStream {
  static final int BLOCK_BYTES = 64 << 10;
  static final int BLOCK_HEADER = 8;

  private final Disk.DiskFile file;
  private final ByteBuffer block = ByteBuffer.allocate(BLOCK_HEADER + BLOCK_BYTES);
  private long position = FileHeader.BYTES;

  SnapshotOutput(Disk.DiskFile file) {
    this.file = file;
    block.position(BLOCK_HEADER);
  }

  @Override
  public void write(int value) throws IOException {
    if (!block.hasRemaining()) {
      writeBlock();
    }
    block.put((byte) value);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      if (!block.hasRemaining()) {
        writeBlock();
      }
      int count = Math.min(block.remaining(), length - done);
      block.put(bytes, offset + done, count);
      done += count;
    }
  }

  /** Writes the buffered data, followed by the empty block that marks the end. */
  void finish() throws IOException {
    if (block.position() > BLOCK_HEADER) {
      writeBlock();
    }
    writeBlock();
  }

  private void writeBlock() throws IOException {
    int length = block.position() - BLOCK_HEADER;
    block.putInt(0, length);
    block.putInt(4, checksum(position, block.array(), length));
    block.flip();
    int size = block.remaining();
    file.write(block, position);
    position += size;
    block.clear().position(BLOCK_HEADER);
  }

  /**
   * Returns the checksum of a block. In the array {@code block}, the content starts after the block
   * header.
   */
  static int checksum(long position, byte[] block, int length) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(12).putLong(position).putInt(length).flip());
    crc.update(block, BLOCK_HEADER, length);
    return (int) crc.getValue();
  }
}

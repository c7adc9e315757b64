package io.swarm4j.store.internal.codec;

import io.swarm4j.model.internal.StoredText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A growable, reusable byte buffer into which {@link RecordCodec} writes.
 *
 * <p>This class is not thread-safe.
 */
public final class EncodeBuffer {
  private static final int FIRST_CAPACITY = 256;
  private static final int MAX_VARINT = 9;

  private byte[] bytes;
  private int size;
  private int depth;
  private boolean changedText;

  public EncodeBuffer() {
    this(FIRST_CAPACITY);
  }

  /** Creates a buffer with the given initial capacity in bytes. */
  public EncodeBuffer(int capacity) {
    bytes = new byte[capacity];
  }

  /** Returns the number of bytes written since the last reset. */
  public int size() {
    return size;
  }

  /** Discards the contents but keeps the allocated memory. */
  public void reset() {
    size = 0;
  }

  /** Returns a copy of the contents. */
  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, size);
  }

  /**
   * Returns the contents without copying them. The result is valid until this buffer is written to
   * or reset.
   */
  public ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(bytes, 0, size).slice();
  }

  int capacity() {
    return bytes.length;
  }

  void truncate(int newSize) {
    size = newSize;
  }

  /** Discards the output of a failed encoding attempt and resets the nesting depth. */
  void rollBack(int newSize) {
    size = newSize;
    depth = 0;
  }

  void writeByte(int value) {
    ensure(1);
    bytes[size++] = (byte) value;
  }

  void writeShort(int value) {
    ensure(2);
    bytes[size++] = (byte) (value >>> 8);
    bytes[size++] = (byte) value;
  }

  void writeDouble(double value) {
    ensure(Double.BYTES);
    long bits = Double.doubleToRawLongBits(value);
    for (int shift = 56; shift >= 0; shift -= 8) {
      bytes[size++] = (byte) (bits >>> shift);
    }
  }

  /**
   * Writes a variable-length integer with seven bits per byte, least significant bits first. A
   * ninth byte, if needed, holds the remaining eight bits.
   */
  void writeVarint(long value) {
    ensure(MAX_VARINT);
    long rest = value;
    for (int i = 1; i < MAX_VARINT && (rest & ~0x7FL) != 0; i++) {
      bytes[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[size++] = (byte) rest;
  }

  /**
   * Writes a zigzag-encoded variable-length integer, which is also short for small negative
   * numbers.
   */
  void writeZigzag(long value) {
    writeVarint((value << 1) ^ (value >> 63));
  }

  void writeString(String value) {
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    writeBytes(utf8);
    changedText |= StoredText.changes(value);
  }

  /** Returns whether an unpaired surrogate was replaced since the last call of this method. */
  boolean takeChangedText() {
    boolean changed = changedText;
    changedText = false;
    return changed;
  }

  void writeBytes(byte[] value) {
    writeVarint(value.length);
    ensure(value.length);
    System.arraycopy(value, 0, bytes, size, value.length);
    size += value.length;
  }

  /** Reserves {@code count} zero bytes to be filled in later, and returns their offset. */
  int reserve(int count) {
    ensure(count);
    Arrays.fill(bytes, size, size + count, (byte) 0);
    size += count;
    return size - count;
  }

  void setByte(int at, int value) {
    bytes[at] = (byte) value;
  }

  /** Starts a length-prefixed section, and returns the offset to pass to {@link #endPart}. */
  int beginPart() {
    if (++depth > Input.MAX_DEPTH) {
      throw Input.tooDeep();
    }
    ensure(1);
    return size++;
  }

  void endPart(int begin) {
    depth--;
    int length = size - begin - 1;
    if (length < 0x80) {
      bytes[begin] = (byte) length;
      return;
    }
    int more = (31 - Integer.numberOfLeadingZeros(length)) / 7;
    ensure(more);
    System.arraycopy(bytes, begin + 1, bytes, begin + 1 + more, length);
    size = begin;
    writeVarint(length);
    size += length;
  }

  private void ensure(int more) {
    if (bytes.length - size < more) {
      // Leaves spare room after a large value, because the next byte would double the array.
      int needed = Math.addExact(size + FIRST_CAPACITY, more);
      bytes = Arrays.copyOf(bytes, Math.max(needed, bytes.length * 2));
    }
  }
}

package io.swarm4j.store.internal.codec;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads the data that {@link EncodeBuffer} writes. The input is untrusted, so all lengths and
 * ranges are checked.
 */
final class Input {
  /**
   * Maximum nesting depth of records. The limit prevents damaged or malicious data from overflowing
   * the stack.
   */
  static final int MAX_DEPTH = 100;

  private final byte[] bytes;
  private int at;
  private int limit;
  private int depth;

  Input(byte[] bytes, int from, int limit) {
    this.bytes = bytes;
    this.at = from;
    this.limit = limit;
  }

  int position() {
    return at;
  }

  int remaining() {
    return limit - at;
  }

  int readByte() {
    if (at >= limit) {
      throw new CodecFailure("the data ends too early");
    }
    return bytes[at++] & 0xFF;
  }

  int readShort() {
    int high = readByte();
    return high << 8 | readByte();
  }

  double readDouble() {
    long bits = 0;
    for (int i = 0; i < Double.BYTES; i++) {
      bits = bits << 8 | readByte();
    }
    return Double.longBitsToDouble(bits);
  }

  long readVarint() {
    int first = readByte();
    if (first < 0x80) {
      return first;
    }
    long value = first & 0x7F;
    for (int shift = 7; shift < 56; shift += 7) {
      long next = readByte();
      value |= (next & 0x7F) << shift;
      if (next < 0x80) {
        return value;
      }
    }
    return value | (long) readByte() << 56;
  }

  long readZigzag() {
    long value = readVarint();
    return (value >>> 1) ^ -(value & 1);
  }

  int readInt() {
    long value = readZigzag();
    if (value != (int) value) {
      throw new CodecFailure(value + " is not in the range of an int");
    }
    return (int) value;
  }

  /**
   * Reads a byte count or element count, and checks that at least that many bytes remain. Every
   * element takes at least one byte.
   */
  int readLength() {
    return checkedLength(readVarint());
  }

  /** Reads a count that was written as the count plus one. Returns -1 for the encoding of null. */
  int readLengthOrNull() {
    long value = readVarint();
    return value == 0 ? -1 : checkedLength(value - 1);
  }

  private int checkedLength(long length) {
    if (length < 0 || length > remaining()) {
      throw new CodecFailure(
          "length "
              + Long.toUnsignedString(length)
              + " exceeds the "
              + remaining()
              + " bytes left");
    }
    return (int) length;
  }

  String readString() {
    int length = readLength();
    String text = new String(bytes, at, length, StandardCharsets.UTF_8);
    at += length;
    return text;
  }

  byte[] readBytes() {
    int length = readLength();
    byte[] copy = Arrays.copyOfRange(bytes, at, at + length);
    at += length;
    return copy;
  }

  /**
   * Enters a length-prefixed section, and returns the previous limit to pass to {@link #endPart}.
   */
  int beginPart() {
    if (++depth > MAX_DEPTH) {
      throw tooDeep();
    }
    int length = readLength();
    int outer = limit;
    limit = at + length;
    return outer;
  }

  static CodecFailure tooDeep() {
    return new CodecFailure("records are nested deeper than " + MAX_DEPTH);
  }

  /** Leaves a length-prefixed section, skipping its unread bytes. */
  void endPart(int outer) {
    at = limit;
    limit = outer;
    depth--;
  }
}

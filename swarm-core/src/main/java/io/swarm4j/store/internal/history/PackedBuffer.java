package io.swarm4j.store.internal.history;

import io.swarm4j.model.Id;
import java.nio.ByteBuffer;
import java.time.Instant;

/** A growable byte buffer of fixed-width numbers, ids and timestamps. */
final class PackedBuffer {
  /** The encoded size of an id, in bytes. */
  static final int ID = 2 * Long.BYTES;

  /** The encoded size of a timestamp, in bytes. */
  static final int TIME = Long.BYTES + Integer.BYTES;

  private static final int FIRST_CAPACITY = 64;
  private static final int MAX_LENGTH = ID + TIME;

  private ByteBuffer bytes;

  PackedBuffer() {
    this(0);
  }

  PackedBuffer(int capacity) {
    bytes = ByteBuffer.allocate(Math.max(capacity, FIRST_CAPACITY));
  }

  PackedBuffer add(Id id) {
    room().putLong(id.hi()).putLong(id.lo());
    return this;
  }

  PackedBuffer add(Id id, Instant time) {
    room().putLong(id.hi()).putLong(id.lo()).putLong(time.getEpochSecond()).putInt(time.getNano());
    return this;
  }

  PackedBuffer add(Instant time) {
    room().putLong(time.getEpochSecond()).putInt(time.getNano());
    return this;
  }

  PackedBuffer add(long number) {
    room().putLong(number);
    return this;
  }

  PackedBuffer add(int number) {
    room().putInt(number);
    return this;
  }

  boolean isEmpty() {
    return bytes.position() == 0;
  }

  private ByteBuffer room() {
    if (bytes.remaining() < MAX_LENGTH) {
      bytes = ByteBuffer.allocate(2 * bytes.capacity()).put(bytes.flip());
    }
    return bytes;
  }

  byte[] toByteArray() {
    byte[] all = new byte[bytes.position()];
    bytes.duplicate().flip().get(all);
    return all;
  }

  /** Reads a timestamp that {@link #add(Instant)} has written. */
  static Instant time(ByteBuffer in) {
    return Instant.ofEpochSecond(in.getLong(), in.getInt());
  }
}

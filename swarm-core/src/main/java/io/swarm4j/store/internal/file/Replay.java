package io.swarm4j.store.internal.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Receives the contents of a log while it is being opened. The snapshot, if there is one, comes
 * first, followed by the later records.
 */
public interface Replay {

  /**
   * Receives the snapshot of the state after the record with the given index. The stream verifies
   * checksums, and throws {@link io.swarm4j.store.internal.CorruptDataException} instead of
   * returning damaged bytes.
   *
   * @throws IOException if reading the stream fails
   */
  void snapshot(long index, long term, InputStream state) throws IOException;

  /**
   * Receives the next record. Indexes are consecutive.
   *
   * @param payload the content of the record, which is valid only during this call
   */
  void record(long index, long term, ByteBuffer payload);
}

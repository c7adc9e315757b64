package io.swarm4j.store.internal.file;

import java.io.IOException;
import java.io.OutputStream;

/** A callback that serializes the state into a snapshot. */
@FunctionalInterface
public interface SnapshotWriter {

  /**
   * Writes the whole state to the stream. The implementation does not need to buffer or close the
   * stream.
   *
   * @throws IOException if writing to the stream fails
   */
  void write(OutputStream state) throws IOException;
}

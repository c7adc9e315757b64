package io.swarm4j.examples.bench;

import java.util.concurrent.CompletionStage;

/**
 * A replicated store on this machine, normally with three members, whose write performance a
 * benchmark measures.
 */
interface CommitTarget extends AutoCloseable {

  /**
   * Writes a value under a key. The result completes once a majority of the members has the value
   * on disk.
   */
  CompletionStage<?> put(int key, byte[] value);

  /** Stops the store if this target owns it. By default, this method does nothing. */
  @Override
  default void close() {}
}

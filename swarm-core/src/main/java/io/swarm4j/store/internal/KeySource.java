package io.swarm4j.store.internal;

/** A supplier of missing data keys implements this interface to explain why it lacks a key. */
public interface KeySource {
  /**
   * Called if the supplied keys do not include the key with this number. Unless this method throws
   * its own exception, the data counts as damaged.
   */
  void lacks(int number);
}

package io.swarm4j.os.internal;

import org.jspecify.annotations.Nullable;

/**
 * A producer of streamed data that can report how much heap its buffers use. The buffers grow when
 * the consumer is slower than the producer.
 */
public interface HeapUse {
  /**
   * Returns the estimated heap usage of this producer's buffers and their contents, in bytes. This
   * method may be called from any thread.
   */
  long heapBytes();

  /**
   * Returns the heap usage of {@code source} in bytes, or 0 if it is null or does not implement
   * this interface.
   */
  static long of(@Nullable Object source) {
    return source instanceof HeapUse use ? use.heapBytes() : 0;
  }
}

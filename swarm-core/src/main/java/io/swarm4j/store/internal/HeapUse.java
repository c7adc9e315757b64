package io.swarm4j.store.internal;

import org.jspecify.annotations.Nullable;

/** A source of data that can report how much heap it occupies while its reader is behind. */
public interface HeapUse {
  /** Returns the estimated size of the buffers and of the data in them. Any thread may call it. */
  long heapBytes();

  /** Returns the heap that {@code source} occupies, or 0 if it does not report that. */
  static long of(@Nullable Object source) {
    return source instanceof HeapUse use ? use.heapBytes() : 0;
  }
}

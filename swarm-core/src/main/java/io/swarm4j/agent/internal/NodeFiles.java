package io.swarm4j.agent.internal;

import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a runtime, while its node creates it, where that node keeps its record of private images.
 */
public final class NodeFiles {
  private static final ScopedValue<Path> IMAGE_RECORD = ScopedValue.newInstance();

  private NodeFiles() {}

  /**
   * Creates a runtime for a node whose record is in the given file, or null if the node has no data
   * directory.
   */
  public static <T> T with(@Nullable Path imageRecord, Supplier<T> creation) {
    return imageRecord == null
        ? creation.get()
        : ScopedValue.where(IMAGE_RECORD, imageRecord).call(creation::get);
  }

  /**
   * Returns the file of the node that is creating a runtime on this thread, or null if there is
   * none.
   */
  public static @Nullable Path imageRecord() {
    return IMAGE_RECORD.isBound() ? IMAGE_RECORD.get() : null;
  }
}

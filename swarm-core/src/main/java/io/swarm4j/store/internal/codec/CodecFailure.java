package io.swarm4j.store.internal.codec;

import org.jspecify.annotations.Nullable;

/**
 * An encoding or decoding error. It collects the path to the failing value as it propagates up
 * through the enclosing record components.
 */
class CodecFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private String path = "";

  CodecFailure(String message) {
    this(message, null);
  }

  CodecFailure(String message, @Nullable Throwable cause) {
    super(message, cause, false, false);
  }

  /** Prepends the name of an enclosing component to the path, and returns this exception. */
  final CodecFailure within(String component) {
    path = path.isEmpty() ? component : component + "." + path;
    return this;
  }

  /**
   * Returns the path to the failing value, starting at the given type, such as {@code
   * Service.spec.name}.
   */
  final String place(Class<?> type) {
    return path.isEmpty() ? type.getSimpleName() : type.getSimpleName() + "." + path;
  }
}

package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.SwarmException;

/**
 * Thrown when the kernel, or a program that configures it such as {@code ip} or {@code nft}, fails
 * to carry out a request.
 */
public final class KernelException extends SwarmException {
  private static final long serialVersionUID = 1L;

  KernelException(String message) {
    super(message);
  }

  KernelException(String message, Throwable cause) {
    super(message, cause);
  }
}

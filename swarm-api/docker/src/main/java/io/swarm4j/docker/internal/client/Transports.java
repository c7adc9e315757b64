package io.swarm4j.docker.internal.client;

import io.swarm4j.docker.EngineAddress;

/** Distinguishes the ways in which an engine is reached. */
public final class Transports {
  private Transports() {}

  /**
   * Returns whether the address is a Unix socket. Such an engine is assumed to run on this machine
   * and to see the same files.
   */
  public static boolean isLocal(EngineAddress address) {
    return "unix".equals(address.uri().getScheme());
  }

  /** Returns whether the address is a named pipe of Windows, as Docker Desktop provides it. */
  static boolean isPipe(EngineAddress address) {
    return "npipe".equals(address.uri().getScheme());
  }
}

package io.swarm4j.network.internal.lb;

/**
 * Whether the balancer sends a PROXY protocol header before the client's first byte, to tell the
 * backend the client's real address.
 */
public enum ProxyProtocol {
  /** Sends no header, so the backend sees only the balancer's address. */
  NONE,
  /** Sends the text header of version 1. */
  V1,
  /** Sends the binary header of version 2. */
  V2
}

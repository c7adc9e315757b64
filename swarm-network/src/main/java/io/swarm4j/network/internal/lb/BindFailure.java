package io.swarm4j.network.internal.lb;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * A listening address that could not be opened. The next call of {@link Balancer#apply} tries it
 * again.
 *
 * @param frontend the id of the frontend that requested the address
 * @param address the requested address
 * @param cause the error from the operating system. It is a {@link java.net.BindException} if the
 *     port is in use, or the address does not belong to this machine
 */
public record BindFailure(String frontend, InetSocketAddress address, IOException cause) {

  /** Returns a one-line description for users. */
  @Override
  public String toString() {
    return "frontend '" + frontend + "' cannot listen on " + address + ": " + cause.getMessage();
  }
}

package io.swarm4j.raft.internal.ratis;

import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/**
 * Checks that the Raft port is free before Ratis binds it.
 *
 * <p>If Ratis cannot bind the port, it exits the JVM or, with {@link HostGuard} installed, throws
 * an error that does not name the address.
 */
public final class BindCheck {

  private BindCheck() {}

  public static void check(InetSocketAddress address) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(address);
    } catch (IOException taken) {
      throw new UnavailableException(
          "the manager cannot listen for other managers at "
              + address
              + ": "
              + taken.getMessage()
              + "; free the port or choose another one",
          taken);
    }
  }
}

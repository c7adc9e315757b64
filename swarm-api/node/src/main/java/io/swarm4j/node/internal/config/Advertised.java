package io.swarm4j.node.internal.config;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Helper methods for the advertise address, at which other nodes connect to this node. */
public final class Advertised {
  private Advertised() {}

  /**
   * Returns the advertise address of a node whose addresses have been chosen by {@link
   * AddressSelection#settle}.
   *
   * @param port the port on which the node listens, which is used if the advertise address has no
   *     port
   */
  public static HostPort address(NodeSettings settings, int port) {
    HostPort settled = Objects.requireNonNull(settings.addresses().advertise(), "not settled");
    return settled.port() == 0 ? settled.withPort(port) : settled;
  }

  /**
   * Returns the local address behind an advertise address that is translated by NAT, or null if it
   * is unknown. The result is the source address of this host's route to {@code translated}.
   */
  public static @Nullable String localAddressBehind(String translated) {
    return HostAddresses.source(new HostPort(translated, HostPort.DEFAULT_PORT));
  }
}

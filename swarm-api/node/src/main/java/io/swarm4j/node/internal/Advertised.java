package io.swarm4j.node.internal;

import io.swarm4j.node.internal.rpc.HostPort;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The advertise address, at which other nodes call this one. */
public final class Advertised {
  private Advertised() {}

  /**
   * That of a node whose {@link AddressSelection} are settled.
   *
   * @param port of the listener
   */
  public static HostPort address(NodeSettings settings, int port) {
    HostPort settled = Objects.requireNonNull(settings.addresses().advertise(), "not settled");
    return settled.port() == 0 ? settled.withPort(port) : settled;
  }

  /** The address of this host to which one that it does not have is translated; null if unknown. */
  public static @Nullable String behind(String translated) {
    return HostAddresses.source(new HostPort(translated, HostPort.DEFAULT_PORT));
  }
}

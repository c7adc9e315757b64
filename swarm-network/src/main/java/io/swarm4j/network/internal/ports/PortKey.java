package io.swarm4j.network.internal.ports;

import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import org.jspecify.annotations.Nullable;

/** The protocol and number that identify a port. */
public record PortKey(Protocol protocol, int port) implements Comparable<PortKey> {

  /** Returns the key for the protocol and the published number of a port. */
  public static PortKey of(PortSpec port) {
    return new PortKey(port.protocol(), port.published());
  }

  @Override
  public int compareTo(PortKey other) {
    int byProtocol = protocol.compareTo(other.protocol);
    return byProtocol != 0 ? byProtocol : Integer.compare(port, other.port);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PortKey that && protocol == that.protocol && port == that.port;
  }

  @Override
  public int hashCode() {
    return 31 * protocol.hashCode() + port;
  }
}

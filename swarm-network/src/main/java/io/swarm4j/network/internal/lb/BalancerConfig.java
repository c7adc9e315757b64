package io.swarm4j.network.internal.lb;

import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The complete configuration of a {@link Balancer}. Each configuration replaces the previous one
 * entirely.
 *
 * @param revision orders the configurations; a balancer never goes back to a lower revision
 * @param frontends the frontends to serve
 */
public record BalancerConfig(long revision, List<Frontend> frontends) {

  /**
   * Copies the list, and checks that the frontends do not conflict with each other.
   *
   * @throws io.swarm4j.model.InvalidSpecException if a frontend id occurs twice, or an address with
   *     a port other than 0 is bound twice for the same protocol
   */
  public BalancerConfig {
    frontends = List.copyOf(frontends);
    Check check = Check.of("BalancerConfig").unique(frontends, Frontend::id, "frontends");
    Map<Socket, String> owners = new HashMap<>(4 * frontends.size());
    for (Frontend frontend : frontends) {
      for (InetSocketAddress bind : frontend.binds()) {
        Socket socket = new Socket(frontend.protocol(), bind);
        String owner = bind.getPort() == 0 ? null : owners.put(socket, frontend.id());
        if (owner != null) {
          check.that(
              false,
              Fault.Code.CONTRADICTION,
              "frontends." + frontend.id() + ".binds",
              bind,
              "an address that frontend '" + owner + "' does not bind");
        }
      }
    }
    check.orThrow();
  }

  private record Socket(Protocol protocol, InetSocketAddress address) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Socket that
          && protocol == that.protocol
          && address.equals(that.address);
    }

    @Override
    public int hashCode() {
      // The hash code of a socket address is the sum of its address and port, so it collides for
      // consecutive ports on consecutive addresses.
      return 31 * protocol.hashCode() + address.hashCode() + 1_000_003 * address.getPort();
    }
  }
}

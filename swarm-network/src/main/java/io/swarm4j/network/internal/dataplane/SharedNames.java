package io.swarm4j.network.internal.dataplane;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.PortMap;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import java.util.List;

/**
 * A name resolver for a swarm whose nodes and tasks all listen on the same IP address of one
 * machine. Names resolve to addresses that exist only within the swarm. To connect, a client must
 * use the port map to find the real port on the machine.
 *
 * @param names the resolver that performs the lookups
 * @param ports maps the ports of the resolved addresses to ports of the machine
 * @since 0.2.0
 */
public record SharedNames(NameResolver names, PortMap ports) implements NameResolver {

  @Override
  public List<Ip> resolve(String name, List<NetworkId> networks) {
    return names.resolve(name, networks);
  }
}

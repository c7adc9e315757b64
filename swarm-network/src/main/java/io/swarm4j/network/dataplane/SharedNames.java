package io.swarm4j.network.dataplane;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.PortMap;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import java.util.List;

/**
 * A name resolver for a swarm that shares one machine address. The resolved addresses exist only
 * within the swarm, so clients must translate them with the port map.
 *
 * @param names the resolver that performs the lookups
 * @param ports maps the ports of the resolved addresses to ports of the machine
 */
public record SharedNames(NameResolver names, PortMap ports) implements NameResolver {

  @Override
  public List<Ip> resolve(String name, List<NetworkId> networks) {
    return names.resolve(name, networks);
  }
}

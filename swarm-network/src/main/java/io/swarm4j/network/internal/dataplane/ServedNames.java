package io.swarm4j.network.internal.dataplane;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A name resolver for a swarm that also runs a DNS server on the gateway address of each network.
 *
 * @param names the resolver that performs the lookups
 * @param views supplies the current state, from which the gateway addresses are read
 * @param held tests whether an address belongs to this machine
 * @since 0.2.0
 */
public record ServedNames(NameResolver names, Supplier<View> views, Predicate<Ip> held)
    implements NameResolver {

  @Override
  public List<Ip> resolve(String name, List<NetworkId> networks) {
    return names.resolve(name, networks);
  }

  @Override
  public boolean isLocal(Ip address) {
    return held.test(address);
  }

  @Override
  public List<Ip> servers(List<NetworkId> networks) {
    View view = views.get();
    List<Ip> found = new ArrayList<>();
    for (NetworkId id : networks) {
      Network network = view.network(id);
      if (network != null && !network.spec().ingress()) {
        network.pools().stream()
            .map(IpPool::gateway)
            .filter(gateway -> gateway != null && gateway.isV4() && held.test(gateway))
            .forEach(found::add);
      }
    }
    return found;
  }
}

package io.swarm4j.network.dns;

import io.swarm4j.model.GuestServices;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Which services have which name on which network; immutable.
 *
 * <p>It depends on services and networks only: changes of tasks, which are far more frequent, leave
 * it as it is.
 */
final class NameIndex {
  private final State origin;
  private final Map<NetworkId, Map<String, List<ServiceId>>> names;

  /** The services that choose host names, by how these begin. */
  private final Map<String, Set<ServiceId>> hosts;

  /**
   * @param origin what the names were read from, or a later state to which they apply as well
   */
  private NameIndex(
      State origin,
      Map<NetworkId, Map<String, List<ServiceId>>> names,
      Map<String, Set<ServiceId>> hosts) {
    this.origin = origin;
    this.names = names;
    this.hosts = hosts;
  }

  /**
   * The index of {@code state}, taken over from {@code last} if that still holds.
   *
   * @param routed whether it has, in place of all others, the names by which routers know the
   *     services of scopes: {@code <service>.<scope>}, on the ingress network
   */
  static NameIndex of(State state, @Nullable NameIndex last, boolean routed) {
    if (last != null
        && state instanceof View now
        && last.origin instanceof View before
        && now.sharesServicesAndNetworksWith(before)) {
      return new NameIndex(state, last.names, last.hosts); // lets go of the old state
    }
    NameIndex index = new NameIndex(state, new HashMap<>(), new HashMap<>());
    Network ingress = routed ? NetworkLookup.ingress(state) : null;
    for (Service service : state.services()) {
      if (ingress != null && !service.isRemoved() && !service.scope().isEmpty()) {
        index.add(ingress.id(), lower(service.name()) + "." + service.scope(), service);
      } else if (!routed && !service.isRemoved()) {
        index.add(state.in(service.scope()), service);
        index.addHosts(service, service.spec());
        service.history().forEach(earlier -> index.addHosts(service, earlier.spec()));
      }
    }
    return index;
  }

  private void add(State state, Service service) {
    for (NetworkAttachmentSpec wish : service.stable().spec().task().networks()) {
      Network network = NetworkLookup.find(state, wish.network());
      if (network != null && !network.spec().ingress()) { // that one is for routing only
        TreeSet<String> own = new TreeSet<>();
        own.add(lower(service.name()));
        GuestServices.names(service.spec()).forEach(name -> own.add(lower(name)));
        wish.aliases().forEach(alias -> own.add(lower(alias)));
        own.forEach(name -> add(network.id(), name, service));
      }
    }
  }

  private void add(NetworkId network, String name, Service service) {
    names
        .computeIfAbsent(network, id -> new HashMap<>())
        .computeIfAbsent(name, key -> new ArrayList<>(1))
        .add(service.id());
  }

  /**
   * The services of that name or alias on a network, in the order of their ids.
   *
   * @param name in lower case
   */
  List<ServiceId> services(NetworkId network, String name) {
    return names.getOrDefault(network, Map.of()).getOrDefault(name, List.of());
  }

  private void addHosts(Service service, ServiceSpec spec) {
    String prefix = TaskHostNames.prefix(service, spec);
    if (prefix != null) {
      hosts.computeIfAbsent(prefix, key -> new LinkedHashSet<>()).add(service.id());
    }
  }

  /**
   * The services on a network of which a task may have that host name.
   *
   * @param name in lower case
   */
  Set<ServiceId> hosts(NetworkId network, String name) {
    Set<ServiceId> found = new LinkedHashSet<>(services(network, TaskHostNames.serviceOf(name)));
    for (int end = 0; end <= name.length() && !hosts.isEmpty(); end++) {
      for (ServiceId id : hosts.getOrDefault(name.substring(0, end), Set.of())) {
        Service service = origin.service(id);
        if (service != null && services(network, lower(service.name())).contains(id)) {
          found.add(id);
        }
      }
    }
    return found;
  }

  static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}

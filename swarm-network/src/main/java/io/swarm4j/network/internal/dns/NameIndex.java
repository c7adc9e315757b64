package io.swarm4j.network.internal.dns;

import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.network.internal.NetworkLookup;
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
 * An immutable index from network and name to the services that have that name or alias on the
 * network.
 *
 * <p>The index depends only on services and networks, so it can be reused after changes of tasks,
 * which are far more frequent.
 */
final class NameIndex {
  private final State origin;
  private final Map<NetworkId, Map<String, List<ServiceId>>> names;

  /**
   * The services whose specs set a host name for their tasks. A host name can be a template, so the
   * key is the part at the beginning that is the same for all tasks of the service.
   */
  private final Map<String, Set<ServiceId>> hosts;

  /**
   * Creates an index with the given content.
   *
   * @param origin the swarm state from which the maps were built, or a later state with the same
   *     services and networks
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
   * Returns the index of the DNS names in {@code state}. The content of the previous index {@code
   * last} is reused if no service or network has changed.
   *
   * @param routed whether to build the index for routers, which are services such as reverse
   *     proxies that may reach the tasks of all tenants. That index contains only the tenants'
   *     services, under the name {@code <service>.<scope>} on the ingress network
   */
  static NameIndex of(State state, @Nullable NameIndex last, boolean routed) {
    if (last != null
        && state instanceof View now
        && last.origin instanceof View before
        && now.sharesServicesAndNetworksWith(before)) {
      // Shares the maps of the last index, but does not return that index itself. It refers to the
      // old swarm state, which could then not be garbage collected.
      return new NameIndex(state, last.names, last.hosts);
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
      // Skips the ingress network, which is only for routing and has no DNS names.
      if (network != null && !network.spec().ingress()) {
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
        .computeIfAbsent(network, _ -> new HashMap<>())
        .computeIfAbsent(name, _ -> new ArrayList<>(1))
        .add(service.id());
  }

  /**
   * Returns the services that have the given name or alias on a network, ordered by id.
   *
   * @param name the name in lower case
   */
  List<ServiceId> services(NetworkId network, String name) {
    return names.getOrDefault(network, Map.of()).getOrDefault(name, List.of());
  }

  private void addHosts(Service service, ServiceSpec spec) {
    String prefix = TaskHostNames.prefix(service, spec);
    if (prefix != null) {
      hosts.computeIfAbsent(prefix, _ -> new LinkedHashSet<>()).add(service.id());
    }
  }

  /**
   * Returns the services on a network whose tasks could have the given host name. The index does
   * not contain tasks, so the caller must check whether such a task exists.
   *
   * @param name the host name in lower case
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

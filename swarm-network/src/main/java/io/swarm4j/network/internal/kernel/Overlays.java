package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.LanNetworks;
import io.swarm4j.network.internal.Underlay;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.Remote;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes the overlay networks of one node and their remote endpoints. Results are cached per
 * network, so a network that a change does not affect keeps the same object. This class is not
 * thread-safe.
 */
final class Overlays {
  private final NodeId node;
  private final Locations locations = new Locations();
  private final Map<NetworkId, Part> parts = new HashMap<>();
  private @Nullable Set<Ip> here;

  /**
   * The cached configuration of one overlay network.
   *
   * @param here the IPv4 addresses of the network that are in use on this node
   */
  private record Part(Overlay overlay, Set<Ip> here) {}

  /**
   * The properties of a node on which the overlay configuration of other nodes depends.
   *
   * @param address the host address to which other nodes send overlay traffic
   * @param attachments the node's own addresses on overlay networks
   */
  private record Place(String address, List<Attachment> attachments) {
    static @Nullable Place of(@Nullable StoreObject object) {
      return object instanceof Node node ? new Place(dataPath(node), node.attachments()) : null;
    }
  }

  /**
   * The properties of a network from which its cached {@link Overlay} is computed. A change of
   * these properties invalidates the cache entry.
   */
  private record Range(int vni, List<IpPool> pools) {
    static @Nullable Range of(@Nullable StoreObject object) {
      return object instanceof Network network ? new Range(network.vni(), network.pools()) : null;
    }
  }

  Overlays(NodeId node) {
    this.node = node;
  }

  void reset(State state) {
    locations.reset(state);
    forgetAll();
  }

  private void forgetAll() {
    parts.clear();
    here = null;
  }

  /**
   * Invalidates the cached overlays that the changes affect, and returns whether this node's
   * overlays may have changed.
   */
  boolean apply(List<Change> changes, State state) {
    boolean changed = false;
    for (NetworkId touched : locations.apply(changes)) {
      changed |= forget(touched, state);
    }
    for (Change change : changes) {
      if (!Objects.equals(Place.of(change.before()), Place.of(change.after()))) {
        forgetAll();
        changed = true;
      } else if (change.latest() instanceof Network network
          && !Objects.equals(Range.of(change.before()), Range.of(change.after()))) {
        changed |= forget(network.id(), state);
      }
    }
    return changed;
  }

  /**
   * Discards the cached configuration of an overlay network. Returns true if a configuration was
   * cached, or if this node currently has an address on the network.
   */
  private boolean forget(NetworkId network, State state) {
    boolean known = parts.remove(network) != null;
    if (known) {
      here = null;
    }
    return known || attachments(state).stream().anyMatch(own -> own.network().equals(network));
  }

  private List<Attachment> attachments(State state) {
    Node own = state.node(node);
    return own == null ? List.of() : own.attachments();
  }

  /** Returns all overlay networks on which this node has an IPv4 address. */
  List<Overlay> all(State state) {
    List<Overlay> all = new ArrayList<>();
    for (Attachment own : attachments(state)) {
      Network network = state.network(own.network());
      if (network != null && own.address().isV4()) {
        Part part = parts.get(network.id());
        if (part == null) {
          part = part(state, network, own.address(), ipv6(state, network));
          parts.put(network.id(), part);
          here = null;
        }
        all.add(part.overlay());
      }
    }
    return all;
  }

  private @Nullable Subnet ipv6(State state, Network network) {
    return attachments(state).stream()
        .filter(own -> own.network().equals(network.id()) && !own.address().isV4())
        .map(own -> new Subnet(own.address(), pool(network, own.address()).prefix()))
        .findFirst()
        .orElse(null);
  }

  private static Subnet pool(Network network, Ip own) {
    return network.pools().stream()
        .map(IpPool::subnet)
        .filter(each -> each.contains(own))
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                "address " + own + " is not in a subnet of network " + network.name()));
  }

  /**
   * Returns the IPv4 overlay addresses that are located on this node. {@link #all} must have been
   * called since the last change.
   */
  Set<Ip> here() {
    Set<Ip> known = here;
    if (known == null) {
      Set<Ip> found = new HashSet<>();
      parts.values().forEach(part -> found.addAll(part.here()));
      known = Set.copyOf(found);
      here = known;
    }
    return known;
  }

  private Part part(State state, Network network, Ip own, @Nullable Subnet ipv6) {
    List<Remote> remotes = new ArrayList<>();
    Set<Ip> present = new HashSet<>();
    Map<NodeId, Ip> underlay = new HashMap<>();
    Ip self = underlayAddress(state, node);
    locations
        .of(network.id())
        .forEach((ip, at) -> {
          if (at.node().equals(node)) {
            if (ip.isV4()) {
              present.add(ip);
            }
          } else if (ip.isV4() || ipv6 != null) {
            Ip address = underlay.computeIfAbsent(at.node(), id -> underlayAddress(state, id));
            // A VXLAN device rejects destinations of the other address family.
            if (address != null && (self == null || self.isV4() == address.isV4())) {
              remotes.add(new Remote(ip, at.link(), address));
            }
          }
        });
    if (network.spec().ingress() && state.networks().stream().anyMatch(Network::onLan)) {
      // A task on the LAN would send its replies there. It therefore does not count as local, so
      // that the clients of its published ports are masqueraded.
      state.tasksOn(node).stream()
          .filter(task -> Holdings.isHolder(task) && LanNetworks.joins(state, task))
          .forEach(task -> task.attachments().forEach(each -> present.remove(each.address())));
    }
    return new Part(
        new Overlay(
            network.vni(),
            pool(network, own),
            own,
            ipv6,
            remotes,
            network.spec().encrypted(),
            network.spec().internal(),
            MtuOption.of(network.spec(), self == null ? 0 : Underlay.extraHeader(self))),
        present);
  }

  private static @Nullable Ip underlayAddress(State state, NodeId id) {
    Node other = state.node(id);
    return other == null || dataPath(other).isEmpty() ? null : Ip.parse(dataPath(other));
  }

  private static String dataPath(Node node) {
    String own = node.description().dataPathAddress();
    return own.isEmpty() ? node.status().address() : own;
  }
}

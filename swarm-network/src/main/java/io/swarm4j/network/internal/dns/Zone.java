package io.swarm4j.network.internal.dns;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the DNS answers for the swarm's own names from the results of {@link Discovery}. */
final class Zone {
  /** The suffix of the DNS names of nodes, to which the SRV records of published ports point. */
  static final String NODES = ".nodes";

  /**
   * The DNS suffix for the services of tenants. Only routers can resolve names with this suffix. A
   * router is a service, such as a reverse proxy, that may reach the tasks of all tenants.
   */
  static final String SCOPES = ".scopes";

  private final Discovery discovery;
  private final Discovery routed;
  private final AddressHolders holders;
  private final int stableTtl;

  /**
   * Creates a zone that answers from {@code discovery}.
   *
   * @param stableTtl the TTL of virtual addresses, in seconds. Task addresses always have a TTL of
   *     zero, because they become invalid when the task is gone
   */
  Zone(Discovery discovery, AddressHolders holders, int stableTtl) {
    this.discovery = discovery;
    this.routed = discovery.forRouters();
    this.holders = holders;
    this.stableTtl = stableTtl;
  }

  long revision() {
    return discovery.state().revision();
  }

  /**
   * Returns whether all of a client's networks are internal. Such a client must not reach the
   * outside world, not even through forwarded DNS queries.
   */
  boolean areInternal(List<NetworkId> networks) {
    State state = discovery.state();
    return !networks.isEmpty()
        && networks.stream()
            .map(state::network)
            .allMatch(network -> network != null && network.spec().internal());
  }

  /** Returns the answer to a question, or null if the name does not belong to the swarm. */
  @Nullable Answer answer(String name, int type, List<NetworkId> networks) {
    Ip address = ReverseName.parse(name);
    if (address != null) {
      return reverse(address, type, networks);
    }
    ServiceName service = ServiceName.parse(name);
    if (service != null) {
      return new ServerRecords(discovery, networks).answer(service, type);
    }
    Discovery.Found found = discovery.find(name, networks);
    if (found.known()) {
      return addresses(found.addresses(), type, found.virtual() ? stableTtl : 0);
    }
    return name.endsWith(NODES) && !discovery.isOfScope(networks)
        ? node(name.substring(0, name.length() - NODES.length()), type)
        : null;
  }

  /**
   * Answers a DNS query for a tenant's service, whose name ends in {@link #SCOPES}. Only routers
   * may resolve such names. A router is a service, such as a reverse proxy, that may reach the
   * tasks of all tenants. Returns null if {@code asker} is not a task of a router.
   */
  @Nullable Answer answerRouter(String name, int type, @Nullable Id asker) {
    State state = discovery.state();
    Task task = asker instanceof TaskId id ? state.task(id) : null;
    Service service = task == null ? null : state.service(task.serviceId());
    if (task == null || service == null || !NetworkLookup.isRouter(service)) {
      return null;
    }
    List<NetworkId> networks = task.attachments().stream().map(Attachment::network).toList();
    Discovery.Found found =
        routed.find(name.substring(0, name.length() - SCOPES.length()), networks);
    return found.known()
        ? addresses(found.addresses(), type, found.virtual() ? stableTtl : 0)
        : Answer.nothing(Wire.NAME_ERROR, 0);
  }

  private static Answer addresses(List<Ip> addresses, int type, int ttl) {
    List<byte[]> records = new ArrayList<>(addresses.size());
    for (Ip ip : addresses) {
      if (type == Wire.ANY || type == (ip.isV4() ? Wire.A : Wire.AAAA)) {
        records.add(Wire.address(ip, ttl));
      }
    }
    return records.isEmpty() ? Answer.nothing(Wire.NO_ERROR, 0) : Answer.of(records);
  }

  private @Nullable Answer node(String hostname, int type) {
    for (Node node : discovery.state().nodes()) {
      if (NameIndex.lower(node.hostname()).equals(hostname)) {
        String address = node.status().address();
        boolean reachable = node.status().state() == NodeState.READY && !address.isEmpty();
        return addresses(reachable ? List.of(Ip.parse(address)) : List.of(), type, 0);
      }
    }
    return null;
  }

  private @Nullable Answer reverse(Ip address, int type, List<NetworkId> networks) {
    AddressHolders.Holder holder = holders.holderOf(address);
    Optional<String> name =
        holder == null ? Optional.empty() : discovery.nameOf(address, holder.id(), networks);
    if (name.isPresent()) {
      return type == Wire.PTR || type == Wire.ANY
          ? Answer.of(List.of(Wire.pointer(name.get(), 0)))
          : Answer.nothing(Wire.NO_ERROR, 0);
    }
    return isOfTheSwarm(address, discovery.state()) ? Answer.nothing(Wire.NAME_ERROR, 0) : null;
  }

  private static boolean isOfTheSwarm(Ip address, State state) {
    for (Network network : state.networks()) {
      for (IpPool pool : network.pools()) {
        if (!network.onLan() && pool.subnet().contains(address)) {
          return true;
        }
      }
    }
    return false;
  }
}

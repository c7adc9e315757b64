package io.swarm4j.engine.internal.json;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The attachment of a task to one network, with at most one IPv4 and one IPv6 address.
 *
 * @param network the network, or null if it has been removed
 * @param addresses the task's addresses with their prefix lengths, in the order of allocation
 */
record TaskAttachment(@Nullable Network network, List<Subnet> addresses) {
  TaskAttachment {
    addresses = List.copyOf(addresses);
  }

  /** Groups the addresses of a task by network, in the order of the task's attachments. */
  static List<TaskAttachment> of(Task task, State state) {
    Map<NetworkId, List<Ip>> byNetwork = new LinkedHashMap<>();
    for (Attachment attachment : task.attachments()) {
      byNetwork
          .computeIfAbsent(attachment.network(), _ -> new ArrayList<>())
          .add(attachment.address());
    }
    List<TaskAttachment> places = new ArrayList<>();
    byNetwork.forEach((id, addresses) -> {
      Network network = state.network(id);
      places.add(
          new TaskAttachment(
              network, addresses.stream().map(each -> withPrefix(each, network)).toList()));
    });
    return places;
  }

  /**
   * Returns an address with the prefix length of the network's subnet that contains it. If no
   * subnet does, the prefix is /32 or /128.
   */
  static Subnet withPrefix(Ip address, @Nullable Network network) {
    List<IpPool> pools = network == null ? List.of() : network.pools();
    return pools.stream()
        .map(IpPool::subnet)
        .filter(subnet -> subnet.contains(address))
        .map(subnet -> new Subnet(address, subnet.prefix()))
        .findFirst()
        .orElse(new Subnet(address, address.isV4() ? 32 : 128));
  }

  boolean isOn(Network other) {
    return network != null && network.id().equals(other.id());
  }

  /**
   * Returns the task's IPv4 or IPv6 address on this network, or null if the task has no address of
   * that family.
   */
  @Nullable Subnet address(boolean v4) {
    for (Subnet each : addresses) {
      if (each.address().isV4() == v4) {
        return each;
      }
    }
    return null;
  }

  /**
   * Returns the task's IPv4 or IPv6 address in CIDR notation, or an empty string if the task has no
   * address of that family.
   */
  String text(boolean v4) {
    Subnet address = address(v4);
    return address == null ? "" : address.toString();
  }
}

package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Allocates the addresses that nodes themselves have on overlay networks. */
final class NodeAllocations {
  private final NetworkAllocations networks;

  NodeAllocations(NetworkAllocations networks) {
    this.networks = networks;
  }

  /**
   * Marks the network addresses that are stored in a node object as allocated to that node. Returns
   * the addresses that could not be marked, because they are invalid or are already allocated to
   * something else.
   */
  List<Ip> restore(Node node) {
    List<Ip> refused = new ArrayList<>();
    for (Attachment attachment : node.attachments()) {
      if (!networks.addresses().restore(attachment.network(), attachment.address(), node.id())) {
        refused.add(attachment.address());
      }
    }
    return refused;
  }

  void release(Node node) {
    node.attachments().forEach(held -> networks.release(held.network(), held.address(), node.id()));
  }

  /**
   * Allocates the addresses that a node currently needs, and releases those that it no longer
   * needs. Returns the shortage if a network has no free address, or null on success.
   */
  @Nullable Shortage allocate(Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node == null) {
      return null;
    }
    Set<NetworkId> needed = needed(tx, id);
    List<Attachment> attachments = new ArrayList<>();
    Shortage shortage = null;
    for (Attachment held : node.attachments()) {
      if (needed.contains(held.network()) || tx.network(held.network()) == null) {
        attachments.add(held);
      } else {
        networks.release(held.network(), held.address(), id);
      }
    }
    attachments.removeIf(held -> tx.network(held.network()) == null);
    // Allocates nothing for networks to which the node is already attached. The node already has
    // one address of each IP family on them.
    attachments.forEach(held -> needed.remove(held.network()));
    for (NetworkId network : needed) {
      List<Ip> given = allocate(tx, network, id);
      if (given.isEmpty()) {
        shortage = networks.exhausted(tx, network);
      }
      given.forEach(ip -> attachments.add(new Attachment(network, ip, List.of())));
    }
    if (!attachments.equals(node.attachments())) {
      tx.put(node.with().attachments(attachments).build());
    }
    return shortage;
  }

  /**
   * Allocates addresses on one network to the node {@code id}, skipping any address that is also
   * the host address of a node. Such a clash is possible if the network overlaps a host's subnet.
   * The node {@code id} would then treat the other node's host address as local, and could no
   * longer reach that node.
   */
  private List<Ip> allocate(Transaction tx, NetworkId network, NodeId id) {
    List<Ip> passed = new ArrayList<>();
    List<Ip> given = networks.addresses().allocate(network, id);
    while (given.stream().anyMatch(ip -> networks.isForeign(ip) && isAddressOfNode(tx, ip))) {
      passed.addAll(given);
      given = networks.addresses().allocate(network, id);
    }
    passed.forEach(ip -> networks.addresses().giveBack(network, ip, id));
    return given;
  }

  private static boolean isAddressOfNode(Transaction tx, Ip ip) {
    String text = ip.toString();
    return tx.nodes().stream().anyMatch(node -> node.status().address().equals(text));
  }

  /**
   * Returns the networks on which a node needs an address: the networks of its tasks and the
   * ingress network, provided that they have a subnet.
   */
  private Set<NetworkId> needed(Transaction tx, NodeId node) {
    Set<NetworkId> needed = new TreeSet<>();
    for (Task task : tx.tasksOn(node)) {
      if (Holdings.isHolder(task)) {
        task.attachments().forEach(attachment -> needed.add(attachment.network()));
      }
    }
    NetworkId ingress = networks.ingress();
    if (ingress != null) {
      needed.add(ingress);
    }
    needed.removeIf(id -> !hasSubnet(tx.network(id)));
    return needed;
  }

  private static boolean hasSubnet(@Nullable Network network) {
    return network != null
        && !network.onLan()
        && NetworkLookup.hasAddresses(network)
        && !network.pools().isEmpty();
  }
}

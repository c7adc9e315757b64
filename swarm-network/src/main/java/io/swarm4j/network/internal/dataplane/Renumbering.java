package io.swarm4j.network.internal.dataplane;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Endpoint;
import io.swarm4j.model.Endpoint.VirtualIp;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.store.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Moves all addresses of a swarm from one block to another block of the same size. Each address
 * keeps its offset within the block.
 */
final class Renumbering {
  private final Subnet from;
  private final Subnet to;

  Renumbering(Subnet from, Subnet to) {
    this.from = from;
    this.to = to;
  }

  /**
   * Moves all IP addresses of the swarm to the new address range. This uses a single transaction
   * however many objects change, because a partial move would leave addresses outside their
   * networks.
   */
  void apply(Transaction tx) {
    Cluster cluster = tx.cluster();
    tx.put(
        cluster.withSpec(
            cluster
                .spec()
                .withAddressPools(
                    cluster.spec().addressPools().stream().map(this::moved).toList())));
    tx.networks().forEach(network -> tx.put(moved(network)));
    tx.services().forEach(service -> tx.put(moved(service)));
    for (Node node : tx.nodes()) {
      NodeStatus status = node.status();
      if (!status.address().isEmpty()) {
        String address = moved(Ip.parse(status.address())).toString();
        tx.put(
            node.withStatus(
                new NodeStatus(
                    status.state(),
                    status.message(),
                    address,
                    status.since(),
                    status.downAfterLease())));
      }
    }
    for (Task task : tx.tasks()) {
      if (!task.attachments().isEmpty()) {
        tx.put(task.withAttachments(task.attachments().stream().map(this::moved).toList()));
      }
    }
  }

  private Ip moved(Ip address) {
    return from.contains(address) ? to.first().plus(address.lo() - from.first().lo()) : address;
  }

  private Subnet moved(Subnet subnet) {
    return from.covers(subnet) ? new Subnet(moved(subnet.address()), subnet.prefix()) : subnet;
  }

  private Network moved(Network network) {
    return new Network(
        network.id(),
        network.meta(),
        NetworkSpecBuilder.builder(network.spec())
            .pools(network.spec().pools().stream().map(this::moved).toList())
            .build(),
        network.pools().stream().map(this::moved).toList(),
        network.vni(),
        false);
  }

  private IpPool moved(IpPool pool) {
    Map<String, Ip> reserved = new LinkedHashMap<>();
    pool.reserved().forEach((name, address) -> reserved.put(name, moved(address)));
    return new IpPool(
        moved(pool.subnet()),
        pool.range() == null ? null : moved(pool.range()),
        pool.gateway() == null ? null : moved(pool.gateway()),
        reserved);
  }

  private Service moved(Service service) {
    List<VirtualIp> addresses =
        service.endpoint().virtualIps().stream()
            .map(each -> new VirtualIp(each.network(), moved(each.address())))
            .toList();
    return service.withEndpoint(new Endpoint(service.endpoint().ports(), addresses));
  }

  private Attachment moved(Attachment attachment) {
    return new Attachment(attachment.network(), moved(attachment.address()), attachment.aliases());
  }
}

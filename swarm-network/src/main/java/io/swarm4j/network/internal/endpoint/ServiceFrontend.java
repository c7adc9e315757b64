package io.swarm4j.network.internal.endpoint;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A published port or virtual address at which clients reach a service, together with the tasks
 * behind it.
 *
 * @param kind the kind of frontend
 * @param service the service
 * @param network the network of {@code address}; null for published ports
 * @param address the virtual address; null for published ports
 * @param node the only node on which the port is open; null unless the kind is {@link Kind#HOST}
 * @param protocol the transport protocol; it has no meaning for {@link Kind#ADDRESS}
 * @param port the port to which clients connect; 0 for {@link Kind#ADDRESS}
 * @param bind the addresses or interfaces of the nodes on which the port is open; empty for all
 * @param backends the ready tasks that are not about to stop, in the order in which the state lists
 *     them
 */
public record ServiceFrontend(
    Kind kind,
    ServiceId service,
    @Nullable NetworkId network,
    @Nullable Ip address,
    @Nullable NodeId node,
    Protocol protocol,
    int port,
    List<String> bind,
    List<Backend> backends) {

  /** The kinds of frontends through which clients reach a service. */
  public enum Kind {
    /** A port that is published in ingress mode, and so is open on every node. */
    PUBLISHED,
    /**
     * A port that is published in host mode on one node, and leads to the service's tasks on that
     * node.
     */
    HOST,
    /** One port of the service's virtual IP address. At least one task listens on that port. */
    VIRTUAL,
    /**
     * All ports of a service's virtual IP address. This kind is for load balancers that choose a
     * backend by the destination address alone, regardless of the port.
     */
    ADDRESS
  }

  public ServiceFrontend {
    bind = List.copyOf(bind);
    backends = List.copyOf(backends);
  }

  /**
   * A task that receives the connections of a frontend.
   *
   * @param task the id of the task
   * @param address the task's address, on the frontend's network if the frontend has one
   * @param port the port on which the task listens; 0 for {@link Kind#ADDRESS}
   * @param node the node on which the task runs
   * @param weight the task's relative share of the connections while canary tasks receive traffic;
   *     otherwise 0
   */
  public record Backend(TaskId task, Ip address, int port, NodeId node, int weight) {

    @Override
    public boolean equals(@Nullable Object other) {
      return this == other
          || (other instanceof Backend that
              && Objects.equals(task, that.task)
              && Objects.equals(address, that.address)
              && port == that.port
              && Objects.equals(node, that.node)
              && weight == that.weight);
    }
  }

  /**
   * Returns an id that is unique among all frontends of a swarm, and stays the same when tasks
   * change.
   */
  public String id() {
    return switch (kind) {
      case PUBLISHED -> "published/" + protocol + "/" + port;
      case HOST -> "host/" + node + "/" + protocol + "/" + port + "/" + service;
      case VIRTUAL -> "virtual/" + network + "/" + address + "/" + protocol + "/" + port;
      case ADDRESS -> "address/" + network + "/" + address;
    };
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof ServiceFrontend that
            && kind == that.kind
            && Objects.equals(service, that.service)
            && Objects.equals(network, that.network)
            && Objects.equals(address, that.address)
            && Objects.equals(node, that.node)
            && protocol == that.protocol
            && port == that.port
            && Objects.equals(bind, that.bind)
            && Objects.equals(backends, that.backends));
  }
}

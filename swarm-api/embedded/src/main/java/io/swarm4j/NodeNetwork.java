package io.swarm4j;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A data plane that comes with the runtime of a node. The node's tasks have addresses on networks
 * that connect several machines, instead of loopback addresses.
 */
public interface NodeNetwork {

  /**
   * The address that other nodes, and clients of published ports, use to reach the node; empty if
   * that is the one which a node that is a process advertises.
   */
  String address();

  /**
   * Names the IP address to which other nodes send the traffic of tasks, which may be translated. A
   * node that is a process calls this before it creates the runtime, and when the address changes.
   *
   * @throws ConflictException if the data plane cannot use it; by default any but its own
   */
  default void useDataPath(String address) {
    if (!address.equals(address())) {
      throw new ConflictException(
          "the data plane of this node is at "
              + address()
              + ", not at "
              + address
              + ": leave that address out, or start the node with it as the one to advertise");
    }
  }

  /**
   * What the spec of a network needs and this data plane does not support, with the reason. Does
   * not block.
   */
  default List<Fault> unsupported(NetworkSpec spec) {
    return List.of();
  }

  /** Subnets with a route on the node's host. No network may overlap them. May block. */
  default List<Subnet> hostRoutes() {
    return List.of();
  }

  /**
   * Starts to follow the swarm's state. Called once, before the node gets tasks.
   *
   * @param node the node
   * @param states the newest state
   * @param feed reports each change
   */
  void begin(NodeId node, Supplier<View> states, ChangeFeed feed);

  /**
   * Compares the actual configuration with the intended one.
   *
   * @param repair whether to repair the differences
   * @return the differences before the repair
   */
  CompletionStage<List<Difference>> diagnose(boolean repair);

  /** Published ports that are not open on this node. */
  default List<PortProblem> portProblems() {
    return List.of();
  }

  /** The revision of the state that is in force. */
  long appliedRevision();

  /** Completes once a revision of the state is in force in the data plane. */
  CompletionStage<Void> inForce(long revision);
}

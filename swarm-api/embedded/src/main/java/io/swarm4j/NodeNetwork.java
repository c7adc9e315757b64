package io.swarm4j;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A data plane that a node's runtime supplies, through {@link RuntimeFactory#network()}. A data
 * plane is the component that carries the network traffic of tasks. With this data plane, the
 * node's tasks get addresses on networks that span several machines, instead of loopback addresses.
 *
 * <p>Only authors of runtimes need to implement this interface. See {@code docs/extending.md} in
 * the manual.
 */
public interface NodeNetwork {

  /**
   * Returns the address at which other nodes, and the clients of published ports, reach this node.
   *
   * @return the address, or an empty string to use the address that the node advertises if it runs
   *     as a separate process
   */
  String address();

  /**
   * Sets the IP address to which other nodes send the traffic for this node's tasks. The address
   * may be translated by NAT. A node that runs as a separate process calls this method before it
   * creates the runtime, and again whenever the address changes.
   *
   * @param address the IP address that the other nodes use
   * @throws ConflictException if the data plane cannot use the address; the default implementation
   *     accepts only the result of {@link #address()}
   * @since 0.3.0
   */
  default void useDataPath(String address) {
    if (!address.equals(address())) {
      throw new ConflictException(
          "the data plane of this node is at "
              + address()
              + ", not at "
              + address
              + "; omit the data path address, or start the node with that address as its"
              + " advertised address");
    }
  }

  /**
   * Returns the settings of a network that this data plane does not support. This method must not
   * block.
   *
   * @param spec the spec of the network
   * @return one fault with the reason for each unsupported setting; the default implementation
   *     returns an empty list
   */
  default List<Fault> unsupported(NetworkSpec spec) {
    return List.of();
  }

  /**
   * {@return whether this data plane connects tasks to the LAN through macvlan networks} The
   * default implementation returns false, and the swarm then ignores that driver.
   *
   * @since 0.10.0
   */
  default boolean supportsMacvlan() {
    return false;
  }

  /**
   * Returns the subnets for which the node's host has a route. The swarm does not let a network
   * overlap these subnets. This method may block.
   *
   * @return the routed subnets; the default implementation returns an empty list
   */
  default List<Subnet> hostRoutes() {
    return List.of();
  }

  /**
   * Starts keeping the data plane's configuration in step with the swarm's state. This method is
   * called once, before the node receives any task.
   *
   * @param node the id of the node
   * @param states supplies the latest state of the swarm
   * @param feed reports each change to the state
   */
  void begin(NodeId node, Supplier<View> states, ChangeFeed feed);

  /**
   * Compares the actual configuration of the data plane with the intended configuration.
   *
   * @param repair whether to repair the differences
   * @return a stage that completes with the differences that existed before any repair
   */
  CompletionStage<List<Difference>> diagnose(boolean repair);

  /**
   * Returns the conditions on this node's host that the doctor reports, although they are no
   * faults. By default, there are none.
   *
   * @return a stage that completes with the notices
   * @since 0.11.0
   */
  default CompletionStage<List<Notice>> notices() {
    return CompletableFuture.completedFuture(List.of());
  }

  /**
   * {@return the published ports that should be open on this node but are not} The default
   * implementation returns an empty list.
   */
  default List<PortProblem> portProblems() {
    return List.of();
  }

  /**
   * Checks whether the data plane has taken over the tasks that the node's former process has left
   * running. Until then those tasks may depend on other nodes, so the node does not report that it
   * is ready.
   *
   * @return whether the takeover is complete; the default is true
   * @since 0.13.0
   */
  default boolean hasTakenOver() {
    return true;
  }

  /**
   * Prepares the data plane for the end of this process, after which the node's tasks keep running.
   * A node calls this method when it detaches or restarts in place. The method may block for a few
   * seconds, and does nothing by default.
   *
   * @since 0.12.0
   */
  default void prepareRestart() {}

  /** {@return the revision of the swarm's state that the data plane has applied} */
  long appliedRevision();

  /**
   * Waits asynchronously until the data plane has applied a revision of the swarm's state.
   *
   * @param revision the revision to wait for
   * @return a stage that completes when the revision has been applied
   */
  CompletionStage<Void> inForce(long revision);
}

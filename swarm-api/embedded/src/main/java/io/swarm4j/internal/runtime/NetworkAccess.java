package io.swarm4j.internal.runtime;

import io.swarm4j.Diagnosis;
import io.swarm4j.PortProblem;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Task;
import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.store.State;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which the public API accesses the data plane, which carries the network
 * traffic of tasks. An implementation owns the data plane or delegates to its owner. The default
 * methods behave as if there were no data plane. Implementations are thread-safe, because the API
 * calls them on the threads of its users.
 */
public interface NetworkAccess extends EndpointGate {
  /** The implementation for a swarm without a data plane. */
  NetworkAccess NONE = new NetworkAccess() {};

  /**
   * Returns a stage that completes once the networking of tasks has been configured according to
   * the swarm's state at {@code revision}.
   */
  default CompletionStage<@Nullable Void> inForce(long revision) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  default CompletionStage<Void> withdrawn(Task task, long revision) {
    return inForce(revision);
  }

  /**
   * Returns the constraints that the hosts and data planes place on new networks, such as address
   * ranges that are already in use.
   */
  default NetworkSurroundings surroundings(State state) {
    return NetworkSurroundings.NONE;
  }

  /**
   * Compares the data plane of this process with its desired configuration, and corrects the
   * differences if {@code repair} is true.
   */
  default CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Returns the traffic counters of the data plane in this process. */
  default TrafficCounts traffic() {
    return TrafficCounts.NONE;
  }

  /**
   * Returns the number of connections that this process's load balancer has forwarded to each task.
   * A connection is counted as new by only one call of this method. See {@link
   * io.swarm4j.agent.internal.BalancedConnections}.
   *
   * @param all true to include all tasks, or false to include only the tasks to which the load
   *     balancer no longer routes
   */
  default List<Sample> takeConnections(boolean all) {
    return List.of();
  }

  /** Returns the published ports that could not be opened, each with its cause. */
  default List<PortProblem> portProblems() {
    return List.of();
  }

  /**
   * Returns whether a service can converge without the port that could not be opened, because the
   * data plane opens that address only where it happens to be free.
   */
  default boolean isOptional(PortProblem closed) {
    return false;
  }

  /** Returns the address of the DNS server of each network. */
  default Map<NetworkId, InetSocketAddress> nameServers() {
    return Map.of();
  }

  /**
   * Returns the socket address through which this process can connect to the given address and port
   * of a task, or null if there is no route.
   */
  default @Nullable InetSocketAddress reach(Ip address, int port) {
    return null;
  }
}

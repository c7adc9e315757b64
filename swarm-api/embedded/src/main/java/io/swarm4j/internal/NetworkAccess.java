package io.swarm4j.internal;

import io.swarm4j.Diagnosis;
import io.swarm4j.PortProblem;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.dispatcher.EndpointGate;
import io.swarm4j.internal.admission.NetworkSurroundings;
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

/** The facade's access to the data plane. The defaults are those of none. Thread-safe. */
public interface NetworkAccess extends EndpointGate {
  /** No data plane. */
  NetworkAccess NONE = new NetworkAccess() {};

  /** Completes once {@code revision} is in force in the data plane. */
  default CompletionStage<@Nullable Void> inForce(long revision) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  default CompletionStage<Void> withdrawn(Task task, long revision) {
    return inForce(revision);
  }

  /** What networks have to fit into. */
  default NetworkSurroundings surroundings(State state) {
    return NetworkSurroundings.NONE;
  }

  /** Compares the data plane of this process with what it shall be. */
  default CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    return CompletableFuture.completedFuture(List.of());
  }

  /** What the data plane of this process has carried. */
  default TrafficCounts traffic() {
    return TrafficCounts.NONE;
  }

  /** See {@link io.swarm4j.agent.internal.BalancedConnections}. */
  default List<Sample> takeConnections(boolean all) {
    return List.of();
  }

  /** Ports that could not be opened, and why. */
  default List<PortProblem> portProblems() {
    return List.of();
  }

  /** Where the names of each network are answered. */
  default Map<NetworkId, InetSocketAddress> nameServers() {
    return Map.of();
  }

  /** Where this process reaches a port of a task's address; null if it does not. */
  default @Nullable InetSocketAddress reach(Ip address, int port) {
    return null;
  }
}

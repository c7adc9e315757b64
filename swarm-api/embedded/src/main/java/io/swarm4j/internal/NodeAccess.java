package io.swarm4j.internal;

import io.swarm4j.Diagnosis;
import io.swarm4j.Faults;
import io.swarm4j.NodeOptions;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.event.AuditReport;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.State;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The facade's access to the nodes: their tasks' streams, their runtimes and their lifecycle. The
 * defaults are those of nodes that are processes. Thread-safe.
 */
public interface NodeAccess {
  /** The streams to the tasks of the nodes. */
  NodeStreams streams();

  /** The runtimes of the nodes that run in this process. */
  Map<NodeId, Runtime> runtimes();

  /** Tries the connections to other machines that the data plane does not try by itself. */
  default CompletionStage<List<Diagnosis>> tryPeers() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Whether each node is a process with a certificate and a disk of its own. */
  default boolean areProcesses() {
    return true;
  }

  /**
   * Starts a node and lets it join; a node of that name that a previous incarnation of the swarm
   * had keeps its identity.
   */
  default CompletionStage<NodeId> startNode(NodeOptions node) {
    return CompletableFuture.failedFuture(
        new ConflictException(
            "nodes of this swarm are processes: start one, and let it join with a token"));
  }

  /** Takes a node of this JVM away, as a power cut would; returns whether there was one. */
  default boolean haltNode(NodeId id) {
    return false;
  }

  /** What injects faults; empty unless this is a swarm in one JVM that has them switched on. */
  default Optional<Faults> faults() {
    return Optional.empty();
  }

  /**
   * The probes of a container that no node could answer, as far as all nodes can be asked here;
   * else each task finds out for itself.
   */
  default List<Fault> unanswerable(State state, ContainerSpec spec) {
    return List.of();
  }

  /** Addresses at which published ports answer, by host name. */
  default Map<String, String> nodeAddresses() {
    return Map.of();
  }

  /** The audit trails of all managers, where they keep more than one. */
  default Optional<CompletionStage<AuditReport>> auditReport(Duration limit) {
    return Optional.empty();
  }

  /**
   * Ends what the facade owns, and calls {@link Host#release}.
   *
   * @param limit longest grace period of a task
   */
  default void close(Host facade, Duration limit) {
    facade.release();
  }
}

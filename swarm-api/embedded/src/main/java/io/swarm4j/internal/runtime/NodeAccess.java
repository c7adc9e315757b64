package io.swarm4j.internal.runtime;

import io.swarm4j.Diagnosis;
import io.swarm4j.Faults;
import io.swarm4j.NodeOptions;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.protocol.NodeStreams;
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
 * The interface through which the public API accesses nodes: the streams of their tasks, their
 * runtimes and their lifecycle. The default methods suit nodes that run as separate processes.
 *
 * <p>An implementation owns the nodes of this process or delegates to their owner. The API calls it
 * on the threads of its users, so it must be thread-safe. The exception is the backend of a
 * simulation, which only one thread uses.
 */
public interface NodeAccess {
  /** Returns the means to open streams to tasks on any node, for example for logs and exec. */
  NodeStreams streams();

  /** Returns the runtimes of the nodes that run in this process. */
  Map<NodeId, Runtime> runtimes();

  /**
   * Tests whether this node can connect to the other machines of the swarm. These connections are
   * not covered when the data plane checks its own configuration. A manager also compares its state
   * with the states of the other managers.
   */
  default CompletionStage<List<Diagnosis>> tryPeers() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Returns whether each node is a separate process with its own certificate and disk. */
  default boolean areProcesses() {
    return true;
  }

  /**
   * Starts a node in this JVM and joins it to the swarm. If an earlier run of the swarm had a node
   * with the same name, the node keeps that identity.
   */
  default CompletionStage<NodeId> startNode(NodeOptions node) {
    return CompletableFuture.failedFuture(
        new ConflictException(
            "nodes of this swarm are processes: start one, and let it join with a token"));
  }

  /**
   * Halts a node in this JVM abruptly, as in a power failure. Returns false if the node does not
   * run in this JVM.
   */
  default boolean haltNode(NodeId id) {
    return false;
  }

  /**
   * Returns the fault injection API, which is present only for an embedded swarm that has fault
   * injection enabled.
   */
  default Optional<Faults> faults() {
    return Optional.empty();
  }

  /**
   * Returns a validation error for each health probe of the container that no node is able to run.
   * The list is empty if this process cannot query all nodes. An unsupported probe is then detected
   * only when the task starts.
   */
  default List<Fault> unanswerable(State state, ContainerSpec spec) {
    return List.of();
  }

  /** Returns the address at which each node serves published ports, keyed by host name. */
  default Map<String, String> nodeAddresses() {
    return Map.of();
  }

  /**
   * Collects the audit trails of all managers. Returns an empty optional if the swarm has only a
   * single audit trail.
   */
  default Optional<CompletionStage<AuditReport>> auditReport(Duration limit) {
    return Optional.empty();
  }

  /** The steps of closing the API backend, which {@link #close} orders among its own steps. */
  interface Facade {
    /** Cancels the job runs that this process has requested and that are still queued. */
    void withdrawCalls();

    /** Fails all pending waits and stops the threads that the API backend owns. */
    void release();
  }

  /**
   * Shuts down an API backend. Closes the managers and nodes that the backend owns, and then calls
   * {@link Facade#release}.
   *
   * @param facade the API backend to shut down
   * @param limit the maximum grace period of a task
   */
  default void close(Facade facade, Duration limit) {
    facade.withdrawCalls();
    facade.release();
  }

  /**
   * Closes the swarm and leaves its containers running.
   *
   * @param limit the longest grace period for the tasks that must stop
   */
  default void detach(Duration limit) {
    throw new ConflictException(
        "only a swarm that Swarm.builder() has started can be detached; for a node, call SwarmNode.detach");
  }
}

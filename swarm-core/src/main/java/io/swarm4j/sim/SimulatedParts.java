package io.swarm4j.sim;

import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.dispatcher.EndpointGate;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.store.Log;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import java.time.Instant;
import java.util.List;

/** What a simulated swarm takes from the modules above the core. */
public interface SimulatedParts {

  /**
   * Makes the components of one manager, in the order in which they follow up on the dispatcher;
   * called for each life of each manager.
   */
  List<? extends Reconciler> components();

  /** Writes what a new swarm starts with, beside its settings. */
  default void bootstrap(Transaction tx, Ids ids) {}

  /**
   * Whether the leader may store an object that a follower wrote on an older state; if not, the
   * follower runs its request again.
   *
   * @param newest the leader's state, in which that object is still as the follower saw it
   */
  default boolean readmits(State newest, StoreObject written) {
    return false;
  }

  /** The log as a manager is to see it; for those who want to watch, or to disturb it. */
  default Log log(String machine, Log log) {
    return log;
  }

  /** The withdraw gate as a manager's dispatcher is to see it. */
  default EndpointGate gate(String machine, EndpointGate gate) {
    return gate;
  }

  /**
   * What components of the leader remember wrongly, or have tasks wait for though it is to be had,
   * once nothing is left to do.
   *
   * @param components of the manager that leads
   * @param atRest the committed state
   * @return in words; empty if all is well
   */
  default List<String> inconsistencies(List<? extends Reconciler> components, State atRest) {
    return List.of();
  }

  /** The loop, and with it the clocks, as the agent of a machine is to see it. */
  default Loop agentLoop(String machine, Loop loop) {
    return loop;
  }

  /** What the agent of a machine sends when it means to send {@code message}. */
  default ToManager message(String machine, ToManager message) {
    return message;
  }

  /** Whether a wait for a service would end now with the outcome that it has converged. */
  default boolean isConverged(View view, Service service, Instant now) {
    return false;
  }

  /** What must hold beyond the invariants of the core; one set for each swarm. */
  default List<Invariant> invariants() {
    return List.of();
  }
}

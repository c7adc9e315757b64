package io.swarm4j.sim;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import java.time.Instant;
import java.util.List;

/**
 * Supplies a simulated swarm with its reconcilers. Tests can also override its methods to observe
 * these components or to inject defects.
 */
interface SimulatedParts {

  /**
   * Creates the reconcilers of one manager, in the order in which they run after the dispatcher.
   * This method is called each time a manager starts.
   */
  List<? extends Reconciler> components();

  /**
   * Writes the initial objects of a new swarm, in the transaction that stores its settings. By
   * default it writes nothing.
   */
  default void bootstrap(Transaction tx, Ids ids) {}

  /**
   * Returns whether the leader may store an object that a follower has forwarded. This is asked
   * when the state has changed since the follower computed the object. If the result is false, the
   * follower runs its request again. The default implementation returns false.
   *
   * @param newest the leader's current state. The object itself has not changed there since the
   *     follower read it
   * @param written the object that the follower wants to store
   * @since 0.3.0
   */
  default boolean readmits(State newest, StoreObject written) {
    return false;
  }

  /**
   * Returns the log that a machine's manager uses. Override this method to observe or disturb the
   * log. By default it returns {@code log}.
   */
  default Log log(String machine, Log log) {
    return log;
  }

  /**
   * Returns the {@link EndpointGate} that a machine's dispatcher uses. The gate delays stopping a
   * task until the load balancers no longer send traffic to the task. By default, this method
   * returns {@code gate} unchanged.
   */
  default EndpointGate gate(String machine, EndpointGate gate) {
    return gate;
  }

  /**
   * Checks the internal state of the leader's control loop after the swarm has settled. This finds
   * cached data that differs from the committed state. It also finds tasks that are still waiting,
   * although what they need is available.
   *
   * @param components the reconcilers that make up the leader's control loop
   * @param atRest the committed state
   * @return a description of each inconsistency. The default implementation returns an empty list
   */
  default List<String> inconsistencies(List<? extends Reconciler> components, State atRest) {
    return List.of();
  }

  /**
   * Returns the event loop on which a simulated machine's agent runs. The agent also reads its
   * clocks from that loop. The default implementation returns {@code loop}.
   *
   * @since 0.4.0
   */
  default Loop agentLoop(String machine, Loop loop) {
    return loop;
  }

  /**
   * Returns the message that a machine's agent actually sends in place of {@code message}. By
   * default the message is unchanged.
   *
   * @since 0.3.0
   */
  default ToManager message(String machine, ToManager message) {
    return message;
  }

  /**
   * Returns whether a client that waits for the service would be told that it has converged, given
   * this state and time. The default implementation returns false.
   *
   * @since 0.3.0
   */
  default boolean isConverged(View view, Service service, Instant now) {
    return false;
  }
}

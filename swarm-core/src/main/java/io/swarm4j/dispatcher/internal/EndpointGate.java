package io.swarm4j.dispatcher.internal;

import io.swarm4j.model.Task;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Delays the stop signal of a task until no load balancer sends the task new connections and its
 * open connections have drained. This makes stops slower, but keeps updates from breaking clients'
 * connections.
 *
 * <p>The data plane implements this interface, and {@link AssignmentRouter} keeps track of the
 * delayed stops. The router calls the gate on the manager's loop, so an implementation must not
 * block.
 */
@FunctionalInterface
public interface EndpointGate {

  /**
   * Returns a stage that completes when the load balancers no longer send traffic to a task, so
   * that the task may be stopped.
   *
   * @param task the running task that is to be stopped, in its state at {@code revision}
   * @param revision the revision that removed the task from its service's endpoints
   * @return a stage that completes, on any thread, when all load balancers have removed the task or
   *     the wait has timed out. The stage never fails
   */
  CompletionStage<Void> withdrawn(Task task, long revision);

  /**
   * Checks whether the swarm claims its published ports for whole machines. A new task then counts
   * as running only once a node has opened the ports of its service.
   */
  default boolean claimsPorts() {
    return false;
  }

  /**
   * A gate that lets every task stop immediately. It is for swarms in which no load balancer has to
   * stop sending connections to the task first.
   */
  EndpointGate OPEN = (_, _) -> CompletableFuture.completedFuture(null);
}

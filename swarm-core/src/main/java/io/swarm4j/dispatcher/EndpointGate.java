package io.swarm4j.dispatcher;

import io.swarm4j.model.Task;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Delays the stop signal of a task until no load balancer sends the task new connections and its
 * open connections have drained. This makes stops slower, but keeps updates from breaking clients'
 * connections.
 */
@FunctionalInterface
public interface EndpointGate {

  /**
   * Returns a stage that completes when a task may be stopped.
   *
   * @param task a running task that is to be stopped, as of {@code revision}
   * @param revision the first revision whose state no longer contains the task's endpoint
   * @return a stage that completes, on any thread, when the endpoint has been withdrawn everywhere
   *     or the withdrawal has timed out; it never fails
   */
  CompletionStage<Void> withdrawn(Task task, long revision);

  /** A gate that never delays a stop, for swarms that have no endpoints to withdraw. */
  EndpointGate OPEN = (task, revision) -> CompletableFuture.completedFuture(null);
}

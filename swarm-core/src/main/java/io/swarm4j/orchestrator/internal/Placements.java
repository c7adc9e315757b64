package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the orchestrator's questions about where tasks may run. The scheduler implements this
 * interface with the checks by which it assigns tasks, including custom filters. All methods must
 * be called on the leader's loop, and not from a reconciler's {@code begin} method.
 */
public interface Placements {
  /**
   * Checks whether the constraints and the custom filters allow the tasks of a spec on a node,
   * whatever the node's load and availability. The result decides where a global service gets
   * tasks, and whether a running task should leave its node.
   */
  boolean allows(ServiceSpec spec, Node node);

  /**
   * Checks whether a task may stay on its node if leaving would do harm. Unlike {@link #allows},
   * this ignores the filters that have not opted in to evict tasks.
   */
  default boolean tolerates(ServiceSpec spec, Node node) {
    return allows(spec, node);
  }

  /** Returns the name of the first custom filter that rejects a node, or an empty string. */
  default String rejectingFilter(ServiceSpec spec, Node node) {
    return "";
  }

  /**
   * Returns the first candidate that could take one more task of the service's current spec now, or
   * null if there is none.
   *
   * @param stopped the tasks that are assumed to have stopped
   */
  @Nullable NodeId firstWithRoom(
      Transaction tx, Service service, Iterable<Node> candidates, List<Task> stopped);

  /** Returns what the nodes could offer to the service's current spec if they had no tasks. */
  Capacity capacity(Transaction tx, Service service);

  /**
   * What the active nodes that are not down could offer to a spec.
   *
   * @param suitable the number of nodes that meet all requirements other than resources
   * @param largeEnough the number of suitable nodes that also have the resources for one task
   * @param tasksPerNode the limit that the spec sets for its tasks on one node, or 0 for none
   * @param hasHostPorts whether host ports cause that limit
   */
  record Capacity(int suitable, int largeEnough, int tasksPerNode, boolean hasHostPorts) {}

  /**
   * Connects the scheduler with the other reconcilers. The leader's {@code Control} implements it.
   */
  interface Registry {
    /**
     * Registers the scheduler, which must call this method from its {@code begin} method.
     *
     * @return a function that takes the changes that the scheduler has not received yet, so that
     *     the scheduler can answer for the current state between two calls of {@code reconcile}
     */
    Supplier<List<Change>> register(Placements scheduler);

    /** Returns the registered scheduler, or null if there is none. */
    @Nullable Placements registered();
  }
}

package io.swarm4j;

import io.swarm4j.agent.Volumes;
import io.swarm4j.model.Drain;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.TransferPlans;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Adds, updates, drains and removes the nodes of a swarm. Obtain an instance from {@link
 * Swarm#nodes()}.
 *
 * <pre>{@code
 * swarm.nodes().join(NodeOptions.worker("w3"));
 * swarm.nodes().drain("w1", Duration.ofMinutes(1));
 * boolean drained = swarm.nodes().awaitDrained("w1", Duration.ofMinutes(2));
 * }</pre>
 *
 * <p>Implementations are thread-safe. See {@code docs/java-api.md} in the manual.
 */
public interface Nodes {

  /**
   * Starts another node in this JVM, joins it to the swarm, and waits up to 30 seconds for it to
   * become ready. A node that takes longer stays in the swarm and keeps trying to become ready, so
   * this method returns it instead of failing.
   *
   * @param options the name, role and labels of the node
   * @return the new node, whose {@link Node#status()} shows whether it became ready in time
   * @throws io.swarm4j.model.ConflictException if a running node already has this name, if a
   *     manager is added to a simulated swarm, or if the swarm's nodes are separate processes,
   *     which join with a token instead
   */
  Node join(NodeOptions options);

  /**
   * Starts another node in this JVM and joins it to the swarm asynchronously. See {@link #join} for
   * the details and the possible failures.
   *
   * @param options the name, role and labels of the node
   * @return a stage that completes with the new node
   */
  CompletionStage<Node> joinAsync(NodeOptions options);

  /**
   * Stops a node of this JVM as a power failure would. The node's tasks are killed, its clients
   * receive no response, and it sends no more heartbeats. The node stays in the list of nodes,
   * where it is soon marked as down.
   *
   * @param node the id, host name or unique id prefix of the node
   * @throws io.swarm4j.model.NotFoundException if there is no such node, or if the node is not
   *     running in this JVM
   */
  void halt(String node);

  /**
   * Changes the name, labels, role or availability of a node.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param change a function that returns the new spec; it may be called more than once, so it must
   *     depend only on its argument and must not make a blocking call to the swarm
   * @return the updated node
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @throws io.swarm4j.model.ConflictException if the role of a node of an embedded swarm would
   *     change, or if demoting a manager would leave the swarm without a quorum
   */
  Node update(String node, UnaryOperator<NodeSpec> change);

  /**
   * Changes the spec of a node asynchronously. See {@link #update(String, UnaryOperator)} for the
   * details and the possible failures.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param change a function that returns the new spec; it may be called more than once, so it must
   *     depend only on its argument and must not make a blocking call to the swarm
   * @return a stage that completes with the updated node
   */
  CompletionStage<Node> updateAsync(String node, UnaryOperator<NodeSpec> change);

  /**
   * Replaces the spec of a node, provided that the node has not changed since the caller read it.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param version the value of {@code meta().version()} in the node that the caller has read
   * @param spec the new spec
   * @return the updated node
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @throws io.swarm4j.model.ConflictException if the node has changed since the caller read it, or
   *     if its role cannot be changed
   */
  Node update(String node, long version, NodeSpec spec);

  /**
   * Replaces the spec of a node asynchronously, provided that the node has not changed. See {@link
   * #update(String, long, NodeSpec)} for the details and the possible failures.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param version the value of {@code meta().version()} in the node that the caller has read
   * @param spec the new spec
   * @return a stage that completes with the updated node
   */
  CompletionStage<Node> updateAsync(String node, long version, NodeSpec spec);

  /**
   * Sets whether a node accepts new tasks, only keeps its current tasks, or is drained.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param availability the new availability
   * @return the updated node
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   */
  default Node availability(String node, Availability availability) {
    return update(node, spec -> spec.withAvailability(availability));
  }

  /**
   * Starts moving all tasks off a node, without waiting for them to leave. Each task first gets a
   * replacement on another node, as the {@link io.swarm4j.model.MovePolicy} of its service
   * specifies.
   *
   * <p>Use {@link #awaitDrained} to wait for the end of the drain. To cancel the drain, make the
   * node active again. Tasks that have already left do not return.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param within the time after which the remaining tasks are stopped, with or without a
   *     replacement; zero stops all tasks immediately. The value is stored in the node's label
   *     {@code swarm4j.drain.timeout}.
   * @return the updated node
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @throws io.swarm4j.model.InvalidSpecException if the time is negative or longer than 10,000
   *     days
   * @since 0.2.0
   */
  default Node drain(String node, Duration within) {
    return update(node, drained(within));
  }

  /**
   * Starts moving all tasks off a node asynchronously. See {@link #drain} for the details and the
   * possible failures.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param within the time after which the remaining tasks are stopped, with or without a
   *     replacement; zero stops all tasks immediately. The value is stored in the node's label
   *     {@code swarm4j.drain.timeout}.
   * @return a stage that completes with the updated node
   * @since 0.2.0
   */
  default CompletionStage<Node> drainAsync(String node, Duration within) {
    return updateAsync(node, drained(within));
  }

  /**
   * Drains a node as {@link #drain} does, and also {@linkplain SwarmVolumes#move moves} its volumes
   * to other nodes, one at a time. {@link #awaitDrained} then waits for the volumes too. The
   * request is stored in the node's label {@code swarm4j.drain.volumes=move}, which {@link #drain}
   * removes.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param within the time after which the remaining tasks are stopped. Volumes keep moving after
   *     it
   * @return the updated node
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @since 0.13.0
   */
  default Node drainWithVolumes(String node, Duration within) {
    return update(node, drained(within, true));
  }

  private static UnaryOperator<NodeSpec> drained(Duration within) {
    return drained(within, false);
  }

  private static UnaryOperator<NodeSpec> drained(Duration within, boolean withVolumes) {
    return spec -> {
      Map<String, String> labels = new LinkedHashMap<>(Drain.addedTo(spec.labels(), within));
      labels.compute(TransferPlans.DRAIN_LABEL, (_, _) -> withVolumes ? "move" : null);
      return spec.withLabels(labels).withAvailability(Availability.DRAIN);
    };
  }

  /**
   * Returns the progress of the drain of a node.
   *
   * @param node the id, host name or unique id prefix of the node
   * @return the progress, or empty if the node is not drained
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @since 0.2.0
   */
  default Optional<DrainProgress> drainProgress(String node) {
    throw new UnsupportedOperationException("drainProgress");
  }

  /**
   * Waits until all tasks have left a drained node. If the timeout expires, a warning in the log
   * says what each remaining task waits for, as {@link #drainProgress} does.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param timeout how long to wait
   * @return true if all tasks have left, or false if the timeout has expired, the drain was
   *     cancelled, or the node was never drained
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @since 0.2.0
   */
  @CheckReturnValue
  default boolean awaitDrained(String node, Duration timeout) {
    throw new UnsupportedOperationException("awaitDrained");
  }

  /**
   * Waits asynchronously until all tasks have left a drained node. See {@link #awaitDrained} for
   * the details and the possible failures.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param timeout how long to wait
   * @return a stage that completes with true if all tasks have left, or false if the timeout has
   *     expired, the drain was cancelled, or the node was never drained
   * @since 0.2.0
   */
  @CheckReturnValue
  default CompletionStage<Boolean> awaitDrainedAsync(String node, Duration timeout) {
    throw new UnsupportedOperationException("awaitDrainedAsync");
  }

  /**
   * Predicts which tasks would move if the availability or labels of a node changed. This method
   * changes nothing.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param change a function that returns the new spec of the node
   * @return the plan, which you can pass to {@link #apply}
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @throws io.swarm4j.model.InvalidSpecException if the swarm would reject the changed spec
   * @since 0.2.0
   */
  default MovePlan plan(String node, UnaryOperator<NodeSpec> change) {
    throw new UnsupportedOperationException("plan");
  }

  /**
   * Predicts which tasks {@link #drain} would move. This method changes nothing.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param within the time after which the remaining tasks would be stopped
   * @return the plan, which you can pass to {@link #apply}
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @since 0.2.0
   */
  default MovePlan planDrain(String node, Duration within) {
    return plan(node, drained(within));
  }

  /**
   * Changes a node as a plan describes, provided that the node has not changed since the plan was
   * created.
   *
   * @param plan a plan from {@link #plan} or {@link #planDrain}
   * @return the updated node
   * @throws io.swarm4j.model.ConflictException if the node has changed since the plan was created
   * @throws IllegalArgumentException if the plan is that of a rebalancing, which {@link
   *     Rebalance#apply} applies
   * @since 0.2.0
   */
  default Node apply(MovePlan plan) {
    return update(plan.requireNode().toString(), plan.version(), plan.requireSpec());
  }

  /**
   * Changes a node asynchronously as a plan describes. See {@link #apply} for the details and the
   * possible failures.
   *
   * @param plan a plan from {@link #plan} or {@link #planDrain}
   * @return a stage that completes with the updated node
   * @since 0.2.0
   */
  default CompletionStage<Node> applyAsync(MovePlan plan) {
    return updateAsync(plan.requireNode().toString(), plan.version(), plan.requireSpec());
  }

  /**
   * Removes a worker node from the swarm. If the node runs in this JVM, it is also stopped.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param force whether to remove the node even if it is ready. Tasks of the node that hold a
   *     lease are then replaced without waiting for the lease to expire
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @throws io.swarm4j.model.ConflictException if the node is a manager, or if it is ready and
   *     {@code force} is false
   */
  void remove(String node, boolean force);

  /**
   * Removes a worker node from the swarm asynchronously. See {@link #remove} for the details and
   * the possible failures.
   *
   * @param node the id, host name or unique id prefix of the node
   * @param force whether to remove the node even if it is ready. Tasks of the node that hold a
   *     lease are then replaced without waiting for the lease to expire
   * @return a stage that completes when the change is committed
   */
  CompletionStage<Void> removeAsync(String node, boolean force);

  /**
   * Returns a node by its id or host name.
   *
   * @param node the id, host name or unique id prefix of the node
   * @return the node
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   */
  Node get(String node);

  /**
   * Returns access to the named volumes that one node stores for its tasks. A volume that a task
   * uses cannot be removed. A node that runs a container engine lists no volumes here, because the
   * engine manages them. Use {@link Swarm#volumes} to list the volumes of all nodes.
   *
   * @param node the id, host name or unique id prefix of the node
   * @return the volumes of the node
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @throws io.swarm4j.model.UnavailableException if the node runs in another process
   * @since 0.2.0
   */
  default Volumes volumes(String node) {
    throw new UnsupportedOperationException("volumes");
  }

  /**
   * Explains the status of a node. The report gives the node's desired state, its actual state, why
   * they differ, and what the swarm is doing about the difference.
   *
   * @param node the id, host name or unique id prefix of the node
   * @return the status report
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   * @since 0.2.0
   */
  default NodeAccount explain(String node) {
    throw new UnsupportedOperationException("explain");
  }

  /**
   * Explains the status of a node from a snapshot that the caller supplies. This method never
   * blocks, so it also works while the swarm has no leader.
   *
   * @param node the node
   * @param state a snapshot of the swarm's state, such as {@link Swarm#knownView()}
   * @return the status report
   * @since 0.2.0
   */
  default NodeAccount explain(Node node, View state) {
    return explain(node.id().toString());
  }

  /** {@return all nodes, sorted by host name} */
  List<Node> list();

  /**
   * Returns the tasks that are assigned to a node, including ended tasks that the swarm still
   * keeps.
   *
   * @param node the id, host name or unique id prefix of the node
   * @return the tasks, newest first
   * @throws io.swarm4j.model.NotFoundException if there is no such node
   */
  List<Task> tasks(String node);
}

package io.swarm4j;

import io.swarm4j.agent.Volumes;
import io.swarm4j.model.Drain;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Task;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** The nodes of a swarm, named by id, host name or unique id prefix. Thread-safe. */
public interface Nodes {

  /** Starts another node in this JVM and joins it to the swarm. */
  Node join(NodeOptions options);

  /** Asynchronous version of {@link #join}. */
  CompletionStage<Node> joinAsync(NodeOptions options);

  /**
   * Stops a node of this JVM like a power failure: its tasks are killed, its clients get no answer,
   * and it sends no more heartbeats. It stays in the list, and is soon down.
   */
  void halt(String node);

  /**
   * Changes the spec of a node: its name, labels, role or availability.
   *
   * @param change as for {@link Services#update(String, UnaryOperator)}
   */
  Node update(String node, UnaryOperator<NodeSpec> change);

  /** Asynchronous version of {@link #update(String, UnaryOperator)}. */
  CompletionStage<Node> updateAsync(String node, UnaryOperator<NodeSpec> change);

  /**
   * Replaces the spec of a node, if the node still has the version that the caller has read.
   *
   * @param version {@code node.meta().version()} of what was read
   */
  Node update(String node, long version, NodeSpec spec);

  /** Asynchronous version of {@link #update(String, long, NodeSpec)}. */
  CompletionStage<Node> updateAsync(String node, long version, NodeSpec spec);

  /** Sets whether a node runs tasks. */
  default Node availability(String node, Availability availability) {
    return update(node, spec -> spec.withAvailability(availability));
  }

  /**
   * Has all tasks leave a node: each gets a successor on another node first, as the {@link
   * io.swarm4j.model.MovePolicy} of its service says. To take the drain back, make the node active
   * again; tasks that have left do not return.
   *
   * @param within when the tasks end that are still there, with or without a successor; it is kept
   *     in the node's label {@code swarm4j.drain.timeout}. Zero ends all tasks at once.
   */
  default Node drain(String node, Duration within) {
    return update(node, drained(within));
  }

  /** Asynchronous version of {@link #drain}. */
  default CompletionStage<Node> drainAsync(String node, Duration within) {
    return updateAsync(node, drained(within));
  }

  private static UnaryOperator<NodeSpec> drained(Duration within) {
    return spec ->
        spec.withLabels(Drain.addedTo(spec.labels(), within)).withAvailability(Availability.DRAIN);
  }

  /** How far the drain of a node is; empty if the node is not drained. */
  default Optional<DrainProgress> drainProgress(String node) {
    throw new UnsupportedOperationException("drainProgress");
  }

  /**
   * Waits until all tasks have left a drained node.
   *
   * @return whether they did; false also if the drain was taken back
   */
  @CheckReturnValue
  default boolean awaitDrained(String node, Duration timeout) {
    throw new UnsupportedOperationException("awaitDrained");
  }

  /** Asynchronous version of {@link #awaitDrained}. */
  @CheckReturnValue
  default CompletionStage<Boolean> awaitDrainedAsync(String node, Duration timeout) {
    throw new UnsupportedOperationException("awaitDrainedAsync");
  }

  /**
   * Shows which tasks a change of a node's availability or labels would move, and changes nothing.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the changed spec would be refused
   */
  default MovePlan plan(String node, UnaryOperator<NodeSpec> change) {
    throw new UnsupportedOperationException("plan");
  }

  /** Shows what {@link #drain} would do, and changes nothing. */
  default MovePlan planDrain(String node, Duration within) {
    return plan(node, drained(within));
  }

  /**
   * Changes a node as planned.
   *
   * @throws io.swarm4j.model.ConflictException if the node has changed since
   */
  default Node apply(MovePlan plan) {
    return update(plan.requireNode().toString(), plan.version(), plan.requireSpec());
  }

  /** Asynchronous version of {@link #apply}. */
  default CompletionStage<Node> applyAsync(MovePlan plan) {
    return updateAsync(plan.requireNode().toString(), plan.version(), plan.requireSpec());
  }

  /**
   * Removes a node from the swarm.
   *
   * @param force whether to remove it even if it is ready; a node of this JVM then stops. With
   *     force, the successors of its fenced tasks do not wait for their leases
   */
  void remove(String node, boolean force);

  /** Asynchronous version of {@link #remove}. */
  CompletionStage<Void> removeAsync(String node, boolean force);

  /** One node. */
  Node get(String node);

  /**
   * The named volumes that a node keeps for its tasks. One that a task has cannot be removed; nodes
   * with a container engine leave volumes to that. {@link Swarm#volumes} has those of all nodes.
   *
   * @throws io.swarm4j.model.UnavailableException if the node runs in another process
   */
  default Volumes volumes(String node) {
    throw new UnsupportedOperationException("volumes");
  }

  /** What a node should do, what it does, why the two differ, and what the swarm does about it. */
  default NodeAccount explain(String node) {
    throw new UnsupportedOperationException("explain");
  }

  /**
   * Explains a node by a state that the caller has, such as {@link Swarm#knownView()}; never waits.
   */
  default NodeAccount explain(Node node, View state) {
    return explain(node.id().toString());
  }

  /** All nodes, by host name. */
  List<Node> list();

  /** The tasks of a node, newest first. */
  List<Task> tasks(String node);
}

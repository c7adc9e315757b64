package io.swarm4j.scheduler;

import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.scheduler.internal.Texts;

/**
 * A custom condition that a node must meet to run a task. Custom filters run after the built-in
 * filters, and are registered with {@link PlacementOptions.Builder#filter}. See {@code
 * docs/extending.md} in the manual for an example.
 *
 * <p>Results must depend only on the arguments, because the scheduler caches them until something
 * changes on the node. A filter must be thread-safe and must not block, because it is called on the
 * leader's loop and concurrently by dry runs. If a filter throws an exception, the node is
 * rejected.
 */
public interface Filter {

  /**
   * Returns a short name for logs and explanations, which must be unique among the filters of a
   * scheduler.
   */
  String name();

  /**
   * Returns whether this filter applies to the tasks of {@code spec}. By default, it applies to all
   * services.
   */
  default boolean appliesTo(ServiceSpec spec) {
    return true;
  }

  /**
   * Checks the properties of a node that do not depend on its tasks, such as its labels. The result
   * is cached until the node changes. By default, all nodes are accepted.
   *
   * <p>A rejection keeps new tasks off the node, including those of global services. A running task
   * leaves only if it has no local data and another node takes it, unless {@link #evictsTasks}
   * returns true. An exception only keeps new tasks off the node.
   */
  default boolean accepts(ServiceSpec spec, Node node) {
    return true;
  }

  /**
   * Returns whether a rejection by {@link #accepts} acts like an unmet constraint. Running tasks
   * then leave the node as their move policy specifies, even if they get no replacement or leave
   * their local data behind. The result must never change.
   *
   * @return true to evict all tasks from a rejected node; the default is false
   * @since 0.8.0
   */
  default boolean evictsTasks() {
    return false;
  }

  /**
   * Checks whether a node can take another task, given the tasks that it already has. The check is
   * repeated after every assignment to the node. By default, it returns true.
   *
   * @param usage the node and its current load; valid only during this call
   */
  default boolean hasRoom(ServiceSpec spec, NodeUsage usage) {
    return true;
  }

  /**
   * Returns the message that users see when this filter has rejected the given number of nodes,
   * such as {@code licence missing on 3 nodes}. The default has the form {@code licence not
   * satisfied on 3 nodes}, starting with the filter's name.
   */
  default String explain(int nodes) {
    return name() + " not satisfied on " + Texts.nodes(nodes);
  }
}

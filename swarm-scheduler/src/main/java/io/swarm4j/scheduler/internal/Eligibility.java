package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.scheduler.Filter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides on which nodes the tasks of a spec belong, by the spec's constraints and the custom
 * filters. The load and the availability of a node play no part. This class is thread-safe.
 */
public final class Eligibility {
  /** The rule of a swarm without custom filters. */
  public static final Eligibility CONSTRAINTS = new Eligibility(List.of());

  private final List<Filter> filters;

  public Eligibility(List<Filter> filters) {
    this.filters = filters;
  }

  /** Checks whether the node satisfies the spec's constraints, and no filter rejects the node. */
  public boolean allows(ServiceSpec spec, Node node) {
    return spec.task().placement().allows(node) && rejectingFilter(spec, node) == null;
  }

  /**
   * Checks whether the node satisfies the spec's constraints, and no filter that evicts tasks
   * rejects the node.
   */
  public boolean tolerates(ServiceSpec spec, Node node) {
    return spec.task().placement().allows(node)
        && filters.stream().noneMatch(filter -> evicts(filter) && rejects(filter, spec, node));
  }

  private static boolean evicts(Filter filter) {
    try {
      return filter.evictsTasks();
    } catch (RuntimeException | LinkageError fault) {
      return false;
    }
  }

  /** Returns the first custom filter that rejects the node for the spec, or null if none does. */
  public @Nullable Filter rejectingFilter(ServiceSpec spec, Node node) {
    for (Filter filter : filters) {
      if (rejects(filter, spec, node)) {
        return filter;
      }
    }
    return null;
  }

  private static boolean rejects(Filter filter, ServiceSpec spec, Node node) {
    try {
      return filter.appliesTo(spec) && !filter.accepts(spec, asSchedulable(node));
    } catch (RuntimeException | LinkageError fault) {
      // A broken filter must not stop running tasks. The scheduler assigns no new task to the node,
      // and reports the exception in the status of that task.
      return false;
    }
  }

  /** Hides the node's state from filters, so that an election or a restart cannot evict tasks. */
  private static Node asSchedulable(Node node) {
    return node.isSchedulable()
        ? node
        : node.withSpec(node.spec().withAvailability(Availability.ACTIVE))
            .withStatus(node.status().to(NodeState.READY, "", node.status().since()));
  }
}

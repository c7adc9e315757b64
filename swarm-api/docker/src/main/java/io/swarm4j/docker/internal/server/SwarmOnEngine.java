package io.swarm4j.docker.internal.server;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.PortRoutes;
import io.swarm4j.store.View;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a runtime of {@code Swarm.Builder.docker()} knows about its swarm.
 *
 * @param lasting whether the swarm has a data directory, so that a later process can return to its
 *     containers
 * @param views supplies the swarm's state without blocking
 * @param routes the routes of the swarm's load balancer, or null if that balancer connects to the
 *     addresses that tasks report
 * @param slots the records that all nodes of the swarm share
 */
public record SwarmOnEngine(
    boolean lasting, Supplier<View> views, @Nullable PortRoutes routes, SlotRecords slots) {

  /** The swarm of a node that runs in a process of its own. */
  public static final SwarmOnEngine OF_NODE =
      new SwarmOnEngine(true, () -> View.EMPTY, null, new SlotRecords(null));

  @SuppressWarnings("ReferenceEquality") // The constant is the only swarm of its kind.
  boolean isEmbedded() {
    return this != OF_NODE;
  }

  /** Returns the id by which the nodes that share this swarm's default networks are known. */
  String id(TaskContext task) {
    return String.valueOf(routes == null ? task.task().nodeId() : views.get().cluster().id());
  }
}

package io.swarm4j;

import io.swarm4j.agent.Runtime;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Creates the runtime of a node, which is the component that runs the node's tasks as containers,
 * processes or Java code. Pass a factory to {@link Swarm.Builder#runtime(RuntimeFactory)} or {@link
 * Swarm.Builder#addRuntime}. See {@code docs/extending.md} in the manual.
 */
@FunctionalInterface
public interface RuntimeFactory {

  /**
   * Creates the runtime for one node. The swarm closes the runtime when the node or the swarm is
   * closed.
   *
   * @param node the name, role and labels of the node
   * @param time the swarm's source of time and threads
   * @param loop the event loop on which the node's agent runs
   * @return the new runtime
   */
  Runtime create(NodeOptions node, Time time, Loop loop);

  /**
   * Returns the data plane that the runtime supplies to carry the network traffic of its tasks.
   *
   * @return the data plane, or null (the default) to use the swarm's own data plane
   */
  default @Nullable NodeNetwork network() {
    return null;
  }
}

package io.swarm4j.docker.internal.server;

import io.swarm4j.agent.HealthCallback;
import io.swarm4j.docker.ContainerNetworking;
import io.swarm4j.docker.internal.client.BlockingRetries;
import io.swarm4j.docker.internal.client.RetryQueue;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The collaborators that the containers of a server need in addition to the {@link ContainerTools},
 * mostly to outlast outages of the engine and restarts of the node.
 *
 * @param callbacks the health callbacks by name
 */
public record ServerTools(
    ContainerTools common,
    OwnedContainers owned,
    BlockingRetries retrying,
    RetryQueue signals,
    RetryQueue inspections,
    ContainerRemovals removals,
    TaskFiles files,
    ContainerNetworks networks,
    StartFailures startFailures,
    Map<String, HealthCallback> callbacks) {

  public TaskCleanup cleanup() {
    return new TaskCleanup(files, networks);
  }

  ContainerNetworking networking() {
    return networks.networking();
  }

  /** Returns the kernel data plane's networking, or null if another implementation is used. */
  public @Nullable KernelNetworking kernel() {
    return networking() instanceof KernelNetworking kernel ? kernel : null;
  }
}

package io.swarm4j.docker.internal.server;

import io.swarm4j.agent.HealthCallback;
import io.swarm4j.docker.ContainerNetworking;
import io.swarm4j.docker.internal.client.BlockingRetries;
import io.swarm4j.docker.internal.client.RetryQueue;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.model.ServiceId;
import java.util.Map;
import java.util.function.Predicate;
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
    UnnamedVolumes unnamed,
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

  /**
   * Checks whether only this node could manage a container. With the kernel's data plane, no other
   * node of the swarm uses the same engine.
   */
  boolean isOfThisHost(ListedContainer found, Predicate<ServiceId> isOfSwarm) {
    return owned.isOwn(found.labels())
        || (kernel() != null
            && (StandaloneEndpoints.isOnOverlay(found.listed())
                || ContainerLabels.service(found.labels()).filter(isOfSwarm).isPresent()));
  }
}

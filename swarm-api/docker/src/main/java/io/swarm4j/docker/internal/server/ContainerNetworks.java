package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import io.swarm4j.docker.ContainerNetworking;
import io.swarm4j.docker.internal.kernel.KernelNetworking;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.Closeables;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a runtime that connect containers to each other and to this JVM.
 *
 * @param shared the networks on which the engine resolves names, or null if the runtime was given
 *     another networking
 * @param routes the routes of {@code docker()}, or null if containers are reached at their
 *     addresses
 */
public record ContainerNetworks(
    ContainerNetworking networking,
    @Nullable SharedNetworks shared,
    @Nullable RoutesToContainers routes) {

  /** Takes over the networks of a container from a previous run of the node. This method blocks. */
  void adopted(TaskId task, InspectContainerResponse found) {
    Set<String> names = found.getNetworkSettings().getNetworks().keySet();
    Integer pid = found.getState().getPid();
    networking.adopted(task, pid == null ? 0 : pid, names);
    if (shared != null) {
      shared.adopted(task, names);
    }
  }

  /** Releases the networks of a task whose container is gone. This method blocks. */
  void release(TaskId task) {
    Closeables.runAll(
        () -> Optional.ofNullable(routes).ifPresent(each -> each.release(task)),
        () -> networking.detach(task),
        () -> Optional.ofNullable(shared).ifPresent(each -> each.release(task)));
  }

  /** Removes the unused networks of previous runs of the node. This method blocks. */
  void removeAbandoned() {
    if (networking instanceof KernelNetworking kernel) {
      kernel.removeAbandoned();
    }
    if (shared != null) {
      shared.removeAbandoned();
    }
  }

  /** Releases what these parts hold in this JVM, and leaves the engine as it is. */
  public void close() {
    Optional.ofNullable(routes).ifPresent(RoutesToContainers::close);
    Closeables.quietly(shared);
  }
}

package io.swarm4j.agent.internal;

import io.swarm4j.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A container whose named volumes hold data. Other containers may ignore their mounts. */
public interface VolumeUser {
  /**
   * Checks whether the volume of a mount is or would be only on this node. The stage fails if that
   * is unknown.
   *
   * @param homes the nodes that have a copy. An existing volume is not local if this node shares
   *     its storage with all of them
   */
  default CompletionStage<Boolean> isLocal(String volume, List<NodeId> homes) {
    return CompletableFuture.completedFuture(true);
  }

  /**
   * Offers a check to a container that may create its volumes long after its preparation has begun.
   *
   * @param check may be called from any thread. Its stage completes when the task may have its
   *     volumes, and is cancelled if the task is stopped first
   * @return whether the container awaits the check each time before it creates its volumes
   */
  default boolean createVolumesAfter(Supplier<CompletionStage<Void>> check) {
    return false;
  }
}

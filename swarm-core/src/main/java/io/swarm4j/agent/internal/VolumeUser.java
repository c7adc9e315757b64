package io.swarm4j.agent.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

  /** Passes on how the task shares its volumes, before its start and after each change. */
  default void share(VolumeSharing sharing) {}

  /**
   * Checks whether something outside the leader's knowledge keeps the prepared task from starting,
   * such as another writer of its volume. The stage does not fail.
   */
  default CompletionStage<Optional<Obstacle>> obstacleToStart() {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /**
   * Why a task waits on its node.
   *
   * @param reason the reason for the task's status, or null if no kind of reason fits
   * @param message the cause and the remedy
   */
  record Obstacle(@Nullable Reason reason, String message) {}
}

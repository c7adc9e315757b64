package io.swarm4j.agent.internal;

import io.swarm4j.model.Reason;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A container whose named volumes hold data. Other containers may ignore their mounts. */
public interface VolumeUser {
  /** Where a node finds a volume or a bind folder. */
  enum Location {
    LOCAL,
    /** The files are those of a plugin, or are on a network file system. */
    SHARED,
    ABSENT,
    /** The container cannot check that, so the runtime's list of volumes decides. */
    UNKNOWN
  }

  /**
   * Looks for a volume or a bind folder without creating it. The stage fails if the engine does not
   * answer.
   *
   * @param source the name of a volume within the task's scope, or an absolute path
   */
  default CompletionStage<Location> locate(String source) {
    return CompletableFuture.completedFuture(Location.UNKNOWN);
  }

  /**
   * Describes the data of a task that is prepared and told to start, or that was adopted and has
   * got its assignment. This method creates no volume. If the stage fails, the agent asks again.
   */
  default CompletionStage<DataUse> dataUse() {
    return CompletableFuture.completedFuture(DataUse.NONE);
  }

  /**
   * Offers a check to a container that may create its volumes long after its preparation has begun.
   * Such a container awaits the check each time before it creates them.
   *
   * @param check may be called from any thread. Its stage completes when the task may have its
   *     volumes, and is cancelled if the task is stopped first
   */
  default void createVolumesAfter(Supplier<CompletionStage<Void>> check) {}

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

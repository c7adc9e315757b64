package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a container of Swarm4J's own runtimes can do beyond the methods of {@link Container}. The
 * defaults describe a container that can do none of it, such as that of a user's runtime.
 */
public interface ContainerAbilities {

  /** The abilities of a container that does not implement this interface. */
  ContainerAbilities NONE = new ContainerAbilities() {};

  static ContainerAbilities of(@Nullable Container container) {
    return container instanceof ContainerAbilities own ? own : NONE;
  }

  /**
   * Checks whether the container is stopped at the end of its {@link TaskLease} even if the agent
   * is dead or frozen. A single writer runs only in such a container.
   */
  default boolean hasLeaseGuard() {
    return false;
  }

  /**
   * Checks whether the task's code ended before any request to stop, and while it held its lease.
   * The exit can follow later, if the container first ends its threads and resources.
   *
   * @param exitedFirst whether the container's exit came before the request
   */
  default boolean hasEndedUnasked(boolean exitedFirst) {
    return exitedFirst;
  }

  /**
   * Returns a stage that completes when the separate engine that runs the container has been silent
   * for so long that closing should not wait for it.
   */
  default CompletionStage<?> whenOutOfReach() {
    return new CompletableFuture<>();
  }

  /**
   * Returns the name by which an operator finds the container on its engine, if it has an engine.
   */
  default Optional<String> nameOnEngine() {
    return Optional.empty();
  }

  /**
   * Checks whether the container can outlive the node's process, and other programs can change it.
   */
  default boolean isLasting() {
    return false;
  }

  /**
   * Returns a stage that completes with an explanation if the container still runs, but can no
   * longer serve its task. The agent then stops the task gracefully, and the leader replaces it
   * regardless of its restart policy. The stage also completes if the container is started again
   * after its exit.
   */
  default CompletionStage<String> defect() {
    return new CompletableFuture<>();
  }

  /** Checks whether the {@link #defect} is that the container was started again after its exit. */
  default boolean wasStartedAgain() {
    return false;
  }

  /**
   * Passes whether the container is paused to the listener, at once and after each change. The
   * listener is called on any thread.
   */
  default void onPause(Consumer<Boolean> listener) {}

  /**
   * Notifies the container after which exits its task is replaced. This is not called for the task
   * of a job.
   */
  default void restartsOn(RestartCondition condition) {}

  /**
   * Notifies the container that the leader has stored the end of its task. Only then may the
   * container stay when the node stops. Otherwise the node's next process would report the exit
   * that the stop has caused as the task's own result.
   */
  default void endRecorded() {}

  /** Returns the circumstances of the exit, which are valid once the exit stage has completed. */
  default EndFacts endFacts() {
    return EndFacts.NONE;
  }

  /** Passes an adopted container the context of its task, which health callbacks receive. */
  default void resume(TaskContext task) {}

  /**
   * Checks whether the container's runtime has been detached. This process can then neither stop
   * the container nor learn of its end.
   */
  default boolean isDetached() {
    return false;
  }

  /** Checks whether an adopted container belongs to a fenced task. */
  default boolean isFenced() {
    return false;
  }

  /**
   * Checks whether this machine's running kernel is known to have run an adopted container. Only
   * then does the container's exit prove that the task has ended, because a copy of the machine's
   * disk shows the same container as exited.
   */
  default boolean ranOnThisKernel() {
    return false;
  }

  /**
   * Checks whether the container's named volumes hold data. Other containers may ignore their
   * mounts.
   */
  default boolean keepsVolumeData() {
    return false;
  }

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

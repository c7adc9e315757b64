package io.swarm4j.model;

import io.swarm4j.model.Placement.Platform;
import java.time.Instant;
import java.util.List;

/**
 * The machine-readable reason why a task is not running or not serving. {@link TaskStatus#reason()}
 * holds the reason of a task.
 *
 * <p>Each cause is a separate immutable record, so that programs can react to it without parsing
 * error messages.
 */
public sealed interface Reason {

  /**
   * {@return whether the managers are deliberately delaying the start of the task} This is the case
   * while the task waits for a dependency, a restart delay, its storage or the previous task of its
   * slot. Such a reason stays in the task's status while its node prepares the task.
   */
  default boolean isHold() {
    return this instanceof Waiting
        || this instanceof RestartDelay
        || this instanceof CrashLoop
        || this instanceof AwaitingPredecessor
        || this instanceof AwaitingStorage;
  }

  /**
   * The task is making normal progress, and nothing is blocking it.
   *
   * @param state the state that the task has reached
   */
  record InProgress(TaskState state) implements Reason {
    private static final List<InProgress> ALL =
        java.util.Arrays.stream(TaskState.values()).map(InProgress::new).toList();

    /**
     * {@return the shared instance for the given state}
     *
     * @param state the state that the task has reached
     */
    public static InProgress of(TaskState state) {
      return ALL.get(state.ordinal());
    }
  }

  /**
   * A network resource that the task needs, such as an address, subnet or port, is not available.
   *
   * @param resource the resource that is not available
   * @param detail a human-readable description of the problem
   */
  record Allocation(String resource, String detail) implements Reason {}

  /**
   * The scheduler has found no node that can run the task.
   *
   * @param verdicts the number of nodes that each scheduling filter rejected, highest count first
   */
  record NoSuitableNode(List<FilterVerdict> verdicts) implements Reason {
    /**
     * Creates the reason with an immutable copy of the verdicts.
     *
     * @param verdicts the number of nodes that each scheduling filter rejected, highest count first
     */
    public NoSuitableNode {
      verdicts = List.copyOf(verdicts);
    }
  }

  /**
   * The number of nodes that one scheduling filter rejected for a task.
   *
   * @param filter the name of the filter
   * @param nodes the number of rejected nodes
   * @param text a human-readable description of the rejection
   */
  record FilterVerdict(String filter, int nodes, String text) {}

  /**
   * The task is waiting for a service that it depends on to reach the required state.
   *
   * @param service the name of the awaited service
   * @param condition the state that the awaited service must reach
   */
  record Waiting(String service, Dependency.DependencyCondition condition) implements Reason {}

  /**
   * The task is waiting for the delay of its restart policy to elapse.
   *
   * @param until the time at which the task may start
   */
  record RestartDelay(Instant until) implements Reason {}

  /**
   * The task is waiting for an increased restart delay, because the tasks of its slot keep failing.
   *
   * @param failures the number of consecutive failures in the slot
   * @param until the time at which the task may start
   */
  record CrashLoop(int failures, Instant until) implements Reason {}

  /**
   * The task is waiting for the previous task of its slot to stop.
   *
   * @param predecessor the id of the previous task
   */
  record AwaitingPredecessor(TaskId predecessor) implements Reason {}

  /**
   * The task is waiting for another task that may write to the same storage, because one of the two
   * is declared as the single writer of that storage.
   *
   * @param holder the id of the other task. That task may have been deleted with its service
   * @since 0.9.0
   */
  record AwaitingStorage(TaskId holder) implements Reason {}

  /**
   * The task waits on its node, because a local volume is missing there or may not hold the task's
   * current data. The task's error message names the remedies.
   *
   * @param volume the name of the volume
   * @since 0.10.0
   */
  record AwaitingVolume(String volume) implements Reason {}

  /**
   * The task's image is being pulled, or could not be obtained.
   *
   * @param image the image reference
   * @param detail a description of the progress or the error
   */
  record Image(String image, String detail) implements Reason {}

  /**
   * The runtime failed to prepare or start the task.
   *
   * @param detail the error that the runtime reported
   */
  record StartFailed(String detail) implements Reason {}

  /**
   * The task has started, but has not yet passed its first health check or opened a declared port.
   *
   * @param detail a description of the check or port that is awaited
   */
  record AwaitingHealth(String detail) implements Reason {}

  /**
   * The task's program exited without being stopped by the swarm.
   *
   * @param exitCode the exit code of the program
   */
  record Exited(int exitCode) implements Reason {}

  /**
   * The task was stopped because its health check failed.
   *
   * @param failures the number of consecutive failed probes
   * @param detail a description of the failure, such as the output of the probe
   */
  record Unhealthy(int failures, String detail) implements Reason {}

  /**
   * The swarm stopped the task, for example because of a scale-down, an update, a drain or the
   * removal of its service.
   *
   * @param cause a human-readable description of the cause
   */
  record Stopped(String cause) implements Reason {}

  /**
   * The task's node is down, has left the swarm or was removed.
   *
   * @param node the id of the node
   * @param detail a description of what happened to the node
   */
  record NodeLost(NodeId node, String detail) implements Reason {}

  /**
   * The task's node no longer satisfies the service's constraints or resource reservations.
   *
   * @param detail a description of the requirement that is no longer met
   */
  record ConstraintViolated(String detail) implements Reason {}

  /**
   * The task cannot be scheduled because it would exceed a quota.
   *
   * @param quota the name of the resource whose quota is exhausted, such as {@code cpu}
   * @param detail a human-readable description of the shortage
   */
  record Quota(String quota, String detail) implements Reason {}

  /**
   * The task's image was built for a platform that its node can neither run natively nor emulate.
   *
   * @param image the platform for which the image was built
   * @param node the platform of the node
   */
  record ForeignPlatform(Platform image, Platform node) implements Reason {

    /** {@return a message that names the platforms of the image and the node} */
    public String text() {
      return "the image is for " + name(image) + ", this node is " + name(node);
    }

    private static String name(Platform platform) {
      return platform.os() + "/" + platform.architecture();
    }
  }
}

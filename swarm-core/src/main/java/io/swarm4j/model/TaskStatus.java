package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.FormerTexts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The observed status of a task. The managers set it until the task is assigned to a node, and the
 * node reports it from then on. Instances are immutable.
 *
 * @param state the lifecycle state that the task has reached
 * @param at the time at which the task reached that state
 * @param message a short description in Docker's wording, such as {@code started}
 * @param err the error message, or an empty string if there is none
 * @param reason the reason why the task is not running or not serving, or null while it is serving
 * @param container the status of the task's container or process, or null before it is created
 * @param health the result of the task's health checks, or null if it has none or they have not
 *     started
 * @param marks the facts about the task on which the managers act. A status that was stored before
 *     version 0.10.0 has none, so prefer {@link #isStopping()}
 * @param endCause why the task's program has exited, if its node has found that it may not have
 *     ended by itself. It is null otherwise, and in a status that was stored before version 0.12.0
 */
@RecordBuilder
public record TaskStatus(
    TaskState state,
    Instant at,
    String message,
    String err,
    @Nullable Reason reason,
    @Nullable ContainerStatus container,
    @Nullable TaskHealth health,
    Set<Mark> marks,
    @Nullable EndCause endCause)
    implements TaskStatusBuilder.With {

  /**
   * The cause of a task's end. See {@code docs/health.md} in the manual.
   *
   * @since 0.12.0
   */
  public enum EndCause {
    /** The task has completed, failed or been rejected by itself. */
    ITSELF,
    /** The swarm has stopped the task. */
    SWARM,
    /** Another client of the container engine has stopped the task, as with {@code docker stop}. */
    OTHER_CLIENT,
    /** The task's machine or engine has shut down, or its node was lost. */
    SHUTDOWN,
    /**
     * The task has exited unseen, in a way that a stop or a restart of its engine could explain.
     */
    UNKNOWN
  }

  /**
   * A fact about a task that its state and the type of its reason do not express.
   *
   * @since 0.10.0
   */
  public enum Mark {
    /** The task has stopped working, but cannot finish yet. */
    STOPPING,
    /** The task was stopped to make room for a task with a higher priority. */
    PREEMPTED,
    /** The task has ended, and an operator has started its container again. */
    STARTED_AGAIN,
    /** An injected fault has killed the task, whose compose file has no restart policy. */
    KILLED_BY_FAULT,
    /**
     * An injected fault has killed the task, and its restart policy decides whether it is replaced.
     *
     * @since 0.11.0
     */
    KILLED_UNDER_POLICY
  }

  /**
   * Creates a status. In any state other than {@link TaskState#RUNNING}, a null reason is replaced
   * by {@link Reason.InProgress}.
   *
   * @param state the lifecycle state that the task has reached
   * @param at the time at which the task reached that state
   * @param message a short description in Docker's wording, such as {@code started}
   * @param err the error message, or an empty string if there is none
   * @param reason the reason why the task is not running or not serving, or null while it is
   *     serving
   * @param container the status of the task's container or process, or null before it is created
   * @param health the result of the task's health checks, or null if it has none or they have not
   *     started
   * @param marks the facts about the task on which the managers act
   * @param endCause why the task's program has exited if it may not have ended by itself, or null
   * @since 0.12.0
   */
  public TaskStatus {
    if (state != TaskState.RUNNING && reason == null) {
      reason = Reason.InProgress.of(state);
    }
    marks =
        marks == null || marks.isEmpty()
            ? Set.of()
            : Collections.unmodifiableSet(EnumSet.copyOf(marks));
  }

  /**
   * Creates a status without health check results.
   *
   * @param state the lifecycle state that the task has reached
   * @param at the time at which the task reached that state
   * @param message a short description in Docker's wording, such as {@code started}
   * @param err the error message, or an empty string if there is none
   * @param reason the reason why the task is not running or not serving, or null while it is
   *     serving
   * @param container the status of the task's container or process, or null before it is created
   */
  public TaskStatus(
      TaskState state,
      Instant at,
      String message,
      String err,
      @Nullable Reason reason,
      @Nullable ContainerStatus container) {
    this(state, at, message, err, reason, container, null, Set.of(), null);
  }

  /**
   * {@return a status that has no error, container or health}
   *
   * @param state the lifecycle state
   * @param at the time at which the task reached that state
   * @param message a short description in Docker's wording
   */
  public static TaskStatus of(TaskState state, Instant at, String message) {
    return new TaskStatus(state, at, message, "", null, null);
  }

  /**
   * {@return a copy of this status in a later state} This method is for transitions that the
   * managers make.
   *
   * <p>The copy normally has no reason and no error. Both are kept only if the reason says that the
   * task's start is {@linkplain Reason#isHold() being delayed on purpose}.
   *
   * @param newState the new lifecycle state
   * @param newAt the time of the transition
   * @param newMessage a short description in Docker's wording
   */
  public TaskStatus advance(TaskState newState, Instant newAt, String newMessage) {
    Reason kept = reason != null && reason.isHold() ? reason : null;
    return new TaskStatus(
        newState,
        newAt,
        newMessage,
        kept == null ? "" : err,
        kept,
        container,
        health,
        Set.of(),
        null);
  }

  /**
   * {@return a copy of this status with the given reason and error message}
   *
   * @param newReason the reason why the task is not running, or null if nothing blocks the task any
   *     more
   * @param newErr the error message, or an empty string for none
   */
  public TaskStatus because(@Nullable Reason newReason, String newErr) {
    Set<Mark> kept = marks;
    if (!marks.isEmpty() && !Objects.equals(reason, newReason)) {
      // The other marks describe the former reason.
      kept = marks.contains(Mark.STOPPING) ? Set.of(Mark.STOPPING) : Set.of();
    }
    return new TaskStatus(state, at, message, newErr, newReason, container, health, kept, endCause);
  }

  /**
   * {@return a copy of this status for a task that has stopped working, but cannot finish yet}
   *
   * @param since the time at which the task began to stop, which is ignored if it is already
   *     stopping
   * @param why a description of what keeps the task from finishing
   * @since 0.3.0
   */
  public TaskStatus stopping(Instant since, String why) {
    Instant begin = isStopping() ? at : since;
    return new TaskStatus(
        state,
        begin,
        FormerTexts.STOPPING,
        why,
        new Reason.Stopped(why),
        container,
        health,
        Set.of(Mark.STOPPING),
        null);
  }

  /**
   * {@return whether the task's program has exited or was killed, but a part of it is still alive}
   * An example is a thread that ignores interrupts. {@link #err()} names the remaining part.
   *
   * @since 0.3.0
   */
  public boolean isStopping() {
    return !state.isTerminal()
        && (marks.contains(Mark.STOPPING) || FormerTexts.isStopping(message));
  }

  /**
   * {@return whether the task may receive traffic} A task is ready if it is running, is not
   * stopping, has a reachable node, and passes its health checks.
   */
  public boolean isReady() {
    return state == TaskState.RUNNING
        && !isStopping()
        && !(reason instanceof Reason.NodeLost)
        && (health == null || health.ready());
  }

  /**
   * {@return whether the task is {@linkplain #isReady() ready} and listens on its declared ports}
   *
   * @since 0.3.0
   */
  public boolean isServing() {
    return isReady() && !(reason instanceof Reason.AwaitingHealth);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof TaskStatus that
            && state == that.state
            && Objects.equals(at, that.at)
            && Objects.equals(message, that.message)
            && Objects.equals(err, that.err)
            && Objects.equals(reason, that.reason)
            && Objects.equals(container, that.container)
            && Objects.equals(health, that.health)
            && marks.equals(that.marks)
            && endCause == that.endCause);
  }

  /**
   * The status of the container, process or Java code that executes a task.
   *
   * @param id the id that the runtime assigned
   * @param pid the process id, or 0 if there is none
   * @param exitCode the exit code, or null until the program has exited
   * @param exposedPorts the TCP ports on which the task listens, as far as the runtime knows
   * @param address the address at which the node reaches the task, or null if it uses the addresses
   *     of the task's network attachments
   * @param payloads the versions of the secrets and configs that the task currently has
   * @param result the value that the task's code passed to {@code JvmTask.result}, or null unless
   *     the task has completed with a result
   * @param localVolumes the targets of the mounts whose volumes exist only on the task's node, or
   *     null if the node has not checked that. Nodes check the volumes of single writers
   * @param imageVolumes the paths below the task's mounts at which the image declares a volume of
   *     its own. The list is empty if the node does not know of any
   */
  public record ContainerStatus(
      String id,
      long pid,
      @Nullable Integer exitCode,
      List<Integer> exposedPorts,
      @Nullable Ip address,
      List<PayloadVersion> payloads,
      @Nullable Payload result,
      @Nullable List<String> localVolumes,
      List<String> imageVolumes) {
    /**
     * Creates a container status. Null ports, payloads and image volumes are treated as empty.
     *
     * @param id the id that the runtime assigned
     * @param pid the process id, or 0 if there is none
     * @param exitCode the exit code, or null until the program has exited
     * @param exposedPorts the TCP ports on which the task listens, as far as the runtime knows
     * @param address the address at which the node reaches the task, or null if it uses the
     *     addresses of the task's network attachments
     * @param payloads the versions of the secrets and configs that the task currently has
     * @param result the value that the task's code passed to {@code JvmTask.result}, or null unless
     *     the task has completed with a result
     * @param localVolumes the targets of the mounts whose volumes exist only on the task's node, or
     *     null if the node has not checked that. Nodes check the volumes of single writers
     * @param imageVolumes the paths below the task's mounts at which the image declares a volume
     * @since 0.11.0
     */
    public ContainerStatus {
      exposedPorts = Copies.list(exposedPorts);
      payloads = Copies.list(payloads);
      localVolumes = localVolumes == null ? null : List.copyOf(localVolumes);
      imageVolumes = Copies.list(imageVolumes);
    }

    /**
     * {@return a copy of this status with the given volumes of the image}
     *
     * @param paths the paths below the task's mounts at which the image declares a volume
     * @since 0.11.0
     */
    public ContainerStatus withImageVolumes(List<String> paths) {
      return new ContainerStatus(
          id, pid, exitCode, exposedPorts, address, payloads, result, localVolumes, paths);
    }

    /**
     * {@return a copy of this status with the given local volumes}
     *
     * @param targets the targets of the mounts whose volumes exist only on the task's node, or null
     *     if they are unknown
     * @since 0.9.0
     */
    public ContainerStatus withLocalVolumes(@Nullable List<String> targets) {
      return new ContainerStatus(
          id, pid, exitCode, exposedPorts, address, payloads, result, targets, imageVolumes);
    }

    /**
     * {@return a copy of this status with the given result}
     *
     * @param answer the result of the task's code, or null for none
     * @since 0.3.0
     */
    public ContainerStatus withResult(@Nullable Payload answer) {
      return new ContainerStatus(
          id, pid, exitCode, exposedPorts, address, payloads, answer, localVolumes, imageVolumes);
    }

    /**
     * Creates the status of a container that has no secrets, configs or result.
     *
     * @param id the id that the runtime assigned
     * @param pid the process id, or 0 if there is none
     * @param exitCode the exit code, or null until the program has exited
     * @param exposedPorts the TCP ports on which the task listens, as far as the runtime knows
     * @param address the address at which the node reaches the task, or null if it uses the
     *     addresses of the task's network attachments
     */
    public ContainerStatus(
        String id,
        long pid,
        @Nullable Integer exitCode,
        List<Integer> exposedPorts,
        @Nullable Ip address) {
      this(id, pid, exitCode, exposedPorts, address, List.of(), null, null, List.of());
    }

    /**
     * {@return a copy of this status for a container that has exited}
     *
     * @param code the exit code
     */
    public ContainerStatus ended(int code) {
      return withExitCode(code);
    }

    /**
     * {@return a copy of this status with the given exit code}
     *
     * @param code the exit code, or null while the container is running
     * @since 0.2.0
     */
    public ContainerStatus withExitCode(@Nullable Integer code) {
      return new ContainerStatus(
          id, pid, code, exposedPorts, address, payloads, result, localVolumes, imageVolumes);
    }

    /**
     * {@return a copy of this status with the given address}
     *
     * @param newAddress the address at which the node reaches the task, or null for the addresses
     *     of the task's network attachments
     * @since 0.2.0
     */
    public ContainerStatus withAddress(@Nullable Ip newAddress) {
      return new ContainerStatus(
          id,
          pid,
          exitCode,
          exposedPorts,
          newAddress,
          payloads,
          result,
          localVolumes,
          imageVolumes);
    }

    /**
     * {@return a copy of this status whose exposed ports include the given port}
     *
     * @param port a TCP port on which the task listens
     * @since 0.2.0
     */
    public ContainerStatus withExposedPort(int port) {
      if (exposedPorts.contains(port)) {
        return this;
      }
      List<Integer> ports = new ArrayList<>(exposedPorts);
      ports.add(port);
      return new ContainerStatus(
          id, pid, exitCode, ports, address, payloads, result, localVolumes, imageVolumes);
    }

    /**
     * {@return a copy of this status with the given versions of secrets and configs}
     *
     * @param inPlace the versions that the task currently has
     */
    public ContainerStatus withPayloads(List<PayloadVersion> inPlace) {
      return new ContainerStatus(
          id, pid, exitCode, exposedPorts, address, inPlace, result, localVolumes, imageVolumes);
    }
  }
}

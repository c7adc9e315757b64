package io.swarm4j.event;

import io.swarm4j.model.SinceLevel;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.RecordText;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records an access to a task, such as running a command in it, or an attempt that was denied.
 * These actions do not change the swarm's state, so they do not appear as a {@link SwarmEvent}.
 */
public sealed interface AuditEvent {

  /** Returns the time at which the event occurred. */
  Instant at();

  /**
   * Returns the name of the user who accessed the task, or an empty string if the application that
   * embeds the swarm did.
   */
  String actor();

  /** Returns the id of the task that the user accessed or tried to access. */
  TaskId task();

  /**
   * Returns the name of the accessed task, such as {@code web.4}, or {@code acme/web.4} in the
   * scope {@code acme}.
   */
  String taskName();

  /**
   * A user started a command inside a running task, as {@code docker exec} does.
   *
   * @param session the number that links this event to the {@link InteractionEnded} event of the
   *     same command
   * @param command the command and its arguments, which may contain passwords or other sensitive
   *     values
   * @param tty whether the command has a terminal
   */
  record ExecStarted(
      Instant at,
      String actor,
      TaskId task,
      String taskName,
      long session,
      List<String> command,
      boolean tty)
      implements AuditEvent {
    public ExecStarted {
      command = List.copyOf(command);
    }

    /**
     * Returns a description of this event that omits the command, which may contain sensitive
     * values.
     */
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /**
   * A user attached to the standard streams of a task, as {@code docker attach} does.
   *
   * @param session the number that links this event to the {@link InteractionEnded} event of the
   *     same connection
   * @param stdin whether the user's input is forwarded to the task
   */
  record AttachStarted(
      Instant at, String actor, TaskId task, String taskName, long session, boolean stdin)
      implements AuditEvent {}

  /**
   * A user began to read or write the files of a task, or to archive, restore or move a volume. A
   * transfer that succeeds ends with the exit code 0.
   *
   * @param task the task, or for a volume the first task that the access policy was asked about
   * @param taskName the name of that task, with its scope
   * @param session the number that links this event to the {@link InteractionEnded} event of the
   *     same transfer
   * @param action the kind of access, such as {@code read files} or {@code move volume}
   * @param subject the path, or the volume with its scope and node, such as {@code acme/data@h1}. A
   *     move names its target, and the reading of a log names its services and has no event for its
   *     end
   * @since 0.13.0
   */
  @SinceLevel(value = 13, instead = "asCommand")
  record TransferStarted(
      Instant at,
      String actor,
      TaskId task,
      String taskName,
      long session,
      String action,
      String subject)
      implements AuditEvent {
    /** Returns this event in a form that the previous release can read. */
    ExecStarted asCommand() {
      return new ExecStarted(at, actor, task, taskName, session, List.of(action, subject), false);
    }
  }

  /**
   * An exec command, an attach connection or a transfer has finished.
   *
   * @param session the session number of the event that recorded the start
   * @param exitCode the exit code, or null if the command never ran or the connection was lost
   * @param failure the reason why there is no exit code, or an empty string if there is an exit
   *     code
   */
  record InteractionEnded(
      Instant at,
      String actor,
      TaskId task,
      String taskName,
      long session,
      @Nullable Integer exitCode,
      String failure)
      implements AuditEvent {}

  /**
   * The access policy denied a user access to a task.
   *
   * @param action the requested action, such as {@code exec}
   * @param why the reason that the policy gave
   */
  record AccessRefused(
      Instant at, String actor, TaskId task, String taskName, String action, String why)
      implements AuditEvent {}
}

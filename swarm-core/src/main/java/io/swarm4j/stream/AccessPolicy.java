package io.swarm4j.stream;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.RecordText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides who may run commands in a task, attach to it, or reach its files and volumes. The policy
 * is consulted for every attempt, on the caller's thread.
 */
@FunctionalInterface
public interface AccessPolicy {

  /**
   * The default policy, which allows every attempt. Access control is then left to the code that
   * calls the swarm.
   */
  AccessPolicy OPEN = _ -> Optional.empty();

  /** Returns the reason for denying the attempt, or an empty optional to allow it. */
  Optional<String> refusal(Access access);

  /**
   * An attempt to access a task.
   *
   * <p>An attempt to access a volume counts as one for each service that uses the volume, with that
   * service's latest task. A placeholder stands for a task or a service that does not exist.
   *
   * @param actor the name of the user, or an empty string for the application that embeds the swarm
   * @param action the requested kind of access
   * @param task the task to be accessed
   * @param taskName the name of the task, such as {@code web.4}
   * @param service the spec that the task runs
   * @param command the command to run, the path in the task, or the name of the volume. The list is
   *     empty for {@link Action#ATTACH}
   */
  record Access(
      String actor,
      Action action,
      Task task,
      String taskName,
      ServiceSpec service,
      List<String> command) {
    public Access {
      command = List.copyOf(command);
    }

    /** {@return a description that hides the values which could be passwords, as events do} */
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** The kinds of access to a task. */
  enum Action {
    EXEC,
    ATTACH,
    READ_FILES,
    WRITE_FILES,
    ARCHIVE_VOLUME,
    RESTORE_VOLUME,
    MOVE_VOLUME,
    /**
     * Reading a log on behalf of a user. The policy is asked about the latest task of each service.
     *
     * @since 0.13.0
     */
    READ_LOGS;

    /**
     * Returns the name of this action in lower case, such as {@code exec} or {@code read files}.
     */
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }
}

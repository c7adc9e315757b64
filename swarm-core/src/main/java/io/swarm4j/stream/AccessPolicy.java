package io.swarm4j.stream;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides who may run commands in a task or attach to it. The policy is consulted for every
 * attempt, on the caller's thread.
 */
@FunctionalInterface
public interface AccessPolicy {

  /**
   * The default policy, which allows every attempt. Access control is then left to the code that
   * calls the swarm.
   */
  AccessPolicy OPEN = access -> Optional.empty();

  /** Returns the reason for denying the attempt, or an empty optional to allow it. */
  Optional<String> refusal(Access access);

  /**
   * An attempt to run a command in a task or to attach to it.
   *
   * @param actor the name of the user, or an empty string for the application that embeds the swarm
   * @param action the requested kind of access
   * @param task the task to be accessed
   * @param taskName the name of the task, such as {@code web.4}
   * @param service the spec that the task runs
   * @param command the command to run, or an empty list unless the action is {@link Action#EXEC}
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
  }

  /**
   * The kinds of access to a task, which are running a command in it and attaching to its standard
   * streams.
   */
  enum Action {
    EXEC,
    ATTACH;

    /** Returns the name of this action in lower case, such as {@code exec}. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}

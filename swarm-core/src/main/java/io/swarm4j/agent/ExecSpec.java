package io.swarm4j.agent;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.internal.RecordText;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Describes a command to run in a running task, as with {@code docker exec}.
 *
 * <pre>{@code
 * ExecSpec spec = ExecSpec.builder().command(List.of("ls", "-l")).workingDir("/data").build();
 * }</pre>
 *
 * @param command the command and its arguments, which must not be empty
 * @param env environment variables in addition to the task's own
 * @param workingDir the working directory, or null to use the task's
 * @param user the user name or id, optionally as {@code user:group}, or null to use the task's user
 * @param stdin whether the command receives input. If false, its standard input is empty
 * @param tty whether the command runs in its own terminal, in which case all output arrives on
 *     standard output
 * @param size the size of the terminal, or null to let the runtime choose. A size requires {@code
 *     tty}
 * @param actor the caller on whose behalf the command runs, for the access policy and the audit
 *     trail. It is empty for the application that embeds the swarm
 * @param processes whether the node lists the task's processes as a {@link ProcessTable} instead of
 *     running the command. The arguments of {@code command} are then the options for {@code ps}. A
 *     node that does not support this flag runs {@code command} instead
 */
@RecordBuilder
public record ExecSpec(
    List<String> command,
    Map<String, String> env,
    @Nullable String workingDir,
    @Nullable String user,
    boolean stdin,
    boolean tty,
    @Nullable TerminalSize size,
    String actor,
    boolean processes)
    implements ExecSpecBuilder.With {

  public ExecSpec {
    command = command == null ? List.of() : List.copyOf(command);
    env = env == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(env));
    actor = actor == null ? "" : actor;
    Check.of("ExecSpec")
        .that(
            !command.isEmpty() && !command.getFirst().isBlank(),
            Fault.Code.MISSING,
            "command",
            command,
            "a command and its arguments")
        .that(
            size == null || tty,
            Fault.Code.CONTRADICTION,
            "size",
            size,
            "a size only for a command with a terminal; set tty, or remove the size")
        .orThrow();
  }

  /**
   * Returns the spec of a command that receives input and has no terminal.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the command is empty
   */
  public static ExecSpec of(List<String> command) {
    return ExecSpecBuilder.builder().command(command).stdin(true).build();
  }

  /**
   * Returns the spec of a command with the given words, which receives input and has no terminal.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the command is empty
   */
  public static ExecSpec of(String... command) {
    return of(List.of(command));
  }

  /** Returns an empty builder. By default, the command has no input and no terminal. */
  public static ExecSpecBuilder builder() {
    return ExecSpecBuilder.builder();
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}

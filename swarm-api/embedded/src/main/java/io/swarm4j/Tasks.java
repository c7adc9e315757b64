package io.swarm4j;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageReport;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Inspects and signals individual tasks, and runs commands in them. Obtain an instance from {@link
 * Swarm#tasks()}.
 *
 * <pre>{@code
 * System.out.println(swarm.tasks().explain("web.1"));
 * ExecResult result = swarm.tasks().exec("web.1", List.of("echo", "hello"), Duration.ofSeconds(10));
 * }</pre>
 *
 * <p>Methods identify a task by its id, its name or a unique prefix of its id. The name of a task
 * is that of its slot, such as {@code web.1}. For a global service or job, the slot is the host
 * name or id of the node, as in {@code agent.w1}. A name means the task that is currently running
 * in the slot, or otherwise the slot's newest task. A name that ends with a task id, as it appears
 * in logs, means exactly that task.
 *
 * <p>Implementations are thread-safe. See {@code docs/observing.md} in the manual.
 */
public interface Tasks {

  /**
   * Returns a task by its id or name.
   *
   * @param task the id, name or unique id prefix of the task
   * @return an immutable snapshot of the task
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   */
  Task get(String task);

  /**
   * Returns all tasks, including ended tasks that the swarm still keeps. In a large swarm this list
   * is very long, so consider {@link Services#tasks} instead.
   *
   * @return the tasks
   */
  List<Task> list();

  /**
   * Explains the status of a task. The explanation gives the task's desired state, its actual
   * state, why they differ, and what the swarm is doing about the difference. It also states for
   * each node whether the node can run the task, and why.
   *
   * @param task the id, name or unique id prefix of the task
   * @return the explanation
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   */
  Explanation explain(String task);

  /**
   * Explains the status of a task from a snapshot that the caller supplies. This method never
   * blocks, so it also works while the swarm has no leader.
   *
   * @param task the task
   * @param state a snapshot of the swarm's state, such as {@link Swarm#knownView()}
   * @return the explanation
   * @since 0.2.0
   */
  default Explanation explain(Task task, View state) {
    return explain(task.id().toString());
  }

  /**
   * Kills a task as if it had crashed. The service's restart policy decides whether the task is
   * replaced.
   *
   * @param task the id, name or unique id prefix of the task
   * @return a stage that completes when the task has ended
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   * @throws io.swarm4j.model.ConflictException if the task has not been assigned to a node
   */
  default CompletionStage<Void> kill(String task) {
    return stop(task, Duration.ZERO);
  }

  /**
   * Sends a task its stop signal, and kills the task if it is still running after a grace period.
   * The service's restart policy decides whether the task is replaced.
   *
   * @param task the id, name or unique id prefix of the task
   * @param grace how long the task may take to exit before it is killed
   * @return a stage that completes when the task has ended
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   * @throws io.swarm4j.model.ConflictException if the task has not been assigned to a node
   */
  CompletionStage<Void> stop(String task, Duration grace);

  /**
   * Sends a signal to a task. A task that runs as Java code receives the signals for which it has
   * {@linkplain io.swarm4j.agent.jvm.JvmTask#onSignal registered a hook}. Without a hook, INT, QUIT
   * and TERM ask such a task to stop.
   *
   * @param task the id, name or unique id prefix of the task
   * @param name the name of the signal, such as {@code HUP}
   * @return a stage that completes when the signal has been sent
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   * @throws io.swarm4j.model.ConflictException if the task has not been assigned to a node
   */
  CompletionStage<Void> signal(String task, String name);

  /**
   * Reads the output of a task. {@link Services#logs(String, LogQuery)} describes the details.
   *
   * @param task the id, name or unique id prefix of the task
   * @param query selects the lines
   * @return an iterator over the lines, which the caller must close
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   */
  Logs logs(String task, LogQuery query);

  /**
   * Passes the output of a task to a receiver, in the background.
   *
   * @param task the id, name or unique id prefix of the task
   * @param query selects the lines
   * @param receiver receives the lines on a thread of the swarm, one call at a time
   * @return a handle that stops the reading when it is closed
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   */
  AutoCloseable logs(String task, LogQuery query, LogReceiver receiver);

  /**
   * Starts a command in a task on any node, and connects the command to the given streams.
   *
   * <p>Threads of the swarm read and write the streams. They do not close the streams, and they do
   * not interrupt a read of the input that is still blocked when the command ends.
   *
   * <p>The {@link Interaction#exit() exit()} stage of the result completes when the command has
   * ended and its output has been written. The stage fails with {@link
   * io.swarm4j.model.UnavailableException} if the node is unreachable, and with {@link
   * io.swarm4j.model.ConflictException} if the task is not running or its runtime rejects the
   * command.
   *
   * <p>The stage also fails with {@link io.swarm4j.model.UnavailableException} if a command without
   * a terminal ends before all its input was sent. {@link ExecStreams#allowingUnreadInput} permits
   * that.
   *
   * @param task the id, name or unique id prefix of the task
   * @param spec the command with its environment, user and terminal settings
   * @param streams the standard input, output and error of the command
   * @return a handle to the running command, which kills the command and its children when it is
   *     closed. If the input or the output throws an exception, the command is killed too, and the
   *     exit stage fails
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   * @throws io.swarm4j.model.PermissionDeniedException if the access policy or an admission hook
   *     does not allow the command
   */
  Interaction exec(String task, ExecSpec spec, ExecStreams streams);

  /**
   * Starts a command in a task without a terminal. See {@link #exec(String, ExecSpec, ExecStreams)}
   * for the details and the possible failures.
   *
   * @param task the id, name or unique id prefix of the task
   * @param command the executable and its arguments
   * @param streams the standard input, output and error of the command
   * @return a stage that completes with the exit code of the command
   */
  default CompletionStage<Integer> exec(String task, List<String> command, ExecStreams streams) {
    return exec(task, ExecSpec.of(command), streams).exit();
  }

  /**
   * Runs a command in a task, waits for it to end, and returns its output. The command gets no
   * input. It is killed if its output exceeds a sixteenth of the heap, or 512 MiB, or if the output
   * of all concurrent calls exceeds an eighth of the heap.
   *
   * @param task the id, name or unique id prefix of the task
   * @param command the executable and its arguments
   * @param timeout how long to wait before the command and its children are killed
   * @return the exit code and the output; a nonzero exit code does not cause an exception
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   * @throws io.swarm4j.model.ConflictException if the task is not running or its runtime rejects
   *     the command
   * @throws io.swarm4j.model.UnavailableException if the node is unreachable, the output is too
   *     large, or the timeout expires. The message says if the command may still be running
   * @throws io.swarm4j.model.PermissionDeniedException if the access policy or an admission hook
   *     does not allow the command
   */
  ExecResult exec(String task, List<String> command, Duration timeout);

  /**
   * Runs a command in a task with the given streams, and waits for it to end. Use this method for
   * input, and for output of any size. It fails in the same ways as {@link #exec(String, List,
   * Duration)}.
   *
   * @param task the id, name or unique id prefix of the task
   * @param command the executable and its arguments
   * @param streams the input and output of the command, which this method does not close
   * @param timeout how long to wait before the command and its children are killed
   * @return the exit code
   * @since 0.13.0
   */
  default int exec(String task, List<String> command, ExecStreams streams, Duration timeout) {
    throw new UnsupportedOperationException("exec");
  }

  /**
   * Attaches streams to a running task. The streams receive the task's output from now on. They
   * also supply the task's input if the service's spec keeps standard input open.
   *
   * @param task the id, name or unique id prefix of the task
   * @param actor the user on whose behalf the request is made, as in {@link ExecSpec#actor}
   * @param stdin whether to forward input to the task
   * @param streams the source of the input and the destinations of the output
   * @return a handle that detaches the streams when it is closed; the task keeps running
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   * @throws io.swarm4j.model.PermissionDeniedException if the access policy does not allow
   *     attaching
   */
  Interaction attach(String task, String actor, boolean stdin, ExecStreams streams);

  /**
   * Returns the resource usage of a running task, or the final usage of a task that has ended.
   * {@link Services#usage} describes the details.
   *
   * @param task the id, name or unique id prefix of the task
   * @return the usage report
   * @throws io.swarm4j.model.NotFoundException if there is no such task
   * @throws io.swarm4j.model.UnavailableException if the swarm has no leader
   * @since 0.3.0
   */
  default UsageReport usage(String task) {
    throw new UnsupportedOperationException("usage");
  }

  /**
   * Collects the resource usage of a task asynchronously. See {@link #usage} for the details and
   * the possible failures.
   *
   * @param task the id, name or unique id prefix of the task
   * @return a stage that completes with the usage report
   * @since 0.3.0
   */
  default CompletionStage<UsageReport> usageAsync(String task) {
    throw new UnsupportedOperationException("usageAsync");
  }

  /**
   * Reads a file or a folder of a task on any node as a tar archive, as {@code docker cp} does. The
   * image needs no shell and no {@code tar}. See {@code docs/files.md} in the manual.
   *
   * @param task the id, name or unique id prefix of the task
   * @param path the absolute path in the task. The first entry is named after its last segment, and
   *     a path that ends with {@code /.} yields only the contents of a folder
   * @return the archive, which the caller must close. Reading it throws an {@link
   *     java.io.IOException} if the transfer breaks, or if the caller reads nothing for a minute
   * @throws io.swarm4j.model.NotFoundException if there is no such task or path
   * @throws io.swarm4j.model.ConflictException if the task has no files of its own, as Java code
   *     has
   * @throws io.swarm4j.model.UnavailableException if the node is unreachable
   * @throws io.swarm4j.model.PermissionDeniedException if the access policy does not allow the call
   * @since 0.13.0
   */
  default InputStream archive(String task, String path) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Unpacks a tar archive into a folder of a task on any node, and replaces files of the same
   * names. The files get the owners, modes and times that the archive names. After a failure, the
   * files that came before the failure remain. See {@link #archive} for the other possible
   * failures.
   *
   * @param task the id, name or unique id prefix of the task
   * @param folder the absolute path of an existing folder in the task
   * @param tar the archive, which may be compressed with gzip. This method does not close it
   * @throws io.swarm4j.model.ConflictException if the archive is damaged, an entry would leave the
   *     folder, or the files cannot be written
   * @throws java.io.UncheckedIOException if the archive cannot be read
   * @since 0.13.0
   */
  default void extract(String task, String folder, InputStream tar) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Copies one regular file from a task to this machine. An existing file is replaced only by a
   * complete copy. See {@link #archive} for the possible failures.
   *
   * @param task the id, name or unique id prefix of the task
   * @param path the absolute path of the file in the task, or of a link to it
   * @param file the file to write
   * @throws java.io.UncheckedIOException if the transfer breaks or the file cannot be written
   * @since 0.13.0
   */
  default void copyFrom(String task, String path, Path file) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }

  /**
   * Copies one file of this machine into a task, and creates missing folders. In a container, the
   * copy belongs to root and has the mode of the original. See {@link #extract} for the possible
   * failures.
   *
   * @param task the id, name or unique id prefix of the task
   * @param file the file to read
   * @param path the absolute path of the copy in the task
   * @since 0.13.0
   */
  default void copyTo(String task, Path file, String path) {
    throw new UnsupportedOperationException("not implemented by " + getClass().getName());
  }
}

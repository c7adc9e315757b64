package io.swarm4j.process.internal;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.model.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Hooks into the lifecycle of one task of a process runtime. The default methods change nothing.
 * Implementations must be thread-safe, and their methods may block.
 */
public interface TaskExtension extends AutoCloseable {

  /** An extension that leaves the task unchanged. */
  TaskExtension NONE = new TaskExtension() {};

  /**
   * Returns whether the program itself translates the swarm's host names and ports to those of this
   * machine. If it does, the runtime does not rewrite host names and ports in the program's
   * arguments and environment variables.
   */
  default boolean hasOwnNetwork() {
    return false;
  }

  /**
   * Returns the task's command line, before placeholders and paths in it are replaced.
   *
   * @param usual the command line that results from the image and the service
   */
  default List<String> words(List<String> usual) {
    return usual;
  }

  /**
   * Returns the ports on which the task's command listens.
   *
   * @param ofImage the ports that the image declares
   */
  default List<Integer> ports(List<Integer> ofImage) {
    return ofImage;
  }

  /**
   * Takes ownership of the files that the task will work with. This method is called right before
   * the task's command line is built. The files cannot be taken earlier, because the task that this
   * task replaces may still be running.
   */
  default void starting() throws IOException {}

  /**
   * Returns a path to {@code file} that can be used in a shell command without quoting, for example
   * through a symbolic link.
   */
  default Path plainPath(Path file) throws IOException {
    return file;
  }

  /**
   * Returns whether the task is only a server, which never connects to the hosts that its arguments
   * and variables mention. The default is false.
   */
  default boolean isServerOnly() {
    return false;
  }

  /**
   * Modifies the environment variables that every process of the task receives. This method is
   * called while the values in {@code env} still contain unexpanded placeholders.
   */
  default void prepare(Map<String, String> env) {}

  /** Returns the folders that stand for the task's mounts, by their paths in the task. */
  default Map<String, Path> folders() {
    return Map.of();
  }

  /** Maps the absolute path of the task's working directory to a path on this machine. */
  default Path workingDir(String path) {
    return Path.of(path);
  }

  /**
   * Expands the placeholders and container paths in an argument or in the value of a variable.
   *
   * @param env all environment variables of the task
   */
  default String expand(String text, Map<String, String> env) {
    return text;
  }

  /**
   * Returns the final command line of the task's main process.
   *
   * @param words the command line after placeholders and paths have been replaced
   */
  default List<String> command(List<String> words) {
    return words;
  }

  /**
   * Called when the task's main process has started.
   *
   * @param limit a number that identifies the task's processes on Linux. The runtime sets it as
   *     their resident set size limit, which child processes inherit and Linux does not enforce
   */
  default void started(Process leader, String limit) {}

  /**
   * Returns the stream to which the task's output is written. The stream must forward the output to
   * {@code log}.
   */
  default OutputStream output(OutputStream log) {
    return log;
  }

  /**
   * Returns whether the task listens on one of its declared ports.
   *
   * @param place the address on this machine that corresponds to the port
   * @param accepted checks whether any socket, not necessarily the task's, accepts connections at
   *     that address
   */
  default boolean listensOn(int port, InetSocketAddress place, BooleanSupplier accepted) {
    return accepted.getAsBoolean();
  }

  /**
   * Redacts secret values from the task's output. This method handles the secrets that are part of
   * the image's definition. They do not appear in the service's spec, so only this extension knows
   * them.
   */
  default String redact(String output) {
    return output;
  }

  /**
   * Registers a listener for the TCP ports that the task opens. See {@link
   * io.swarm4j.agent.Container#onPort}.
   */
  default void onPort(Consumer<Integer> listener) {}

  /**
   * Registers a listener for reports on the task's start-up progress. See {@link
   * io.swarm4j.agent.Container#onProgress}.
   */
  default void onProgress(Consumer<Reason> listener) {}

  /**
   * Returns the exit status to report for the task, which may add an explanation to {@code exit}.
   * This is called after all of the task's output has been read.
   *
   * @param abandoned whether the main process left other processes running, which have been killed
   */
  default Exit explain(Exit exit, boolean abandoned) {
    return exit;
  }

  /**
   * Releases the extension's resources after the task has exited, or if it will never start.
   * Idempotent.
   */
  @Override
  default void close() {}
}

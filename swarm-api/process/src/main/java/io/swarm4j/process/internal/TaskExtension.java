package io.swarm4j.process.internal;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.model.Reason;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Takes part in the life of one task of a process runtime. Thread-safe; its methods may block. */
public interface TaskExtension extends AutoCloseable {

  /** Changes nothing. */
  TaskExtension NONE = new TaskExtension() {};

  /** Whether the program finds names and ports by itself, so that its texts keep them. */
  default boolean hasOwnNetwork() {
    return false;
  }

  /** The task's command, given the one that follows from its image and service. */
  default List<String> words(List<String> usual) {
    return usual;
  }

  /** The ports that the task's command listens on, given those of its image. */
  default List<Integer> ports(List<Integer> ofImage) {
    return ofImage;
  }

  /** Completes the variables of all the task's processes, before they are expanded. */
  default void prepare(Map<String, String> env) {}

  /** Where the task's working directory is on this machine, given its absolute path. */
  default Path workingDir(String path) {
    return Path.of(path);
  }

  /** An argument or the value of a variable as the task gets it, given all its variables. */
  default String expand(String text, Map<String, String> env) {
    return text;
  }

  /** The words that start the task, given its expanded command. */
  default List<String> command(List<String> words) {
    return words;
  }

  /**
   * The task's first process has started.
   *
   * @param limit the limit of the resident set that marks all its processes on Linux
   */
  default void started(Process leader, String limit) {}

  /** What the task's output is written to, so that it reaches its log. */
  default OutputStream output(OutputStream log) {
    return log;
  }

  /**
   * Whether the task listens on a declared port.
   *
   * @param place where it would on this machine
   * @param accepted whether any socket accepts connections there
   */
  default boolean listensOn(int port, InetSocketAddress place, BooleanSupplier accepted) {
    return accepted.getAsBoolean();
  }

  /** What the task has printed, without the hidden values that only its image has. */
  default String redact(String output) {
    return output;
  }

  /** See {@link io.swarm4j.agent.Container#onPort}. */
  default void onPort(Consumer<Integer> listener) {}

  /** See {@link io.swarm4j.agent.Container#onProgress}. */
  default void onProgress(Consumer<Reason> listener) {}

  /**
   * How the task has ended, once its output is complete.
   *
   * @param abandoned whether its first process has left others behind, which were killed
   */
  default Exit explain(Exit exit, boolean abandoned) {
    return exit;
  }

  /** The task has ended, or never starts. Idempotent. */
  @Override
  default void close() {}
}

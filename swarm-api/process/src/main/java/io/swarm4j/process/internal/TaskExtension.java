package io.swarm4j.process.internal;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.model.Reason;
import java.io.OutputStream;
import java.net.InetSocketAddress;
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

  /** An argument or the value of a variable as the task gets it, given all its variables. */
  default String expand(String text, Map<String, String> env) {
    return text;
  }

  /** The command that starts the task; may add to its environment. */
  default List<String> command(List<String> words, Map<String, String> env) {
    return words;
  }

  /** The task's first process has started. */
  default void started(Process leader) {}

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

  /** See {@link io.swarm4j.agent.Container#onPort}. */
  default void onPort(Consumer<Integer> listener) {}

  /** See {@link io.swarm4j.agent.Container#onProgress}. */
  default void onProgress(Consumer<Reason> listener) {}

  /** How the task has ended, once its output is complete. */
  default Exit explain(Exit exit) {
    return exit;
  }

  /** The task has ended, or never starts. Idempotent. */
  @Override
  default void close() {}
}

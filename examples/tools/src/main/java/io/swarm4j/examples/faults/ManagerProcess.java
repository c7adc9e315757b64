package io.swarm4j.examples.faults;

import io.swarm4j.examples.harness.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The process of a manager in a fault test. Its commands have no timeout, because it may be paused.
 */
final class ManagerProcess extends ChildJvm {
  private static final List<String> FLAGS =
      List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  private String listen;

  /**
   * Starts a {@link ManagerProgram} and waits until it accepts commands.
   *
   * @param prefix a command that wraps the Java command, such as {@code nsenter}, or an empty list
   */
  ManagerProcess(Path directory, String name, String listen, List<String> prefix)
      throws IOException {
    this(ManagerProgram.class, directory, name, listen, prefix, line -> {});
    restart();
  }

  /** Prepares a process with the given main class, which {@link #restart} starts. */
  ManagerProcess(
      Class<?> main,
      Path directory,
      String name,
      String listen,
      List<String> prefix,
      Consumer<String> output) {
    super(prefix, FLAGS, main, directory, name, output);
    this.listen = listen;
  }

  /** Sets the address on which the process listens from its next start on. */
  void listenAt(String address) {
    listen = address;
  }

  /**
   * Kills the process if it is running, starts it with the additional arguments, and waits until it
   * accepts commands.
   */
  void restart(String... more) throws IOException {
    start(Stream.concat(Stream.of(listen), Stream.of(more)).toList());
    if (!ask("ping").startsWith("OK")) {
      throw new IOException("a manager did not start: see " + errors());
    }
  }

  /** Sends a command and returns the raw answer, which begins with {@code OK} or {@code ERR}. */
  String ask(String line) {
    return send(line).join();
  }

  /**
   * Sends a command and returns the text after {@code OK}.
   *
   * @throws IllegalStateException if the process answers with an error
   */
  String require(String line) {
    return text(line, ask(line));
  }

  /** Sends the named signal, such as {@code STOP}, to the process. */
  void signal(String name) throws IOException, InterruptedException {
    Commands.run("kill", "-" + name, String.valueOf(handle().pid()));
  }
}

package io.swarm4j.node;

import io.swarm4j.testing.TestJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Controls a process that runs {@link NodeProgram}. */
final class NodeProcess implements AutoCloseable {
  final String name;
  private final List<String> prefix;
  private final List<String> arguments;
  private final Path directory;
  private String classPath;
  private Process process;
  private BufferedReader out;
  private PrintWriter in;

  /**
   * Starts a node. Call {@link #awaitReady} to wait for it.
   *
   * @param prefix the command that wraps the JVM, or an empty list
   * @param seconds the argument of each task's command, which identifies the processes of this test
   */
  NodeProcess(Path root, String name, String listen, String seconds, List<String> prefix) {
    this(root, name, listen, seconds, prefix, System.getProperty("java.class.path"));
  }

  /** Starts a node with the Swarm4J version on the given class path. */
  NodeProcess(
      Path root,
      String name,
      String listen,
      String seconds,
      List<String> prefix,
      String classPath) {
    this.name = name;
    this.directory = root.resolve(name);
    this.prefix = prefix;
    this.arguments = List.of(directory.toString(), name, listen, seconds);
    start(classPath);
  }

  /** Restarts the killed node with the Swarm4J version on the given class path. */
  void start(String otherClassPath) {
    classPath = otherClassPath;
    start();
  }

  private List<String> command() {
    return TestJvm.of(NodeProgram.class)
        .under(prefix)
        .options("-Xmx192m")
        .classPath(classPath)
        .arguments(arguments)
        .command();
  }

  /** Starts or restarts the process. Call {@link #awaitReady} to wait for it. */
  void start() {
    try {
      process =
          new ProcessBuilder(command())
              .redirectError(ProcessBuilder.Redirect.appendTo(errors().toFile()))
              .start();
      out = process.inputReader(StandardCharsets.UTF_8);
      in = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
    } catch (IOException failed) {
      throw new AssertionError(name + " cannot be started", failed);
    }
  }

  /** Waits until the node accepts commands. */
  void awaitReady() {
    try {
      if (!"READY".equals(nextAnswer())) {
        throw new AssertionError(name + " did not start: see " + errors());
      }
    } catch (IOException failed) {
      throw new AssertionError(name + " ended while it was started: see " + errors(), failed);
    }
  }

  private Path errors() {
    return directory.resolveSibling(name + ".err");
  }

  /** Sends a command and returns its result. Fails if the node reports an error. */
  String ask(String line) {
    String answer = tryAsk(line);
    if (!answer.startsWith("OK")) {
      throw new AssertionError(name + " to " + line.split(" ")[0] + ": " + answer);
    }
    return answer.substring(2).strip();
  }

  /** Sends a command and returns the raw response, which may be an error. */
  String tryAsk(String line) {
    in.println(line);
    try {
      return String.valueOf(nextAnswer());
    } catch (IOException gone) {
      return "ERR gone: " + gone.getMessage();
    }
  }

  /** Reads the next response, skipping log lines. */
  private String nextAnswer() throws IOException {
    for (String line = out.readLine(); line != null; line = out.readLine()) {
      if (line.equals("READY") || line.startsWith("OK") || line.startsWith("ERR")) {
        return line;
      }
    }
    return null;
  }

  /** Checks whether the process with the given id is a child of this node. */
  boolean hasStarted(long pid) {
    return ProcessHandle.of(pid)
        .flatMap(ProcessHandle::parent)
        .filter(process.toHandle()::equals)
        .isPresent();
  }

  /** Kills the process, as {@code kill -9} does. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  /**
   * Suspends the process for the given time, as a long GC pause would, and then lets it run for the
   * same time.
   */
  void standStill(Duration pause) {
    String seconds = pause.toMillis() / 1000.0 + "";
    String script =
        // With sh -c, $0 is the first argument.
        "kill -STOP $0 && sleep $1; kill -CONT $0 && sleep $1";
    try {
      int failed =
          new ProcessBuilder("sh", "-c", script, String.valueOf(process.pid()), seconds)
              .inheritIO()
              .start()
              .waitFor();
      if (failed != 0) {
        throw new AssertionError(name + " could not be stopped and continued");
      }
    } catch (IOException | InterruptedException broken) {
      throw new AssertionError(broken);
    }
  }

  /** Stops the node gracefully, and returns its exit code. */
  int stop() {
    in.close();
    return process.onExit().join().exitValue();
  }

  @Override
  public void close() {
    kill();
  }
}

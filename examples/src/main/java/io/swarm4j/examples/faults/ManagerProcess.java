package io.swarm4j.examples.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A {@link ManagerProgram} that runs, or was killed and can be started again. */
final class ManagerProcess implements AutoCloseable {
  private final List<String> command;
  private final Path errors;
  private volatile Connection connection;

  /** One life of the process. Commands are numbered, and answered in any order. */
  private static final class Connection {
    private static final String ENDED = "ERR the process has ended";
    private static final Pattern ANSWER = Pattern.compile("#(\\d+) (.*)");

    private final Process process;
    private final PrintWriter in;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, CompletableFuture<String>> waiting = new ConcurrentHashMap<>();
    private volatile boolean ended;

    Connection(Process process) {
      this.process = process;
      this.in = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
    }

    String ask(String line) {
      long number = numbers.incrementAndGet();
      CompletableFuture<String> answer = new CompletableFuture<>();
      waiting.put(number, answer);
      in.println("#" + number + " " + line);
      String text = ended ? ENDED : answer.join();
      waiting.remove(number);
      return text;
    }

    void readAnswers() {
      try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
        for (String line = out.readLine(); line != null; line = out.readLine()) {
          Matcher answer = ANSWER.matcher(line); // log lines may stand between
          var asked = answer.matches() ? waiting.get(Long.valueOf(answer.group(1))) : null;
          if (asked != null) {
            asked.complete(answer.group(2));
          }
        }
      } catch (IOException killed) {
        // the same as the end of its output
      }
      ended = true;
      waiting.values().forEach(asked -> asked.complete(ENDED));
    }
  }

  /**
   * Starts a manager and waits until it obeys.
   *
   * @param prefix a command that the process is started by; empty for none
   */
  ManagerProcess(Path directory, String name, String listen, List<String> prefix)
      throws IOException {
    errors = directory.resolveSibling(name + ".err");
    command = new ArrayList<>(prefix);
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            ManagerProgram.class.getName(),
            directory.toString(),
            name,
            listen));
    connection = start();
  }

  private Connection start() throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
            .start();
    Connection fresh = new Connection(process);
    new Thread(fresh::readAnswers, "answers-" + process.pid()).start();
    if (!fresh.ask("ping").startsWith("OK")) {
      throw new IOException("a manager did not start: see " + errors);
    }
    return fresh;
  }

  /** What it answers, whatever that is. */
  String ask(String line) {
    return connection.ask(line);
  }

  /** What it answers; fails if it refuses. */
  String require(String line) {
    String answer = ask(line);
    if (!answer.startsWith("OK")) {
      throw new IllegalStateException(line.split(" ")[0] + ": " + answer);
    }
    return answer.substring(2).strip();
  }

  /** As {@code kill -9}. */
  void kill() {
    connection.process.destroyForcibly().onExit().join();
  }

  void restart() throws IOException {
    kill();
    connection = start();
  }

  /** Sends a signal by name, as {@code STOP}. */
  void signal(String name) throws IOException, InterruptedException {
    Commands.run("kill", "-" + name, String.valueOf(connection.process.pid()));
  }

  @Override
  public void close() {
    kill();
  }
}

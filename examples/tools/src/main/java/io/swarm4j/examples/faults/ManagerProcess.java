package io.swarm4j.examples.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a manager as a child process, sends it commands, and can kill and restart it. */
final class ManagerProcess implements AutoCloseable {
  private final List<String> command;
  private final Path errors;
  private final Consumer<String> output;
  private volatile @Nullable Connection connection;

  /**
   * The connection to one run of the child process. Commands are numbered, because their answers
   * can arrive in any order.
   */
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

    void readAnswers(Consumer<String> others) {
      try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
        for (String line = out.readLine(); line != null; line = out.readLine()) {
          // Tells answers from log lines, which can appear between the answers.
          Matcher answer = ANSWER.matcher(line);
          var asked = answer.matches() ? waiting.get(Long.valueOf(answer.group(1))) : null;
          if (asked != null) {
            asked.complete(answer.group(2));
          } else {
            others.accept(line);
          }
        }
      } catch (IOException killed) {
        // Treats a read error like the end of the process's output.
      }
      ended = true;
      waiting.values().forEach(asked -> asked.complete(ENDED));
    }
  }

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

  /**
   * Prepares a process with the given main class. The process is not started until {@link #restart}
   * is called.
   *
   * @param output receives, on a separate thread, the output lines that are not answers to commands
   */
  ManagerProcess(
      Class<?> main,
      Path directory,
      String name,
      String listen,
      List<String> prefix,
      Consumer<String> output) {
    this.output = output;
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
            main.getName(),
            directory.toString(),
            name,
            listen));
  }

  /** Sets the address on which the process listens from its next start on. */
  void listenAt(String address) {
    command.set(command.size() - 1, address);
  }

  private Connection start(String... more) throws IOException {
    Process process =
        new ProcessBuilder(Stream.concat(command.stream(), Stream.of(more)).toList())
            .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
            .start();
    Connection fresh = new Connection(process);
    new Thread(() -> fresh.readAnswers(output), "answers-" + process.pid()).start();
    if (!fresh.ask("ping").startsWith("OK")) {
      throw new IOException("a manager did not start: see " + errors);
    }
    return fresh;
  }

  /** Sends a command and returns the raw answer, which begins with {@code OK} or {@code ERR}. */
  String ask(String line) {
    return connection().ask(line);
  }

  /**
   * Sends a command and returns the text after {@code OK}.
   *
   * @throws IllegalStateException if the process answers with an error
   */
  String require(String line) {
    String answer = ask(line);
    if (!answer.startsWith("OK")) {
      throw new IllegalStateException(line.split(" ")[0] + ": " + answer);
    }
    return answer.substring(2).strip();
  }

  /** Kills the process, like {@code kill -9}, and waits for it to exit. */
  void kill() {
    Connection present = connection;
    if (present != null) {
      // Killing through the handle leaves the process's output readable.
      present.process.toHandle().destroyForcibly();
      present.process.onExit().join();
    }
  }

  /** Sends SIGTERM to the process, and returns whether it exited within the limit. */
  boolean terminate(Duration limit) throws InterruptedException {
    Process process = connection().process;
    process.toHandle().destroy();
    return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Kills the process if it is running, starts it with the additional arguments, and waits until it
   * accepts commands.
   */
  void restart(String... more) throws IOException {
    kill();
    connection = start(more);
  }

  /** Returns the CPU time that the process has used since it last started. */
  Duration processorTime() {
    return connection().process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  long pid() {
    return connection().process.pid();
  }

  private Connection connection() {
    return Objects.requireNonNull(connection, "the process was never started");
  }

  /** Sends the named signal, such as {@code STOP}, to the process. */
  void signal(String name) throws IOException, InterruptedException {
    Commands.run("kill", "-" + name, String.valueOf(connection().process.pid()));
  }

  @Override
  public void close() {
    kill();
  }
}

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

/** A manager in a process of its own, which runs, or was killed and can be started again. */
final class ManagerProcess implements AutoCloseable {
  private final List<String> command;
  private final Path errors;
  private final Consumer<String> output;
  private volatile @Nullable Connection connection;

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

    void readAnswers(Consumer<String> others) {
      try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
        for (String line = out.readLine(); line != null; line = out.readLine()) {
          Matcher answer = ANSWER.matcher(line); // log lines may stand between
          var asked = answer.matches() ? waiting.get(Long.valueOf(answer.group(1))) : null;
          if (asked != null) {
            asked.complete(answer.group(2));
          } else {
            others.accept(line);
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
   * Starts a {@link ManagerProgram} and waits until it obeys.
   *
   * @param prefix a command that the process is started by; empty for none
   */
  ManagerProcess(Path directory, String name, String listen, List<String> prefix)
      throws IOException {
    this(ManagerProgram.class, directory, name, listen, prefix, line -> {});
    restart();
  }

  /**
   * Describes a program that {@link #restart} starts.
   *
   * @param output gets the lines that are no answers, on a thread of its own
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

  /** What it answers, whatever that is. */
  String ask(String line) {
    return connection().ask(line);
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
    Connection present = connection;
    if (present != null) {
      present.process.toHandle().destroyForcibly(); // what it has written can still be read
      present.process.onExit().join();
    }
  }

  /** As {@code kill -TERM}; returns whether it has ended within the limit. */
  boolean terminate(Duration limit) throws InterruptedException {
    Process process = connection().process;
    process.toHandle().destroy();
    return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Starts it with further arguments, and waits until it obeys. */
  void restart(String... more) throws IOException {
    kill();
    connection = start(more);
  }

  /** The processor time that this life has used. */
  Duration processorTime() {
    return connection().process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private Connection connection() {
    return Objects.requireNonNull(connection, "it was never started");
  }

  /** Sends a signal by name, as {@code STOP}. */
  void signal(String name) throws IOException, InterruptedException {
    Commands.run("kill", "-" + name, String.valueOf(connection().process.pid()));
  }

  @Override
  public void close() {
    kill();
  }
}

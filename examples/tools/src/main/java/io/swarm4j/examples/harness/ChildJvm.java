package io.swarm4j.examples.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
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

/**
 * Runs a main class with a {@link CommandLoop} in another JVM, which can be killed and started
 * again. Any thread may send commands. The error output of all runs goes to a file beside the data
 * directory.
 */
public class ChildJvm implements AutoCloseable {
  private static final int KILLED = 128 + 9;

  private final String name;
  private final List<String> command = new ArrayList<>();
  private final Path errors;
  private final Consumer<String> output;
  private volatile @Nullable Run current;

  /**
   * Prepares a process without starting it. The directory and the name are the first two arguments
   * of the main class.
   *
   * @param launcher the words before the {@code java} command, such as those of {@code nsenter}.
   *     That program must replace itself with the JVM
   * @param flags the options for the JVM, which may replace this JVM's class path
   * @param output receives, on a separate thread, the output lines that are not answers
   */
  protected ChildJvm(
      List<String> launcher,
      List<String> flags,
      Class<?> main,
      Path directory,
      String name,
      Consumer<String> output) {
    this.name = name;
    this.output = output;
    this.errors = directory.resolveSibling(name + ".err");
    command.addAll(launcher);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(flags);
    command.addAll(List.of(main.getName(), directory.toString(), name));
  }

  /** Kills the process if it is running, and starts it with the additional arguments. */
  protected final void start(List<String> arguments) throws IOException {
    kill();
    Run run =
        new Run(
            new ProcessBuilder(Stream.concat(command.stream(), arguments.stream()).toList())
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
                .start());
    Thread reader = new Thread(() -> run.readAnswers(output), "answers-" + name);
    reader.setDaemon(true);
    reader.start();
    current = run;
  }

  /**
   * Sends a command, and returns its answer, which begins with {@code OK} or {@code ERR}. The
   * answer is also an error if the process exits first.
   */
  protected final CompletableFuture<String> send(String line) {
    return run().send(line);
  }

  /**
   * Returns the text after {@code OK} in the answer to a command.
   *
   * @throws IllegalStateException if the answer is an error
   */
  protected static String text(String line, String answer) {
    if (!answer.startsWith("OK")) {
      throw new IllegalStateException(line.split(" ", 2)[0] + ": " + answer);
    }
    return answer.substring("OK".length()).strip();
  }

  public final String name() {
    return name;
  }

  public final ProcessHandle handle() {
    return run().process.toHandle();
  }

  /** Returns the CPU time that the process has used since it last started. */
  public final Duration processorTime() {
    return handle().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Returns the file with the error output. */
  protected final Path errors() {
    return errors;
  }

  /** Fails with the exit status and the error output of the process if it has exited. */
  public final void requireAlive() {
    Run run = run();
    if (run.ended) {
      int status = run.process.onExit().join().exitValue();
      String hint = status == KILLED ? "; it may have exceeded its memory limit" : "";
      try {
        throw new IllegalStateException(
            name + " exited with status " + status + hint + "\n" + Files.readString(errors));
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  /** Ends the input of the process, and waits for it to exit by itself. */
  public final void finish(Duration limit) {
    run().in.close();
    run().process.onExit().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /** Sends SIGTERM to the process, and returns whether it exited within the limit. */
  public final boolean terminate(Duration limit) throws InterruptedException {
    handle().destroy();
    return run().process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Kills the process, like {@code kill -9}, and waits for it to exit. */
  public final void kill() {
    Run run = current;
    if (run != null) {
      // Killing through the handle leaves the process's output readable.
      run.process.toHandle().destroyForcibly();
      run.process.onExit().join();
    }
  }

  @Override
  public final void close() {
    kill();
  }

  private Run run() {
    return Objects.requireNonNull(current, "the process was never started");
  }

  /** One run of the process, with the commands that it has not answered yet. */
  private static final class Run {
    private static final String ENDED = "ERR the process has ended";
    private static final Pattern ANSWER = Pattern.compile("#(\\d+) (.*)");

    private final Process process;
    private final PrintWriter in;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, CompletableFuture<String>> waiting = new ConcurrentHashMap<>();
    private volatile boolean ended;

    Run(Process process) {
      this.process = process;
      this.in = new PrintWriter(process.outputWriter(UTF_8), true);
    }

    CompletableFuture<String> send(String line) {
      long number = numbers.incrementAndGet();
      CompletableFuture<String> answer = new CompletableFuture<>();
      waiting.put(number, answer);
      in.println("#" + number + " " + line);
      if (ended) {
        complete(number, ENDED);
      }
      return answer;
    }

    void readAnswers(Consumer<String> others) {
      try (BufferedReader out = process.inputReader(UTF_8)) {
        for (String line = out.readLine(); line != null; line = out.readLine()) {
          Matcher answer = ANSWER.matcher(line);
          if (!answer.matches() || !complete(Long.parseLong(answer.group(1)), answer.group(2))) {
            others.accept(line);
          }
        }
      } catch (IOException killed) {
        // Treats a read error like the end of the process's output.
      }
      ended = true;
      waiting.keySet().forEach(number -> complete(number, ENDED));
    }

    private boolean complete(long number, String answer) {
      CompletableFuture<String> asked = waiting.remove(number);
      return asked != null && asked.complete(answer);
    }
  }
}

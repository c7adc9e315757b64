package io.swarm4j.time.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.internal.Durations;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Runs an external command with a timeout for each exchange of input and output.
 *
 * <p>The calling thread never blocks on a pipe. The timeout therefore applies even if the command
 * does not read its input, or if the command or one of its children keeps the output open. This
 * class is not thread-safe, except for {@link #close}.
 */
public final class Subprocess implements AutoCloseable {
  /** The number of bytes that can be written to an empty pipe without blocking. */
  private static final int PIPE_BYTES = 4096;

  /** The JDK needs eleven file descriptors to start a process. The others are a margin. */
  private static final int START_DESCRIPTORS = 16;

  private static final File NULL_DEVICE = new File("/dev/null");
  private static final int MAX_OUTPUT_BYTES = 256 << 20;
  private static final long MIN_PAUSE_NANOS = 100_000;
  private static final long MAX_PAUSE_NANOS = 10_000_000;

  private final Process process;
  private final String name;

  /**
   * The result of a command that has exited.
   *
   * @param output the standard output that the command wrote before it exited
   */
  public record Result(int exitCode, String output) {}

  private Subprocess(Process process, String name) {
    this.process = process;
    this.name = name;
  }

  /**
   * Starts a command.
   *
   * @throws IOException if the program does not exist or cannot be executed
   */
  public static Subprocess start(ProcessBuilder command) throws IOException {
    return new Subprocess(spawn(command), "'" + String.join(" ", command.command()) + "'");
  }

  /**
   * Starts a process as {@link ProcessBuilder#start} does, unless the JVM is about to run out of
   * file descriptors. Code that runs in a node must start its processes through this class.
   *
   * <p>If OpenJDK 17 or 25 cannot create the pipes of a process, it closes descriptors whose
   * numbers it reads from uninitialized memory. Those can belong to the replicated log or to a
   * lock. The check makes that failure unlikely, but another thread can still take the descriptors
   * after it.
   *
   * @throws IOException if too few descriptors are free, or the program cannot be executed
   */
  public static Process spawn(ProcessBuilder command) throws IOException {
    if (NULL_DEVICE.canRead()) {
      try {
        checkFreeDescriptors(START_DESCRIPTORS);
      } catch (IOException shortage) {
        throw new IOException(
            "no process can be started, because fewer than "
                + START_DESCRIPTORS
                + " file descriptors are free; raise the limit of open files: "
                + shortage.getMessage(),
            shortage);
      }
    }
    return command.start();
  }

  private static void checkFreeDescriptors(int count) throws IOException {
    if (count > 0) {
      try (var _ = new FileInputStream(NULL_DEVICE)) {
        checkFreeDescriptors(count - 1);
      }
    }
  }

  /**
   * Starts a command, writes the input to it, and waits for it to exit. The command is killed if it
   * exceeds the timeout.
   */
  public static Result run(ProcessBuilder command, String input, Duration timeout)
      throws IOException {
    try (Subprocess started = start(command)) {
      return started.finish(input, timeout);
    }
  }

  /**
   * Writes the input to the command, closes its standard input, and waits for it to exit. This
   * method does not wait for child processes that outlive the command.
   *
   * @throws InterruptedIOException if the timeout expires or the thread is interrupted
   */
  public Result finish(String input, Duration timeout) throws IOException {
    write(input, true);
    String output = read(_ -> false, timeout);
    return new Result(process.exitValue(), output);
  }

  /**
   * Sends a request to an interactive command and waits for the response. The command must have
   * read all earlier requests.
   *
   * @param end a marker that appears in the last line of the response
   * @return the command's output, including the line with the marker
   * @throws InterruptedIOException if the timeout expires or the thread is interrupted
   * @throws IOException if the command exits before it has responded
   */
  public String ask(String request, String end, Duration timeout) throws IOException {
    write(request, false);
    String answer = read(sofar -> hasLine(sofar.toString(UTF_8), end), timeout);
    if (!hasLine(answer, end)) {
      throw new IOException(name + " ended with " + process.exitValue() + ": " + answer.strip());
    }
    return answer;
  }

  private static boolean hasLine(String text, String part) {
    int at = text.indexOf(part);
    return at >= 0 && text.indexOf('\n', at) >= 0;
  }

  /** Returns whether the command is still running. */
  public boolean isAlive() {
    return process.isAlive();
  }

  private void write(String input, boolean last) {
    byte[] bytes = input.getBytes(UTF_8);
    if (bytes.length <= PIPE_BYTES) {
      writeNow(bytes, last);
    } else {
      Thread writer = new Thread(() -> writeNow(bytes, last), "swarm-command-input");
      writer.setDaemon(true);
      writer.start();
    }
  }

  private void writeNow(byte[] bytes, boolean last) {
    OutputStream in = process.getOutputStream();
    try (var _ = last ? in : null) {
      in.write(bytes);
      in.flush();
    } catch (IOException endedEarly) {
      // Ignores the failed write, which means that the command has exited early. Its exit code and
      // output explain the failure better than this exception.
    }
  }

  /**
   * Polls the command's output until the predicate considers it complete or the command has exited,
   * and returns that output.
   */
  private String read(Predicate<ByteArrayOutputStream> complete, Duration timeout)
      throws IOException {
    long begun = System.nanoTime();
    InputStream out = process.getInputStream();
    ByteArrayOutputStream sofar = new ByteArrayOutputStream();
    while (true) {
      boolean ended = !process.isAlive();
      int available = out.available();
      sofar.write(out.readNBytes(available));
      if (available > 0 ? complete.test(sofar) : ended) {
        return sofar.toString(UTF_8);
      }
      long waited = System.nanoTime() - begun;
      if (waited >= timeout.toNanos()) {
        throw new InterruptedIOException(
            name + " did not answer within " + Durations.exact(timeout));
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException(name + " was interrupted");
      }
      if (sofar.size() > MAX_OUTPUT_BYTES) {
        throw new IOException(name + " wrote more than " + (MAX_OUTPUT_BYTES >> 20) + " MiB");
      }
      if (available == 0) {
        LockSupport.parkNanos(Math.max(MIN_PAUSE_NANOS, Math.min(waited / 16, MAX_PAUSE_NANOS)));
      }
    }
  }

  /** Kills the command and its descendants if the command is still running. */
  @Override
  public void close() {
    if (process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      // Use the handle, because Process.destroyForcibly would wait for a thread that is blocked
      // writing to the command.
      process.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}

package io.swarm4j.time.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * An external command with a deadline for each exchange. The deadline also holds while the command
 * does not read its input, or it or a child keeps its output open: the calling thread never blocks
 * on a pipe. Not thread-safe, except for {@link #close}.
 */
public final class Subprocess implements AutoCloseable {
  /** What an empty pipe takes without blocking. */
  private static final int PIPE_BYTES = 4096;

  private static final int MAX_OUTPUT_BYTES = 256 << 20;
  private static final long MIN_PAUSE_NANOS = 100_000;
  private static final long MAX_PAUSE_NANOS = 10_000_000;

  private final Process process;
  private final String name;

  /**
   * How a command ended.
   *
   * @param output what it wrote until then
   */
  public record Result(int exitCode, String output) {}

  private Subprocess(Process process, String name) {
    this.process = process;
    this.name = name;
  }

  /**
   * Starts a command.
   *
   * @throws IOException if it does not exist, or may not be run
   */
  public static Subprocess start(ProcessBuilder command) throws IOException {
    return new Subprocess(command.start(), "'" + String.join(" ", command.command()) + "'");
  }

  /** Starts a command, and runs it as {@link #finish} does. */
  public static Result run(ProcessBuilder command, String input, Duration timeout)
      throws IOException {
    try (Subprocess started = start(command)) {
      return started.finish(input, timeout);
    }
  }

  /**
   * Gives the command all its input, and waits for its end. Children that outlive it are not waited
   * for.
   *
   * @throws InterruptedIOException if the time is up, or the thread is interrupted
   */
  public Result finish(String input, Duration timeout) throws IOException {
    write(input, true);
    String output = read(sofar -> false, timeout);
    return new Result(process.exitValue(), output);
  }

  /**
   * Writes a request to an interactive command, which has read all earlier ones.
   *
   * @param end the text whose line ends the answer
   * @return what the command wrote, including that line
   * @throws InterruptedIOException if the time is up, or the thread is interrupted
   * @throws IOException if the command ends before it has answered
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

  /** Whether the command still runs. */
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
    try (OutputStream unused = last ? in : null) {
      in.write(bytes);
      in.flush();
    } catch (IOException endedEarly) {
      // its exit code and its output say more
    }
  }

  /** Reads until the output is complete, or the command has ended. */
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
        throw new InterruptedIOException(name + " did not answer within " + text(timeout));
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

  private static String text(Duration timeout) {
    return timeout.toMillisPart() == 0 ? timeout.toSeconds() + " s" : timeout.toMillis() + " ms";
  }

  /** Kills the command and its descendants, if it still runs. */
  @Override
  public void close() {
    if (process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.toHandle().destroyForcibly(); // Process.destroyForcibly waits for a blocked writer
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}

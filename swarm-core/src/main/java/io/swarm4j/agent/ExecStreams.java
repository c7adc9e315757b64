package io.swarm4j.agent;

import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The standard input, output and error streams of a command that runs in a task. The runtime reads
 * and writes the streams on its own threads.
 */
public record ExecStreams(InputStream stdin, OutputStream stdout, OutputStream stderr) {

  /**
   * Creates the streams of a command.
   *
   * @param stdin the input of the command, or null for no input
   * @param stdout receives the standard output
   * @param stderr receives the standard error
   */
  public ExecStreams(@Nullable InputStream stdin, OutputStream stdout, OutputStream stderr) {
    this.stdin = stdin == null ? InputStream.nullInputStream() : stdin;
    this.stdout = stdout;
    this.stderr = stderr;
  }

  /** Returns streams that provide no input and discard all output. */
  public static ExecStreams none() {
    return new ExecStreams(
        InputStream.nullInputStream(),
        OutputStream.nullOutputStream(),
        OutputStream.nullOutputStream());
  }
}

package io.swarm4j.agent;

import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The standard input, output and error streams of a command that runs in a task. The runtime reads
 * and writes the streams on its own threads.
 *
 * @param stdin the input of the command
 * @param stdout receives the standard output
 * @param stderr receives the standard error
 * @param unreadInputAllowed whether the command may end before all input was sent. Since 0.13.0
 */
public record ExecStreams(
    InputStream stdin, OutputStream stdout, OutputStream stderr, boolean unreadInputAllowed) {

  /**
   * Creates the streams of a command that must receive all its input.
   *
   * @param stdin the input of the command, or null for no input
   * @param stdout receives the standard output
   * @param stderr receives the standard error
   */
  public ExecStreams(@Nullable InputStream stdin, OutputStream stdout, OutputStream stderr) {
    this(stdin == null ? InputStream.nullInputStream() : stdin, stdout, stderr, false);
  }

  /**
   * {@return these streams for a command that may end before all input was sent, as {@code head}
   * does} By default, such an end fails the exec, unless the command has a terminal.
   *
   * @since 0.13.0
   */
  public ExecStreams allowingUnreadInput() {
    return new ExecStreams(stdin, stdout, stderr, true);
  }

  /** Returns streams that provide no input and discard all output. */
  public static ExecStreams none() {
    return new ExecStreams(
        InputStream.nullInputStream(),
        OutputStream.nullOutputStream(),
        OutputStream.nullOutputStream());
  }
}

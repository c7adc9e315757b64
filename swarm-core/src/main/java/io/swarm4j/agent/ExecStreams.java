package io.swarm4j.agent;

import java.io.InputStream;
import java.io.OutputStream;

/**
 * The standard input, output and error streams of a command that runs in a task. The runtime reads
 * and writes the streams on its own threads.
 */
public record ExecStreams(InputStream stdin, OutputStream stdout, OutputStream stderr) {

  /** Returns streams that provide no input and discard all output. */
  public static ExecStreams none() {
    return new ExecStreams(
        InputStream.nullInputStream(),
        OutputStream.nullOutputStream(),
        OutputStream.nullOutputStream());
  }
}

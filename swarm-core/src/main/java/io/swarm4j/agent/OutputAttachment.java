package io.swarm4j.agent;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Implements attach by following the task's log, for runtimes that have no direct connection to the
 * task's output. It delivers new output line by line, and sends no input.
 */
final class OutputAttachment implements LogSink, Interaction {
  private static final LogOptions FROM_NOW_ON = new LogOptions(true, 0, null, true, true);

  private final ExecStreams streams;
  private final CompletableFuture<Void> outputDone = new CompletableFuture<>();
  private final CompletionStage<Integer> exit;
  private final AutoCloseable reading;

  OutputAttachment(Container container, ExecStreams streams) {
    this.streams = streams;
    this.exit = outputDone.thenCompose(_ -> container.exit()).thenApply(Container.Exit::code);
    this.reading = container.logs(FROM_NOW_ON, this);
  }

  @Override
  public void line(Instant at, Stream stream, byte[] line) {
    OutputStream out = stream == Stream.STDOUT ? streams.stdout() : streams.stderr();
    try {
      out.write(line);
      out.write('\n');
      out.flush();
    } catch (IOException gone) {
      outputDone.completeExceptionally(gone);
      close();
    }
  }

  @Override
  public void end() {
    outputDone.complete(null);
  }

  @Override
  public void failed(String why) {
    outputDone.completeExceptionally(new IOException(why));
  }

  @Override
  public CompletionStage<Integer> exit() {
    return exit;
  }

  @Override
  public void resize(TerminalSize size) {
    // Does nothing, because this attachment reads the task's log and has no terminal.
  }

  @Override
  public void close() {
    try {
      reading.close();
    } catch (Exception failed) {
      outputDone.completeExceptionally(failed);
    }
    outputDone.completeExceptionally(
        new IllegalStateException("the connection to the task was closed before the task exited"));
  }
}

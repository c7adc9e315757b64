package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.FromTask.Piece;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The node's end of a stream that carries the input and output of an exec command or an attachment
 * to a task.
 */
final class InteractiveStream implements TaskStreams.OpenStream {
  private static final int LARGEST_PIECE = 32 * 1024;

  private final Loop loop;
  private final OutputSender<Piece> outlet;
  private final @Nullable InputPipe input;
  private final Function<ExecStreams, Interaction> begin;
  private @Nullable Interaction interaction;
  private volatile boolean inputComplete;

  InteractiveStream(
      Loop loop,
      long credit,
      Consumer<FromTask> out,
      boolean stdin,
      Function<ExecStreams, Interaction> begin) {
    this.loop = loop;
    this.outlet =
        new OutputSender<>(loop, credit, piece -> piece.bytes().length, FromTask.Output::new, out);
    this.input =
        stdin
            ? new InputPipe(
                bytes -> loop.execute(() -> out.accept(new FromTask.InputCredit(bytes))))
            : null;
    this.begin = begin;
  }

  @Override
  public void start(Container container) {
    InputStream stdin = input == null ? InputStream.nullInputStream() : new Reader(input);
    ExecStreams streams =
        new ExecStreams(
            stdin, new Writer(LogSink.Stream.STDOUT), new Writer(LogSink.Stream.STDERR));
    try {
      Interaction begun = begin.apply(streams);
      interaction = begun;
      begun.exit().whenComplete(this::ended);
    } catch (RuntimeException refused) {
      ended(null, refused);
    }
  }

  private void ended(@Nullable Integer code, @Nullable Throwable failure) {
    Outcome outcome =
        code == null
            ? new Outcome.Failed(
                Cause.REFUSED,
                failure == null
                    ? "the runtime did not report an exit code"
                    : Failures.message(failure))
            : new Outcome.Exited(code);
    if (input == null) {
      outlet.mark(new FromTask.End(outcome));
      return;
    }
    input.close();
    // The end follows all credit, from which the manager learns how much input the command has
    // taken.
    loop.execute(() -> {
      outlet.mark(new FromTask.InputCredit(input.uncredited()));
      outlet.mark(new FromTask.End(outcome));
    });
  }

  @Override
  public void handle(ToTask part) {
    switch (part) {
      case ToTask.Credit more -> outlet.grant(more.bytes());
      case ToTask.Resize resize when interaction != null -> interaction.resize(resize.size());
      case ToTask.Input more when input != null -> input.feed(more.bytes());
      case ToTask.InputEnd _ when input != null -> {
        inputComplete = true;
        input.end();
      }
      case ToTask.Interrupt _ -> stop();
      case ToTask.Open _, ToTask.Input _, ToTask.InputEnd _, ToTask.Resize _, ToTask.Cancel _ -> {}
    }
  }

  @Override
  public void cancel() {
    outlet.close();
    stop();
  }

  private void stop() {
    inputComplete = false; // Closing the pipe discards the input that has not been read.
    if (interaction != null) {
      interaction.close();
    }
    if (input != null) {
      input.close();
    }
  }

  /**
   * Reads the input, and fails if it was cut off, so that a command never takes a part for the
   * whole.
   */
  private final class Reader extends FilterInputStream {
    Reader(InputPipe pipe) {
      super(pipe);
    }

    @Override
    public int read() throws IOException {
      return checked(in.read());
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return checked(in.read(into, offset, length));
    }

    private int checked(int result) throws IOException {
      if (result < 0 && !inputComplete) {
        throw new IOException("the input was cut off before its end");
      }
      return result;
    }
  }

  /** Forwards the bytes of either stdout or stderr to the manager, in pieces of limited size. */
  private final class Writer extends OutputStream {
    private final LogSink.Stream stream;

    Writer(LogSink.Stream stream) {
      this.stream = stream;
    }

    @Override
    public void write(int b) {
      outlet.put(new Piece(stream, new byte[] {(byte) b}));
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      for (int at = offset; at < offset + length; at += LARGEST_PIECE) {
        int end = Math.min(at + LARGEST_PIECE, offset + length);
        outlet.put(new Piece(stream, Arrays.copyOfRange(bytes, at, end)));
      }
    }
  }
}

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
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import java.io.FilterInputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The node's end of a stream that carries a TCP connection to one of its tasks. This class is
 * confined to the agent's loop.
 */
final class ConnectionStream implements TaskStreams.OpenStream {
  /**
   * How long a task may take to read the remaining input after the client has closed the
   * connection.
   */
  private static final Duration LINGER = Duration.ofSeconds(10);

  private final Loop loop;
  private final int port;
  private final NodeMeter meter;
  private final OutputSender<Piece> outlet;
  private final InputPipe input;
  private final CompletableFuture<Void> delivered = new CompletableFuture<>();
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private boolean inputEnded;

  ConnectionStream(Loop loop, long credit, Consumer<FromTask> out, int port, NodeMeter meter) {
    this.loop = loop;
    this.port = port;
    this.meter = meter;
    this.outlet =
        new OutputSender<>(loop, credit, piece -> piece.bytes().length, FromTask.Output::new, out);
    this.input =
        new InputPipe(bytes -> loop.execute(() -> out.accept(new FromTask.InputCredit(bytes))));
  }

  @Override
  public void start(Container container) {
    container
        .connect(port, new ExecStreams(new Input(), new Output(), OutputStream.nullOutputStream()))
        .whenCompleteAsync(
            (connection, failure) -> {
              if (failure == null) {
                connected(container, connection);
              } else {
                ended(failure);
              }
            },
            loop);
  }

  private void connected(Container container, Interaction connection) {
    Runnable uncount = meter.connected(container);
    Callbacks.thenRun(
        over,
        () -> {
          connection.close();
          input.close();
          uncount.run();
        });
    outlet.mark(new FromTask.Connected());
    connection.exit().whenCompleteAsync((_, failure) -> ended(failure), loop);
  }

  private void ended(@Nullable Throwable failure) {
    over.complete(null);
    outlet.mark(
        new FromTask.End(
            failure == null
                ? new Outcome.Done()
                : new Outcome.Failed(Cause.REFUSED, Failures.message(failure))));
  }

  @Override
  public void handle(ToTask part) {
    switch (part) {
      case ToTask.Credit more -> outlet.grant(more.bytes());
      case ToTask.Input more -> input.feed(more.bytes());
      case ToTask.InputEnd _ -> {
        inputEnded = true;
        input.end();
      }
      case ToTask.Open _, ToTask.Resize _, ToTask.Cancel _, ToTask.Interrupt _ -> {}
    }
  }

  @Override
  public void cancel() {
    outlet.close();
    if (!inputEnded || delivered.isDone()) {
      over.complete(null);
      return;
    }
    Timer linger = loop.schedule(LINGER, () -> over.complete(null));
    var _ =
        delivered.thenRunAsync(
            () -> {
              linger.cancel();
              over.complete(null);
            },
            loop);
  }

  /**
   * The client's data on its way to the task. The runtime closes this stream once it has delivered
   * all of the data.
   */
  private final class Input extends FilterInputStream {
    Input() {
      super(input);
    }

    @Override
    public void close() {
      delivered.complete(null);
    }
  }

  private final class Output extends OutputStream {
    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      if (length > 0) {
        put(Arrays.copyOfRange(bytes, offset, offset + length));
      }
    }

    @Override
    public void close() {
      put(new byte[0]);
    }

    private void put(byte[] bytes) {
      outlet.put(new Piece(LogSink.Stream.STDOUT, bytes));
    }
  }
}

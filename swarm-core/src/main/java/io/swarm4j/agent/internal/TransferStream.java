package io.swarm4j.agent.internal;

import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Cause;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.FromTask.Piece;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The node's end of a stream that carries an archive. It runs the blocking work of one request on a
 * runtime's thread, and interrupts that work if the stream is cancelled or stalls.
 *
 * <p>The work's two streams are used on that thread. Everything else is confined to the agent's
 * loop.
 */
final class TransferStream implements TaskStreams.OpenStream {
  /** How long the other end may stall. Each transfer keeps a container locked or a task waiting. */
  private static final Duration IDLE_LIMIT = Duration.ofMinutes(1);

  private static final Duration IDLE_CHECK = Duration.ofSeconds(5);
  private static final int CHUNK = 64 * 1024;

  /** The blocking part of a request. */
  interface Work {
    FileRequest.Result run(InputStream in, OutputStream out) throws IOException;
  }

  private final Loop loop;
  private final Consumer<FromTask> out;
  private final OutputSender<Piece> outlet;
  private final InputPipe input;
  private final long window;
  private final CompletableFuture<@Nullable Void> inputEnd = new CompletableFuture<>();
  private final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();
  private final CompletableFuture<@Nullable Void> idle = new CompletableFuture<>();
  private final Object interrupts = new Object();
  private @Nullable Thread worker; // Guarded by interrupts.
  private volatile @Nullable MonotonicTime waitingSince;
  private volatile boolean ended;
  private boolean working;
  private long consumed;
  private boolean closed;
  private Timer watch;

  /**
   * Creates a stream whose input gets the window {@code window}, or that has no input if it is 0.
   */
  TransferStream(Loop loop, long credit, long window, Consumer<FromTask> out) {
    this.loop = loop;
    this.out = out;
    this.window = window;
    this.outlet =
        new OutputSender<>(
            loop, credit, piece -> piece.bytes().length, FromTask.Output::new, this::send);
    this.watch = loop.schedule(IDLE_CHECK, this::checkIdle);
    this.input = new InputPipe(this::consumed);
  }

  /** Completes when the stream has its outcome, or is cancelled. Its work may still be running. */
  CompletionStage<?> released() {
    return released;
  }

  /** Completes when the stream has been released, and its work has returned. */
  CompletionStage<?> idle() {
    return idle;
  }

  boolean hasEnded() {
    return ended;
  }

  /**
   * Runs the work, unless the stream has ended.
   *
   * @param threads null in a simulation, where the work runs on the loop once it has all its input
   */
  void run(@Nullable Executor threads, Work work) {
    if (ended) {
      return;
    } else if (window > 0) {
      outlet.mark(new FromTask.InputCredit(threads == null ? Integer.MAX_VALUE : window));
    }
    if (threads == null && window > 0) {
      waitingSince = MonotonicTime.now(loop);
      Callbacks.thenRun(inputEnd, () -> start(loop, work));
    } else {
      start(threads == null ? loop : threads, work);
    }
  }

  private void start(Executor threads, Work work) {
    working = true;
    try {
      threads.execute(() -> {
        Outcome outcome = perform(work);
        loop.execute(() -> returned(outcome));
      });
    } catch (RejectedExecutionException closed) {
      returned(new Outcome.Failed(Cause.NODE_UNREACHABLE, "the node is stopping"));
    }
  }

  private Outcome perform(Work work) {
    try {
      setWorker(loop.isCurrent() ? null : Thread.currentThread());
      requireOpen();
      OutputStream output = new BufferedOutputStream(new Output(), CHUNK);
      FileRequest.Result result = work.run(new Input(), output);
      output.flush();
      return new Outcome.Transferred(result);
    } catch (NotFoundException missing) {
      return new Outcome.Failed(Cause.NO_SUCH_TASK, Failures.message(missing));
    } catch (FileSystemException failure) {
      // Without its type, the message of this exception may be only a path.
      return new Outcome.Failed(
          Cause.REFUSED,
          failure.getReason() == null ? failure.toString() : Failures.message(failure));
    } catch (IOException | RuntimeException | OutOfMemoryError failure) {
      return new Outcome.Failed(Cause.REFUSED, Failures.message(failure));
    } finally {
      setWorker(null);
      if (!loop.isCurrent()) {
        var _ = Thread.interrupted();
      }
    }
  }

  private void setWorker(@Nullable Thread thread) {
    synchronized (interrupts) {
      worker = thread;
    }
  }

  private void returned(Outcome outcome) {
    working = false;
    if (!ended) {
      waitingSince = MonotonicTime.now(loop); // The last output may still need credit.
      outlet.mark(new FromTask.End(outcome));
    }
    release();
  }

  private void send(FromTask part) {
    if (part instanceof FromTask.End) {
      close();
    }
    out.accept(part);
  }

  private void close() {
    closed = true;
    watch.cancel();
  }

  private void consumed(long bytes) {
    consumed += bytes;
    if (consumed >= window / 4) {
      outlet.mark(new FromTask.InputCredit(consumed));
      consumed = 0;
    }
  }

  private void checkIdle() {
    MonotonicTime since = waitingSince;
    if (since != null && since.plus(IDLE_LIMIT).isBefore(MonotonicTime.now(loop))) {
      fail(Cause.TIMED_OUT, "the transfer was given up, because no bytes have moved for a minute");
    } else {
      out.accept(new FromTask.InputCredit(0)); // This shows the leader that the stream is alive.
      watch = loop.schedule(IDLE_CHECK, this::checkIdle);
    }
  }

  /** Ends the stream with a failure, unless the manager has its outcome or has cancelled it. */
  void fail(Cause cause, String text) {
    if (!closed) {
      cancel();
      out.accept(new FromTask.End(new Outcome.Failed(cause, text)));
    }
  }

  @Override
  public void handle(ToTask part) {
    switch (part) {
      case ToTask.Credit(long bytes) -> outlet.grant(bytes);
      case ToTask.Input(byte[] bytes) -> input.feed(bytes);
      case ToTask.InputEnd _ when !ended -> {
        inputEnd.complete(null);
        input.end();
      }
      default -> {}
    }
  }

  @Override
  public void cancel() {
    ended = true;
    close();
    outlet.close();
    synchronized (interrupts) {
      if (worker != null) {
        worker.interrupt();
      }
    }
    release();
  }

  private void release() {
    ended = true;
    input.close();
    released.complete(null);
    if (!working) {
      idle.complete(null);
    }
  }

  private void requireOpen() throws IOException {
    if (ended) {
      throw new InterruptedIOException("the transfer was cancelled");
    }
  }

  /** The manager's bytes, which end without an exception only if they are complete. */
  private final class Input extends InputStream {
    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      waitingSince = MonotonicTime.now(loop);
      int count = input.read(into, offset, length);
      waitingSince = null;
      requireOpen();
      if (count < 0 && !inputEnd.isDone()) {
        throw new InterruptedIOException("the transfer was interrupted");
      }
      return count;
    }
  }

  private final class Output extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      waitingSince = MonotonicTime.now(loop);
      outlet.put(
          new Piece(LogSink.Stream.STDOUT, Arrays.copyOfRange(bytes, offset, offset + length)));
      waitingSince = null;
      requireOpen();
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("the transfer was interrupted"); // The piece may be lost.
      }
    }
  }
}

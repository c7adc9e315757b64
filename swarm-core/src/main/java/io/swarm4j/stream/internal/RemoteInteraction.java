package io.swarm4j.stream.internal;

import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.LogSink;
import io.swarm4j.agent.TerminalSize;
import io.swarm4j.agent.internal.InterruptibleCommand;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.FromTask.Piece;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The manager's side of an exec or attach session. It copies data between the caller's local
 * streams and the stream to the task's node, with flow control in both directions.
 */
final class RemoteInteraction implements InterruptibleCommand, Consumer<FromTask> {
  /**
   * The flow-control window, which limits how many bytes of output may be buffered at the manager.
   */
  static final int CREDIT = 256 * 1024;

  private static final int CHUNK = 8 * 1024;

  /** How long the end of the input is awaited after the command has read all that came before. */
  private static final Duration END_OF_INPUT_LIMIT = Duration.ofSeconds(2);

  /** What the session does with the caller's input. */
  enum Input {
    NONE,
    /** The input is sent until the session ends. */
    OPTIONAL,
    /** The session fails unless the command has taken all input. */
    REQUIRED,
    /** Like {@link #REQUIRED}, on a node that confirms the input only in halves of the window. */
    ROUGHLY_REQUIRED
  }

  private final ExecStreams local;
  private final Input kind;
  private final CountDownLatch endOfInput = new CountDownLatch(1);
  private final boolean command;
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();
  private final CompletableFuture<Integer> recorded;
  private final ConcurrentLinkedQueue<FromTask> arrived = new ConcurrentLinkedQueue<>();
  private final AtomicLong inputRoom = new AtomicLong(ToTask.FIRST_INPUT_CREDIT);
  private final SerialWork output;
  private final SerialWork input;
  private volatile NodeStreams.@Nullable Stream opened;
  private volatile boolean inputEnded;
  private volatile boolean interrupted;
  private long written;
  private boolean heapIsFull;

  /**
   * Creates an exec or attach session that has not started yet.
   *
   * @param command whether the session runs a command, which must not take a failed input for a
   *     complete one
   * @param record receives the session's exit code or failure. It is called before the stage that
   *     {@link #exit} returns completes
   */
  RemoteInteraction(
      ExecStreams local,
      Input kind,
      boolean command,
      Executor threads,
      BiConsumer<@Nullable Integer, @Nullable Throwable> record) {
    this.recorded = exit.whenComplete(record);
    this.local = local;
    this.kind = kind;
    this.command = command;
    this.output = new SerialWork(threads, this::write);
    this.input = new SerialWork(threads, this::pump);
  }

  /**
   * Opens the stream to the node and starts copying data.
   *
   * @param open opens the stream, given the consumer for the node's messages
   */
  void begin(Function<Consumer<FromTask>, NodeStreams.Stream> open) {
    opened = open.apply(this);
    wake(output);
    if (kind != Input.NONE) {
      wake(input);
    }
  }

  private void send(ToTask part) {
    NodeStreams.Stream remote = opened;
    if (remote != null) {
      remote.send(part);
    }
  }

  private void wake(SerialWork work) {
    try {
      work.wake();
    } catch (RejectedExecutionException closed) {
      exit.completeExceptionally(new UnavailableException("the swarm is closed"));
    }
  }

  @Override
  public void accept(FromTask part) {
    if (part instanceof FromTask.InputCredit more) {
      inputRoom.addAndGet(more.bytes());
      wake(input);
    } else {
      if (part instanceof FromTask.End && !requiresInput()) {
        inputEnded = true;
      }
      arrived.add(part);
      wake(output);
    }
  }

  private void write() {
    if (opened == null) {
      // Leaves received output queued until the stream to the node is open. Writing the output
      // returns flow-control credit to the node, which requires that stream. begin() runs this
      // method again.
      return;
    }
    for (FromTask part = arrived.poll(); part != null; part = arrived.poll()) {
      if (part instanceof FromTask.Output out) {
        write(out);
      } else if (part instanceof FromTask.End end) {
        end(end.outcome());
      }
    }
  }

  private void write(FromTask.Output out) {
    if (heapIsFull) {
      return;
    }
    try {
      for (Piece piece : out.pieces()) {
        OutputStream to = piece.stream() == LogSink.Stream.STDOUT ? local.stdout() : local.stderr();
        to.write(piece.bytes());
        written += piece.bytes().length;
      }
      local.stdout().flush();
      local.stderr().flush();
    } catch (IOException | RuntimeException nobodyListens) {
      fail(
          new UnavailableException(
              "the output cannot be written: " + nobodyListens.getMessage(), nobodyListens));
    } catch (OutOfMemoryError full) {
      heapIsFull = true;
      fail(
          new UnavailableException(
              (command ? "the command is being stopped" : "the session has ended")
                  + ", because its output does not fit into the heap; pass ExecStreams that write to a file",
              full));
    }
    if (written >= CREDIT / 2) {
      send(new ToTask.Credit(written));
      written = 0;
    }
  }

  private void end(Outcome outcome) {
    boolean cutShort = outcome instanceof Outcome.Exited && requiresInput() && !hasTakenAllInput();
    inputEnded = true;
    switch (outcome) {
      case Outcome.Exited exited -> {
        if (cutShort) {
          exit.completeExceptionally(
              new UnavailableException(
                  "the command has exited with code "
                      + exited.code()
                      + " before all its input was sent; if it may stop reading, call ExecStreams.allowingUnreadInput()"));
        } else {
          exit.complete(exited.code());
        }
      }
      case Outcome.Failed failed -> exit.completeExceptionally(failed.toException());
      case Outcome.Done _, Outcome.Transferred _ -> exit.complete(0);
    }
  }

  private boolean requiresInput() {
    return (kind == Input.REQUIRED || kind == Input.ROUGHLY_REQUIRED)
        && !interrupted
        && !exit.isDone();
  }

  /**
   * Checks whether the input has ended, and the node has passed all of it to the command. A fast
   * command can exit before the pump has seen that end, so this method waits briefly for it.
   */
  private boolean hasTakenAllInput() {
    try {
      return isConfirmed()
          && endOfInput.await(END_OF_INPUT_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
          && isConfirmed();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private boolean isConfirmed() {
    long unconfirmed = ToTask.FIRST_INPUT_CREDIT - inputRoom.get();
    return kind == Input.REQUIRED ? unconfirmed == 0 : unconfirmed < ToTask.FIRST_INPUT_CREDIT / 2;
  }

  private void pump() {
    byte[] chunk = new byte[CHUNK];
    while (!inputEnded && inputRoom.get() > 0) {
      try {
        int count = local.stdin().read(chunk, 0, (int) Math.min(CHUNK, inputRoom.get()));
        if (count < 0) {
          inputEnded = true;
          endOfInput.countDown();
          send(new ToTask.InputEnd());
        } else {
          inputRoom.addAndGet(-count);
          send(new ToTask.Input(Arrays.copyOf(chunk, count)));
        }
      } catch (IOException | RuntimeException broken) {
        inputFailed(broken);
      }
    }
  }

  private void inputFailed(Exception cause) {
    if (!command) {
      inputEnded = true;
      send(new ToTask.InputEnd());
    } else if (!inputEnded) {
      fail(
          new UnavailableException(
              "the command is being stopped, because its input cannot be read: "
                  + cause.getMessage(),
              cause));
    }
  }

  @Override
  public void interrupt() {
    interrupted = true;
    inputEnded = true;
    send(new ToTask.Interrupt());
  }

  private void fail(SwarmException why) {
    inputEnded = true;
    send(new ToTask.Cancel());
    exit.completeExceptionally(why);
  }

  @Override
  public CompletionStage<Integer> exit() {
    return recorded.minimalCompletionStage();
  }

  @Override
  public void resize(TerminalSize size) {
    send(new ToTask.Resize(size));
  }

  @Override
  public void close() {
    if (!exit.isDone()) {
      fail(
          new UnavailableException(
              "the caller closed the exec or attach session before it completed"));
    }
  }
}

package io.swarm4j.agent.jvm;

import io.swarm4j.agent.internal.InputPipe;
import io.swarm4j.agent.internal.protocol.ToTask;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.Semaphore;

/** The standard input of a task, which attached clients write to. This class is thread-safe. */
final class TaskInput implements AutoCloseable {
  private static final int CHUNK = 8 * 1024;
  private static final int AMPLE = 1 << 30;

  private final Semaphore room = new Semaphore(ToTask.FIRST_INPUT_CREDIT);
  private final InputPipe pipe = new InputPipe(bytes -> room.release((int) bytes));
  private volatile boolean closed;

  /** Returns the stream from which the task reads its standard input. */
  InputStream stream() {
    return pipe;
  }

  /**
   * Copies a client's stream to the task's standard input until that stream ends. The task's input
   * stays open afterwards, because other clients may attach. This method blocks while the client
   * sends nothing, and while the buffer is full because the task does not read.
   */
  void takeFrom(InputStream from) {
    byte[] chunk = new byte[CHUNK];
    try {
      for (int n = from.read(chunk); n >= 0 && !closed; n = from.read(chunk)) {
        room.acquire(n);
        pipe.feed(Arrays.copyOf(chunk, n));
      }
    } catch (IOException gone) {
      // A failed read is treated like the end of the client's input.
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Closes the input when the task ends. */
  @Override
  public void close() {
    closed = true;
    pipe.close();
    room.release(AMPLE); // Wake all blocked writers, so that they see that the input is closed.
  }
}

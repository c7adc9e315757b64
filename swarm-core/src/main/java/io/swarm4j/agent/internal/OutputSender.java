package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.time.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Sends a task's output to a manager with credit-based flow control. Pieces that arrive faster than
 * they can be sent are batched into one message, and a writer is blocked while the buffer is full.
 *
 * <p>This class is thread-safe. Messages are sent in order, on the agent's loop.
 */
final class OutputSender<T> {
  private static final long MAX_WAITING = 64 * 1024;
  private static final long LARGEST_MESSAGE = 64 * 1024;

  private final Loop loop;
  private final ToLongFunction<T> cost;
  private final Function<List<T>, FromTask> pack;
  private final Consumer<FromTask> out;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition room = lock.newCondition();
  private final ArrayDeque<T> waiting = new ArrayDeque<>();
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private long waitingCost;
  private long put;
  private long sent;
  private long credit;
  private boolean planned;
  private boolean closed;

  /** A control message that must be sent after the given number of output chunks. */
  private record Mark(long after, FromTask message) {}

  OutputSender(
      Loop loop,
      long credit,
      ToLongFunction<T> cost,
      Function<List<T>, FromTask> pack,
      Consumer<FromTask> out) {
    this.loop = loop;
    this.credit = credit;
    this.cost = cost;
    this.pack = pack;
    this.out = out;
  }

  /**
   * Queues a piece of output. This blocks while the buffer is full, except on the agent's loop. If
   * the writer is interrupted while it waits, the piece is dropped, because the writer is about to
   * stop.
   */
  void put(T piece) {
    lock.lock();
    try {
      while (waitingCost >= MAX_WAITING && !closed && !loop.isCurrent()) {
        room.await();
      }
      if (!closed) {
        waiting.add(piece);
        waitingCost += cost.applyAsLong(piece);
        put++;
        plan();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Queues a control message to be sent after all output that was queued so far. The message needs
   * no flow-control credit.
   */
  void mark(FromTask message) {
    lock.lock();
    try {
      if (!closed) {
        marks.add(new Mark(put, message));
        plan();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Adds credit for sending more bytes. */
  void grant(long bytes) {
    lock.lock();
    try {
      credit += bytes;
      plan();
    } finally {
      lock.unlock();
    }
  }

  /** Discards the queued output and unblocks all writers. This method is idempotent. */
  void close() {
    lock.lock();
    try {
      closed = true;
      waiting.clear();
      marks.clear();
      room.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void plan() {
    if (!planned) {
      planned = true;
      loop.execute(this::flush);
    }
  }

  private void flush() {
    List<FromTask> messages = new ArrayList<>();
    lock.lock();
    try {
      planned = false;
      while (true) {
        Mark mark = marks.peek();
        if (mark != null && mark.after() == sent) {
          messages.add(mark.message());
          marks.remove();
        } else if (!waiting.isEmpty() && credit > 0) {
          messages.add(pack.apply(batch(mark == null ? put : mark.after())));
        } else {
          break;
        }
      }
      if (waitingCost < MAX_WAITING) {
        room.signalAll();
      }
    } finally {
      lock.unlock();
    }
    messages.forEach(out);
  }

  private List<T> batch(long end) {
    List<T> batch = new ArrayList<>();
    long size = 0;
    while (sent < end && credit > 0 && size < LARGEST_MESSAGE) {
      T piece = waiting.remove();
      long its = cost.applyAsLong(piece);
      batch.add(piece);
      sent++;
      size += its;
      credit -= its;
      waitingCost -= its;
    }
    return batch;
  }
}

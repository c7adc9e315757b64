package io.swarm4j.engine.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A {@link Sink} that writes to a Netty channel, either as HTTP chunks or as raw bytes.
 *
 * <p>Writes are queued in this object as plain byte arrays, and are passed to the channel in small
 * batches, one batch at a time. This saves memory, because TLS allocates a 16 KiB buffer for each
 * flush. Short lines that were queued in the channel would occupy a hundred times their size.
 */
@SuppressWarnings(
    "FutureReturnValueIgnored") // Closing the channel, now or later, needs no handling.
final class ChannelSink implements Sink {
  /**
   * The number of queued bytes above which the producer is asked to pause. The producer may resume
   * when the queue has shrunk to {@link #LOW_WATER}.
   */
  private static final int HIGH_WATER = 128 << 10;

  private static final int LOW_WATER = 32 << 10;
  private static final int BATCH_BYTES = 32 << 10;

  /**
   * The overhead, in bytes, that is added to the length of each write when the size of the queue or
   * of a batch is computed.
   */
  private static final int WRITE_BYTES = 128;

  private final Channel channel;
  private final Queue<byte[]> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong weight = new AtomicLong();
  private final AtomicBoolean sending = new AtomicBoolean();
  private volatile boolean behind;
  private final boolean chunks;
  private final Runnable afterEnd;
  private final AtomicLong pending = new AtomicLong();
  private final List<Runnable> whenReady = new ArrayList<>();
  private final List<Runnable> whenEnded = new ArrayList<>();
  private volatile boolean ended;

  /**
   * Whether the stream is to be ended once all queued writes have been sent. Accessed only on the
   * channel's event loop.
   */
  private boolean ending;

  /**
   * Whether the end of the stream has been written to the channel. Accessed only on the channel's
   * event loop.
   */
  private boolean finished;

  /**
   * Creates a sink for a client's channel.
   *
   * @param chunks whether to wrap the bytes in HTTP chunks
   * @param afterEnd runs on the channel's event loop after the stream has ended gracefully
   */
  ChannelSink(Channel channel, boolean chunks, Runnable afterEnd) {
    this.channel = channel;
    this.chunks = chunks;
    this.afterEnd = afterEnd;
  }

  @Override
  public boolean write(byte[] bytes) {
    if (!ended && bytes.length > 0) {
      pending.addAndGet(bytes.length);
      if (weight.addAndGet(WRITE_BYTES + bytes.length) > HIGH_WATER) {
        behind = true;
      }
      queue.add(bytes);
      sendSoon();
    }
    return !behind && channel.isActive();
  }

  private void sendSoon() {
    if (sending.compareAndSet(false, true)) {
      try {
        channel.eventLoop().execute(this::sendBatch);
      } catch (RejectedExecutionException serverClosed) {
        dropQueue();
      }
    }
  }

  /**
   * Passes the next batch of queued writes to the channel. The writes are not merged into one HTTP
   * chunk, because clients parse each chunk separately.
   */
  private void sendBatch() {
    ChannelFuture last = null;
    long bytes = 0;
    long batchWeight = 0;
    while (!finished && batchWeight < BATCH_BYTES && !queue.isEmpty()) {
      byte[] next = queue.remove();
      bytes += next.length;
      batchWeight += WRITE_BYTES + next.length;
      ByteBuf buffer = Unpooled.wrappedBuffer(next);
      last = channel.write(chunks ? new DefaultHttpContent(buffer) : buffer);
    }
    if (last == null) {
      batchSent(0, 0);
    } else {
      long sentBytes = bytes;
      long sentWeight = batchWeight;
      last.addListener(_ -> batchSent(sentBytes, sentWeight));
      channel.flush();
    }
  }

  private void batchSent(long bytes, long batchWeight) {
    pending.addAndGet(-bytes);
    weight.addAndGet(-batchWeight);
    sending.set(false);
    if (finished || !channel.isActive()) {
      dropQueue();
    }
    if (!queue.isEmpty()) {
      sendSoon();
    } else if (ending) {
      finish();
    }
    if (weight.get() <= LOW_WATER) {
      behind = false;
      run(whenReady);
    }
  }

  private void dropQueue() {
    for (byte[] dropped = queue.poll(); dropped != null; dropped = queue.poll()) {
      pending.addAndGet(-dropped.length);
      weight.addAndGet(-WRITE_BYTES - dropped.length);
    }
  }

  private void finish() {
    if (!finished) {
      finished = true;
      Object last = chunks ? LastHttpContent.EMPTY_LAST_CONTENT : Unpooled.EMPTY_BUFFER;
      channel.writeAndFlush(last).addListener(_ -> afterEnd.run());
    }
  }

  @Override
  public long pending() {
    return pending.get();
  }

  @Override
  public void whenReady(Runnable action) {
    channel
        .eventLoop()
        .execute(() -> {
          if (ended || !behind) {
            action.run();
          } else {
            whenReady.add(action);
          }
        });
  }

  @Override
  public void awaitReady() {
    CountDownLatch ready = new CountDownLatch(1);
    whenReady(ready::countDown);
    try {
      ready.await();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void pauseReading() {
    channel.config().setAutoRead(false);
  }

  @Override
  public void resumeReading() {
    channel.config().setAutoRead(true);
  }

  @Override
  public void end() {
    channel
        .eventLoop()
        .execute(() -> {
          if (!ended) {
            closed();
            ending = true;
            if (queue.isEmpty()) {
              finish();
            }
          }
        });
  }

  @Override
  public void endAfter(Duration time) {
    channel.eventLoop().schedule(this::end, time.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void abort() {
    if (channel.eventLoop().inEventLoop() && sending.get()) {
      // Defers the close, so that the batch of writes that is already scheduled is sent first.
      channel.eventLoop().execute(this::close);
    } else {
      close();
    }
  }

  private void close() {
    var _ = channel.close();
  }

  @Override
  public void whenEnded(Runnable action) {
    channel
        .eventLoop()
        .execute(() -> {
          if (ended) {
            action.run();
          } else {
            whenEnded.add(action);
          }
        });
  }

  /**
   * Marks the stream as ended and runs all waiting callbacks. Must be called on the channel's event
   * loop.
   */
  void closed() {
    if (!ended) {
      ended = true;
      run(whenEnded);
      run(whenReady);
    }
  }

  private static void run(List<Runnable> actions) {
    List<Runnable> due = List.copyOf(actions);
    actions.clear();
    due.forEach(Runnable::run);
  }
}

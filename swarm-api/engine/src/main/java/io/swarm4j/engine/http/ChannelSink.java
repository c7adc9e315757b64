package io.swarm4j.engine.http;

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
 * A stream to a client, in chunks of HTTP or as it is.
 *
 * <p>The channel gets one small batch of writes at a time, and the rest waits here as plain arrays.
 * TLS allocates a buffer of 16 KiB for each flush, so short lines that waited in the channel would
 * occupy a hundred times their size.
 */
@SuppressWarnings(
    "FutureReturnValueIgnored") // Closing the channel, now or later, needs no handling.
final class ChannelSink implements Sink {
  /** A source is asked to wait from this many queued bytes on, until few are left. */
  private static final int HIGH_WATER = 128 << 10;

  private static final int LOW_WATER = 32 << 10;
  private static final int BATCH_BYTES = 32 << 10;

  /** What a write counts for the limits above beside its bytes. */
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

  /** Whether the end of the stream follows the queued writes. Used on the channel's thread. */
  private boolean ending;

  /** Whether the end of the stream was written. Used on the channel's thread. */
  private boolean finished;

  /**
   * A sink.
   *
   * @param chunks whether bytes are wrapped in HTTP chunks
   * @param afterEnd called on the channel's thread when the stream has ended gracefully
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

  /** Writes the next batch. Each write stays a chunk of its own, because clients parse by chunk. */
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
      last.addListener(done -> batchSent(sentBytes, sentWeight));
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
      channel.writeAndFlush(last).addListener(done -> afterEnd.run());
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
        .execute(
            () -> {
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
        .execute(
            () -> {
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
      channel.eventLoop().execute(this::close); // after the batch that is about to be written
    } else {
      close();
    }
  }

  private void close() {
    var unused = channel.close();
  }

  @Override
  public void whenEnded(Runnable action) {
    channel
        .eventLoop()
        .execute(
            () -> {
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

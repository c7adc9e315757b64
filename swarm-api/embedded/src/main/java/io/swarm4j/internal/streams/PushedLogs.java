package io.swarm4j.internal.streams;

import io.swarm4j.os.internal.HeapUse;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.stream.internal.LogSubscription;
import io.swarm4j.stream.internal.SerialWork;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the lines of a log subscription to a {@link LogReceiver}. The receiver is called on a
 * worker thread, so it may block. Only a limited amount of log data is fetched ahead of the
 * receiver.
 */
final class PushedLogs implements LogReceiver, HeapUse, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PushedLogs.class);

  private final LogReceiver receiver;
  private final ConcurrentLinkedQueue<Runnable> calls = new ConcurrentLinkedQueue<>();
  private final SerialWork delivery;
  private final LogPrefetch prefetch = new LogPrefetch();
  private final CompletableFuture<@Nullable Void> over = new CompletableFuture<>();
  private volatile boolean closed;

  PushedLogs(Executor threads, LogReceiver receiver) {
    this.receiver = receiver;
    this.delivery = new SerialWork(threads, this::deliver);
  }

  void begin(LogSubscription begun) {
    prefetch.begin(begun);
  }

  @Override
  public void entry(LogEntry entry) {
    prefetch.arrived(entry);
    call(() -> {
      receiver.entry(entry);
      prefetch.taken(entry);
    });
  }

  @Override
  public void gap(LogGap gap) {
    call(() -> receiver.gap(gap));
  }

  @Override
  public void end(List<LogGap> gaps) {
    call(() -> {
      receiver.end(gaps);
      over.complete(null);
    });
  }

  /**
   * Returns a future that completes when the receiver has had its end, or the subscription is
   * closed.
   */
  CompletableFuture<@Nullable Void> over() {
    return over;
  }

  private void call(Runnable call) {
    calls.add(call);
    try {
      delivery.wake();
    } catch (RejectedExecutionException swarmClosed) {
      close();
    }
  }

  /** Makes the waiting calls. Only on virtual time may another class call this method. */
  void deliver() {
    for (Runnable call = calls.poll(); call != null && !closed; call = calls.poll()) {
      try {
        call.run();
      } catch (RuntimeException fault) {
        LOG.warn("a log receiver threw an exception, so its subscription is closed", fault);
        close();
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    prefetch.close();
    over.complete(null);
  }

  @Override
  public long heapBytes() {
    return prefetch.heapBytes();
  }
}

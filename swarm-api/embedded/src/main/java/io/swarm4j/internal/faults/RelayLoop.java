package io.swarm4j.internal.faults;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The selector thread that moves the data of all fault injection relays of a swarm. Any thread may
 * call {@link #submit}, {@link #execute} and {@link #close}. All other methods must be called on
 * the loop's own thread.
 */
final class RelayLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RelayLoop.class);
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final long CLOSE_MILLIS = 5000;

  private final Time time;
  private final Selector selector;
  private final Thread thread;
  private final Queue<Job<?>> jobs = new ConcurrentLinkedQueue<>();
  private final Set<Relay> relays = new LinkedHashSet<>();
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private Instant alarm = Instant.MAX;
  private volatile boolean closed;

  /** A set of non-blocking sockets that the loop drives. */
  interface Relay {
    /**
     * Performs all I/O that is currently possible without blocking. The loop may call this method
     * at any time, even if no socket is ready.
     */
    void advance() throws IOException;

    /**
     * Closes the relay's sockets and {@linkplain RelayLoop#remove removes} the relay from the loop.
     * Idempotent.
     */
    void close();
  }

  /**
   * An action that runs on the loop and completes the given future, either immediately or later.
   */
  interface Work<T> {
    void run(CompletableFuture<T> result) throws IOException;
  }

  private record Job<T>(Work<T> work, CompletableFuture<T> result) {
    void run() {
      try {
        work.run(result);
      } catch (IOException | RuntimeException failure) {
        result.completeExceptionally(failure);
      }
    }
  }

  RelayLoop(Time time, String name) {
    this.time = time;
    try {
      this.selector = Selector.open();
    } catch (IOException failure) {
      throw new UnavailableException(
          "the network relays for fault injection cannot start: " + failure, failure);
    }
    this.thread = time.newThreads(name).newThread(this::run);
    thread.start();
  }

  <T> CompletableFuture<T> submit(Work<T> work) {
    Job<T> job = new Job<>(work, new CompletableFuture<>());
    jobs.add(job);
    if (closed) {
      refuseJobs();
    } else {
      selector.wakeup();
    }
    return job.result();
  }

  /** Runs an action on the loop without waiting for its completion. */
  void execute(Runnable work) {
    var _ = submit(_ -> work.run());
  }

  private void refuseJobs() {
    for (Job<?> job = jobs.poll(); job != null; job = jobs.poll()) {
      job.result().completeExceptionally(new IOException("the swarm is closed"));
    }
  }

  private void run() {
    try (selector) {
      while (!closed) {
        long millis =
            alarm.equals(Instant.MAX)
                ? 0
                : Math.max(1, Duration.between(now(), alarm).plusNanos(999_999).toMillis());
        selector.select(key -> advance((Relay) key.attachment()), millis);
        for (Job<?> job = jobs.poll(); job != null; job = jobs.poll()) {
          job.run();
        }
        if (!now().isBefore(alarm)) {
          advanceAll();
        }
      }
      List.copyOf(relays).forEach(Relay::close);
    } catch (IOException failure) {
      LOG.error("the network relays for fault injection have stopped", failure);
    } finally {
      closed = true;
      refuseJobs();
    }
  }

  void advanceAll() {
    alarm = Instant.MAX;
    List.copyOf(relays).forEach(this::advance);
  }

  void advance(Relay relay) {
    try {
      if (relays.contains(relay)) {
        relay.advance();
      }
    } catch (IOException | RuntimeException failure) {
      LOG.warn("a network relay for fault injection has failed and is closed", failure);
      relay.close();
    }
  }

  void add(Relay relay) {
    relays.add(relay);
    advance(relay);
  }

  void remove(Relay relay) {
    relays.remove(relay);
  }

  /**
   * Makes the loop call {@link Relay#advance} whenever the channel is ready for one of the given
   * {@link SelectionKey} operations. The operations and the relay replace those that were
   * registered for the channel before.
   */
  void await(SelectableChannel channel, int operations, Relay relay) throws IOException {
    SelectionKey key = channel.keyFor(selector);
    if (key == null) {
      channel.register(selector, operations, relay);
    } else {
      key.interestOps(operations).attach(relay);
    }
  }

  /**
   * Returns whether the given time has been reached. If it has not, schedules this loop to wake up
   * at that time and let all relays process their pending data.
   */
  boolean isDue(Instant moment) {
    if (!moment.isAfter(now())) {
      return true;
    }
    alarm = moment.isBefore(alarm) ? moment : alarm;
    return false;
  }

  Instant now() {
    return time.now();
  }

  /**
   * Clears and returns the loop's shared read buffer. Its content is valid until the next call of
   * this method.
   */
  ByteBuffer scratch() {
    return buffer.clear();
  }

  /** Returns a copy of the data that was read into the {@link #scratch} buffer. */
  ByteBuffer copyOfScratch() {
    return ByteBuffer.allocate(buffer.position()).put(buffer.flip()).flip();
  }

  @Override
  public void close() {
    closed = true;
    selector.wakeup();
    try {
      thread.join(CLOSE_MILLIS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}

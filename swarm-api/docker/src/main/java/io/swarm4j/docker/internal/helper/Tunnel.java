package io.swarm4j.docker.internal.helper;

import io.swarm4j.docker.internal.helper.HelperChannel.Frame;
import io.swarm4j.docker.internal.helper.HelperChannel.Type;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Joins a TCP connection of this JVM to a TCP connection of a helper container. Data, the end of
 * the stream and resets pass in both directions.
 *
 * <p>All tunnels of a helper share one channel. Each side therefore sends only as much as the other
 * side has granted as credit, so that a stalled connection does not hold up the others.
 */
final class Tunnel {
  /** The initial credit in bytes, which must equal the constant in {@code helper.py}. */
  private static final int WINDOW = 256 * 1024;

  private static final int CHUNK = 32 * 1024;

  private final HelperChannel channel;
  private final int id;
  private final KafkaAddresses addresses;
  private final CompletableFuture<Boolean> connected = new CompletableFuture<>();
  private final Semaphore credit = new Semaphore(WINDOW);
  private final BlockingQueue<Frame> events = new LinkedBlockingQueue<>();

  Tunnel(HelperChannel channel, int id, KafkaAddresses addresses) {
    this.addresses = addresses;
    this.channel = channel;
    this.id = id;
  }

  /** Accepts a frame from the helper. This method does not block. */
  void receive(Frame frame) {
    connected.complete(frame.type() != Type.RESET);
    if (frame.type() == Type.CREDIT) {
      credit.release(Integer.parseInt(frame.text()));
    } else {
      events.add(frame);
    }
  }

  /** Blocks until the helper has established its connection. */
  void awaitConnection(Duration limit) throws IOException, InterruptedException {
    try {
      if (!connected.get(limit.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new ConnectException("Connection refused");
      }
    } catch (ExecutionException | TimeoutException silent) {
      throw new SocketTimeoutException("Connect timed out");
    }
  }

  /** Resets the helper's connection, and makes {@link #run} reset the local one. */
  void reset() {
    connected.complete(false);
    channel.send(Frame.of(Type.RESET, id, ""));
    events.add(Frame.of(Type.RESET, id, ""));
  }

  /** Copies data until both directions have ended, and then closes {@code local}. */
  void run(SocketChannel local, Executor threads) {
    try (local) {
      local.setOption(StandardSocketOptions.TCP_NODELAY, true);
      threads.execute(() -> upload(local));
      if (!download(local)) {
        local.setOption(StandardSocketOptions.SO_LINGER, 0);
      }
    } catch (IOException | InterruptedException | RejectedExecutionException broken) {
      reset();
    } finally {
      credit.release(WINDOW); // This lets the other thread notice the closed socket.
    }
  }

  /** Returns true if both directions have ended normally, and false after a reset. */
  private boolean download(SocketChannel local) throws IOException, InterruptedException {
    for (int ends = 0; ends < 2; ) {
      Frame event = events.take();
      if (event.type() == Type.RESET) {
        return false;
      } else if (event.type() == Type.DATA) {
        int count = event.payload().remaining();
        ByteBuffer data = addresses.received(event.payload());
        while (data.hasRemaining()) {
          local.write(data);
        }
        channel.send(Frame.of(Type.CREDIT, id, Integer.toString(count)));
      } else {
        ends++;
        if (event.channel() == id) {
          local.shutdownOutput();
        }
      }
    }
    return true;
  }

  private void upload(SocketChannel local) {
    ByteBuffer buffer = ByteBuffer.allocate(CHUNK);
    try {
      while (local.read(buffer.clear()) >= 0) {
        credit.acquire(buffer.position());
        addresses.sent(buffer.flip());
        channel.send(new Frame(Type.DATA, id, buffer));
      }
      channel.send(Frame.of(Type.END, id, ""));
      events.add(Frame.of(Type.END, 0, "")); // Channel 0 marks the end of the local input.
    } catch (IOException | InterruptedException broken) {
      reset();
    }
  }
}

package io.swarm4j.images.internal;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;

/**
 * Forwards connections from a port inside a Kafka task to one of the broker's listeners.
 *
 * <p>A test may publish a free port in place of a fixed port such as 9092, and the broker then
 * advertises {@code localhost} with the free port. The broker connects to its own advertised
 * address, and so do the tools in its health check. The free port must therefore also be open
 * inside the task.
 */
final class LocalForwarder {
  private LocalForwarder() {}

  /**
   * Starts forwarding the connections to {@code port} to the Kafka listener on the local port
   * {@code listener}. Forwarding runs on daemon threads until the JVM exits.
   */
  static void start(int port, int listener) {
    try {
      AsynchronousServerSocketChannel server =
          AsynchronousServerSocketChannel.open().bind(new InetSocketAddress(port));
      accept(server, new InetSocketAddress("localhost", listener));
    } catch (IOException failure) {
      throw new UncheckedIOException("port " + port + " cannot be opened in the task", failure);
    }
  }

  private static void accept(AsynchronousServerSocketChannel server, InetSocketAddress listener) {
    server.accept(
        null,
        then(client -> {
          accept(server, listener);
          AsynchronousSocketChannel broker = AsynchronousSocketChannel.open();
          broker.connect(
              listener,
              null,
              then(
                  connected -> {
                    copy(client, broker, ByteBuffer.allocate(1 << 16));
                    copy(broker, client, ByteBuffer.allocate(1 << 16));
                  },
                  client,
                  broker));
        }));
  }

  private static void copy(
      AsynchronousSocketChannel from, AsynchronousSocketChannel to, ByteBuffer buffer) {
    from.read(
        buffer.clear(),
        null,
        then(
            count -> {
              if (count < 0) {
                // Closes both directions at the end of the input, because Kafka's protocol has no
                // half-closed connections.
                throw new EOFException();
              }
              drain(from, to, buffer.flip());
            },
            from,
            to));
  }

  private static void drain(
      AsynchronousSocketChannel from, AsynchronousSocketChannel to, ByteBuffer buffer) {
    if (buffer.hasRemaining()) {
      to.write(buffer, null, then(count -> drain(from, to, buffer), from, to));
    } else {
      copy(from, to, buffer);
    }
  }

  private interface Step<T> {
    void run(T result) throws IOException;
  }

  /** Returns a handler that runs the next step, and closes the channels after any failure. */
  private static <T> CompletionHandler<T, Object> then(Step<T> next, Closeable... channels) {
    return new CompletionHandler<>() {
      @Override
      public void completed(T result, Object unused) {
        try {
          next.run(result);
        } catch (IOException failure) {
          failed(failure, unused);
        }
      }

      @Override
      public void failed(Throwable failure, Object unused) {
        for (Closeable channel : channels) {
          try {
            channel.close();
          } catch (IOException ignored) {
            // Ignores the failure to close, because the connection has ended anyway.
          }
        }
      }
    };
  }
}

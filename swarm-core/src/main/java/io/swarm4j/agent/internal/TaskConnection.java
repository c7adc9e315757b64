package io.swarm4j.agent.internal;

import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.os.internal.ListeningSockets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Connects a pair of streams to a TCP port of a task on this machine. Runtimes use this class to
 * implement {@code Container.connect}.
 */
public final class TaskConnection {
  private static final int CONNECT_MILLIS = 5_000;
  private static final int CHUNK = 32 * 1024;

  private TaskConnection() {}

  /**
   * Connects to a port of a task that shares the machine's network stack. Another program may
   * listen on the same port on all addresses, so this method refuses to connect unless the
   * listening socket is known to belong to the task. This method blocks.
   *
   * @param own the socket address at which the task would listen on {@code port}
   * @param known true if the caller already knows that the task owns the port, or false to check
   *     that in the kernel's socket tables
   */
  public static Interaction openShared(
      InetSocketAddress own, int port, boolean known, ExecStreams streams, BlockingWork work)
      throws IOException {
    if (!known && !ListeningSockets.includeOwn(own)) {
      throw new ConnectException(
          "the task is not known to listen on port "
              + port
              + "; declare the port in the service's spec or in the image");
    }
    return open(null, own, streams, work);
  }

  /**
   * Connects to the target, and starts two worker threads that copy the data in both directions.
   * This method blocks until the connection is established.
   *
   * @param source the local address to connect from, or null to let the operating system choose
   */
  public static Interaction open(
      @Nullable InetAddress source,
      InetSocketAddress target,
      ExecStreams streams,
      BlockingWork work)
      throws IOException {
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      if (source != null) {
        socket.bind(new InetSocketAddress(source, 0));
      }
      socket.setTcpNoDelay(true);
      socket.connect(target, CONNECT_MILLIS);
    } catch (IOException refused) {
      socket.close();
      throw refused;
    }
    CompletableFuture<Integer> sent = work.call(() -> send(streams.stdin(), socket));
    CompletableFuture<Integer> exit =
        work.call(() -> receive(socket, streams.stdout()))
            .thenCompose(_ -> sent)
            .whenComplete((_, _) -> close(socket));
    return Interaction.of(exit, () -> close(socket));
  }

  private static int send(InputStream input, Socket socket) {
    try (input) {
      copy(input, socket.getOutputStream());
      socket.shutdownOutput();
      return 0;
    } catch (IOException closedByTask) {
      // Stops sending, because the task has closed the connection. The data that the task sent
      // before is still delivered.
      return 1;
    }
  }

  private static int receive(Socket socket, OutputStream output) throws IOException {
    copy(socket.getInputStream(), output);
    output.close();
    return 0;
  }

  private static void copy(InputStream from, OutputStream to) throws IOException {
    byte[] chunk = new byte[CHUNK];
    for (int count = from.read(chunk); count >= 0; count = from.read(chunk)) {
      to.write(chunk, 0, count);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException broken) {
      // Ignores the error, because the socket is closed anyway.
    }
  }
}

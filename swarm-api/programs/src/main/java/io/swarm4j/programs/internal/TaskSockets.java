package io.swarm4j.programs.internal;

import io.swarm4j.time.Time;
import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sockets that this JVM serves on behalf of one task. Each socket has its own thread, which
 * exits when the socket is closed.
 */
final class TaskSockets implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TaskSockets.class);
  private static final long END_MILLIS = 500;

  private final ThreadFactory factory;
  private final Set<Closeable> open = new HashSet<>();
  private final Set<Thread> threads = new HashSet<>();
  private boolean closed;

  /** An action that uses a socket. The socket is closed when the action returns. */
  interface Use<T> {
    void of(T socket) throws IOException;
  }

  TaskSockets(Time time) {
    this.factory = time.newThreads("swarm-program-network");
  }

  /** Runs the action on a new thread, and closes the socket when the action returns. */
  synchronized <T extends Closeable> void serve(T socket, Use<T> use) {
    if (closed) {
      quietly(socket);
      return;
    }
    Thread thread = factory.newThread(() -> run(socket, use));
    open.add(socket);
    threads.add(thread);
    thread.start();
  }

  /**
   * Accepts connections on the listener, and runs the action for each connection on a new thread.
   */
  void accept(ServerSocket listener, Use<Socket> use) {
    serve(
        listener,
        _ -> {
          while (true) {
            serve(listener.accept(), use);
          }
        });
  }

  private <T extends Closeable> void run(T socket, Use<T> use) {
    try (socket) {
      use.of(socket);
    } catch (IOException ended) {
      LOG.trace("{} has ended", socket, ended);
    } finally {
      synchronized (this) {
        open.remove(socket);
        threads.remove(Thread.currentThread());
      }
    }
  }

  @Override
  public void close() {
    List<Thread> ending;
    synchronized (this) {
      closed = true;
      open.forEach(TaskSockets::quietly);
      ending = List.copyOf(threads);
    }
    try {
      for (Thread thread : ending) {
        thread.join(END_MILLIS);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private static void quietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException failure) {
      LOG.debug("{} could not be closed", socket, failure);
    }
  }
}

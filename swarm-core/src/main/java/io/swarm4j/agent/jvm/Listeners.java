package io.swarm4j.agent.jvm;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.SilentPort;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.model.Ip;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the ports on which a task listens and the connections that it serves. This class is
 * thread-safe.
 */
final class Listeners {
  private final LiveTask task;
  private final List<Ip> assigned;
  private final @Nullable PortMap shared;
  private final Set<Integer> awaited;
  private final TreeSet<Integer> ports = new TreeSet<>();
  private final CompletableFuture<@Nullable Void> serving = new CompletableFuture<>();
  private final Set<ServedSocket> connections = ConcurrentHashMap.newKeySet();
  private Consumer<Integer> onPort = _ -> {};

  /**
   * The task's sockets during a simulated power failure, or null if none is being simulated. A
   * machine without power sends nothing to its clients. The sockets are therefore kept open,
   * because the operating system would notify the clients of a close.
   */
  private volatile @Nullable OwnedResources silence;

  /**
   * Creates the listeners of a task that has not opened any port yet.
   *
   * @param awaited the declared ports, which must all be open before the task counts as serving
   */
  Listeners(LiveTask task, TaskContext context, Set<Integer> awaited) {
    this.task = task;
    this.assigned = TaskAddresses.assigned(context);
    this.shared = TaskAddresses.sharedBy(context);
    this.awaited = Set.copyOf(awaited);
    if (awaited.isEmpty()) {
      serving.complete(null);
    }
  }

  /**
   * Returns a future that completes when the task listens on all its declared ports, or when it has
   * ended.
   */
  CompletableFuture<@Nullable Void> serving() {
    return serving;
  }

  synchronized List<Integer> ports() {
    return List.copyOf(ports);
  }

  List<ServerSocketChannel> listenAll(int port) throws IOException {
    List<ServerSocketChannel> channels = new ArrayList<>();
    List<ServerSocket> sockets = new ArrayList<>();
    for (int i = 0; i < task.addresses().size(); i++) {
      ServerSocketChannel channel = task.own(ServerSocketChannel.open());
      channels.add(channel);
      sockets.add(channel.socket());
    }
    bind(sockets, port);
    return channels;
  }

  /** Binds one socket to each of the task's addresses, and reports the port as open. */
  private void bind(List<? extends ServerSocket> sockets, int port) throws IOException {
    List<InetAddress> addresses = task.addresses();
    int chosen = port;
    for (int i = 0; i < sockets.size(); i++) {
      ServerSocket socket = sockets.get(i);
      socket.bind(new InetSocketAddress(addresses.get(i), shared == null ? chosen : 0));
      int actual = socket.getLocalPort();
      chosen = shared == null || chosen == 0 ? actual : chosen;
      if (shared != null) {
        shared.opened(assigned, chosen, actual);
      }
    }
    listening(chosen);
  }

  /**
   * Registers a listener that is notified of each port that the task has already opened, and of
   * each port that it opens later.
   */
  void onPort(Consumer<Integer> listener) {
    List<Integer> open;
    synchronized (this) {
      onPort = listener;
      open = List.copyOf(ports);
    }
    open.forEach(listener);
  }

  void listening(int port) {
    boolean all;
    Consumer<Integer> listener;
    synchronized (this) {
      ports.add(port);
      all = ports.containsAll(awaited);
      listener = onPort;
    }
    listener.accept(port);
    if (all) {
      serving.complete(null);
    }
  }

  /**
   * Simulates a power failure. The task's connections stay open but no longer respond, even after
   * the task has ended, until the returned handle is closed.
   */
  AutoCloseable silence() {
    OwnedResources kept = new OwnedResources(task.name());
    silence = kept;
    connections.forEach(connection -> kept.own(connection.silence()));
    return () -> {
      kept.seal();
      kept.closeAll();
    };
  }

  /**
   * Cleans up the task's ports after the task has ended.
   *
   * <p>If all tasks share 127.0.0.1, this method releases the task's port mappings. Otherwise it
   * acts only during a simulated power failure. It then occupies the task's ports with sockets that
   * never answer, so that connection attempts time out.
   */
  void end() {
    OwnedResources kept = silence;
    if (shared != null) {
      assigned.forEach(shared::closed);
    } else if (kept != null && !assigned.isEmpty()) {
      for (InetAddress address : task.addresses()) {
        ports().forEach(port -> kept.own(new SilentPort(new InetSocketAddress(address, port))));
      }
    }
  }

  void serve(int port, JvmTask.ConnectionHandler handler) throws IOException {
    List<ServedSocket.Server> servers = new ArrayList<>();
    for (int i = 0; i < task.addresses().size(); i++) {
      servers.add(task.own(new ServedSocket.Server()));
    }
    bind(servers, port);
    servers.forEach(server -> task.spawnAcceptLoop(() -> accept(server, handler)));
  }

  private void accept(ServedSocket.Server server, JvmTask.ConnectionHandler handler) {
    try {
      while (true) {
        ServedSocket socket = server.accept();
        connections.add(socket);
        OwnedResources kept = silence;
        if (kept == null) {
          task.own(socket);
          task.spawn(() -> handle(socket, handler));
        } else {
          kept.own(socket.silence());
        }
      }
    } catch (IOException closed) {
      if (!task.isEnding()) {
        task.err().println("the task no longer accepts connections: " + closed);
      }
    }
  }

  private void handle(ServedSocket socket, JvmTask.ConnectionHandler handler) {
    try (socket) {
      handler.handle(socket);
    } catch (Exception failure) {
      if (!task.isEnding()) {
        task.err().println("connection from " + socket.getRemoteSocketAddress() + ": " + failure);
      }
    } finally {
      connections.remove(socket);
      task.disown(socket);
    }
  }
}

package io.swarm4j.raft.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.server.RaftServer;

/** Connects managers over either transport, and loses the requests and replies of cut links. */
final class FaultyLinks extends JvmNetwork implements AutoCloseable {
  private final boolean tcp;
  private final Set<String> minority = ConcurrentHashMap.newKeySet();
  private final Set<String> plugged = ConcurrentHashMap.newKeySet();
  private final Map<String, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final Map<String, AddressBook> books = new HashMap<>();
  private final List<ServerSocket> relays = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  FaultyLinks(boolean tcp) {
    this.tcp = tcp;
  }

  /** Returns the modifiable set of managers that can reach only each other. */
  Set<String> minority() {
    return minority;
  }

  /** Returns the transport for one start of a manager. */
  RaftTransport plug(String id) throws IOException {
    plugged.add(id);
    if (!tcp) {
      return new RaftTransport.InJvm(this);
    }
    if (books.putIfAbsent(id, new AddressBook()) == null) {
      for (String other : books.keySet()) {
        books.get(id).put(other, relay(id, other));
        books.get(other).put(id, relay(other, id));
      }
    }
    try (ServerSocket probe = listen()) {
      addresses.put(id, addressOf(probe));
    }
    return new RaftTransport.Tcp(addresses.get(id), books.get(id), null);
  }

  void unplug(String id) {
    plugged.remove(id);
  }

  private boolean connects(String from, String to) {
    return plugged.contains(from)
        && plugged.contains(to)
        && minority.contains(from) == minority.contains(to);
  }

  @Override
  RaftServer reach(String from, String to) {
    RaftServer server = super.reach(from, to);
    if (server == null || !connects(from, to)) {
      return null;
    }
    return (RaftServer)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RaftServer.class},
            (proxy, method, arguments) -> {
              try {
                Object reply = method.invoke(server, arguments);
                return reply instanceof CompletableFuture<?> later
                    ? later.thenApply(value -> deliver(value, to, from))
                    : deliver(reply, to, from);
              } catch (InvocationTargetException | UncheckedIOException failed) {
                throw failed.getCause();
              }
            });
  }

  private Object deliver(Object reply, String from, String to) {
    if (!connects(from, to)) {
      throw new UncheckedIOException(new IOException("the reply of " + from + " was lost"));
    }
    return reply;
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
  }

  private static InetSocketAddress addressOf(ServerSocket socket) {
    return new InetSocketAddress("127.0.0.1", socket.getLocalPort());
  }

  private InetSocketAddress relay(String from, String to) throws IOException {
    ServerSocket relay = listen();
    relays.add(relay);
    threads.submit(() -> {
      while (true) {
        Socket caller = relay.accept();
        threads.submit(() -> forward(caller, from, to));
      }
    });
    return addressOf(relay);
  }

  private Void forward(Socket caller, String from, String to) throws IOException {
    try (caller;
        Socket callee = new Socket()) {
      if (connects(from, to)) {
        callee.connect(addresses.get(to));
        threads.submit(() -> copy(callee, caller, to, from));
        copy(caller, callee, from, to);
      }
      return null;
    }
  }

  private Void copy(Socket in, Socket out, String from, String to) throws IOException {
    try (in;
        out) {
      out.setTcpNoDelay(true);
      byte[] buffer = new byte[16384];
      for (int count; (count = in.getInputStream().read(buffer)) > 0 && connects(from, to); ) {
        out.getOutputStream().write(buffer, 0, count);
      }
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket relay : relays) {
      relay.close();
    }
    threads.shutdown();
  }
}

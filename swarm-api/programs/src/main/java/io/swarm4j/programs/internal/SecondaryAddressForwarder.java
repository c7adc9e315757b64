package io.swarm4j.programs.internal;

import io.swarm4j.model.Ip;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a program's TCP ports reachable on all addresses of its task. A task on several networks
 * has an address on each, but the program listens only on the first address. This class listens on
 * the other addresses and forwards connections to the first.
 *
 * <p>The forwarding is needed for clients that resolve the task's name themselves. These are
 * in-process Java tasks, native commands, and programs of other nodes. The load balancer and the
 * Java programs that this JVM has started connect to the first address directly.
 */
final class SecondaryAddressForwarder {
  private static final Logger LOG = LoggerFactory.getLogger(SecondaryAddressForwarder.class);

  private final TaskNetwork network;
  private final TaskSockets sockets;
  private final Set<Integer> forwarded = ConcurrentHashMap.newKeySet();

  SecondaryAddressForwarder(TaskNetwork network, TaskSockets sockets) {
    this.network = network;
    this.sockets = sockets;
  }

  void forward(int port) {
    if (!forwarded.add(port)) {
      return;
    }
    InetSocketAddress program = new InetSocketAddress(network.address().toInetAddress(), port);
    for (Ip address : network.furtherAddresses()) {
      try {
        sockets.accept(
            new ServerSocket(port, 0, address.toInetAddress()), client -> carry(client, program));
      } catch (IOException taken) {
        LOG.warn(
            "task={} is unreachable at its additional address {}:{}, because the port cannot be"
                + " opened there",
            network.hostName(),
            address,
            port,
            taken);
      }
    }
  }

  private void carry(Socket client, InetSocketAddress program) throws IOException {
    // Reset the client's connection on close, unless both directions end normally.
    client.setSoLinger(true, 0);
    try (Socket server = new Socket(Proxy.NO_PROXY)) {
      server.bind(new InetSocketAddress(client.getInetAddress(), 0));
      server.connect(program);
      CompletableFuture<Boolean> answered = new CompletableFuture<>();
      sockets.serve(
          () -> answered.complete(false),
          _ -> {
            try {
              copy(server, client);
              answered.complete(true);
            } catch (IOException broken) {
              client.close();
            }
          });
      copy(client, server);
      client.setSoLinger(!answered.join(), 0);
    }
  }

  private static void copy(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    from.getInputStream().transferTo(to.getOutputStream());
    to.shutdownOutput();
  }
}

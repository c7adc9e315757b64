package io.swarm4j.agent.internal;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Occupies a TCP port so that connection attempts time out, as they would if the machine had lost
 * power. A closed port would refuse them immediately, so this class opens a listener and fills its
 * backlog.
 */
public final class SilentPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SilentPort.class);

  /**
   * The number of connections that fill a backlog of one. Linux queues one connection more than the
   * backlog.
   */
  private static final int FILLERS = 2;

  private final List<Closeable> sockets = new ArrayList<>();

  /** Occupies the given address. This has no effect if the port is already in use. */
  public SilentPort(InetSocketAddress address) {
    try {
      ServerSocket listener = new ServerSocket();
      sockets.add(listener);
      listener.bind(address, 1);
      for (int i = 0; i < FILLERS; i++) {
        SocketChannel filler = SocketChannel.open();
        sockets.add(filler);
        filler.configureBlocking(false);
        filler.connect(address);
      }
    } catch (IOException taken) {
      LOG.debug(
          "{} could not be occupied, so connections to it may be refused instead of timing out",
          address,
          taken);
    }
  }

  @Override
  public void close() throws IOException {
    for (Closeable socket : sockets) {
      socket.close();
    }
  }
}

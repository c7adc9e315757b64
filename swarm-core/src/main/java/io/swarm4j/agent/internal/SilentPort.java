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
 * A TCP port at which attempts to connect time out, as at a machine without power: a listener whose
 * backlog is full. A closed port would refuse them at once.
 */
public final class SilentPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SilentPort.class);

  /** Connections that fill a backlog of one, which Linux takes to mean two. */
  private static final int FILLERS = 2;

  private final List<Closeable> sockets = new ArrayList<>();

  /** Occupies a port; without effect if it is taken. */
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
      LOG.debug("{} could not be kept silent", address, taken);
    }
  }

  @Override
  public void close() throws IOException {
    for (Closeable socket : sockets) {
      socket.close();
    }
  }
}

package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.swarm4j.model.Ip;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A DNS server that answers every query with NXDOMAIN, as a public server does for the name of a
 * service.
 */
final class UnknowingNameServer implements AutoCloseable {
  private static final int PORT = 53;

  private final DatagramSocket socket;
  private final List<String> questions = new CopyOnWriteArrayList<>();

  UnknowingNameServer(Ip address) throws IOException {
    socket = new DatagramSocket(PORT, address.toInetAddress());
    new Thread(this::serve, "unknowing-name-server").start();
  }

  /** Returns the raw bytes of each query as Latin-1 text. */
  List<String> questions() {
    return questions;
  }

  private void serve() {
    try {
      while (!socket.isClosed()) {
        byte[] message = new byte[512];
        DatagramPacket packet = new DatagramPacket(message, message.length);
        socket.receive(packet);
        questions.add(new String(message, 0, packet.getLength(), ISO_8859_1));
        message[2] |= (byte) 0x80; // Mark the message as a response.
        message[3] = (byte) 0x83; // Set "recursion available" and NXDOMAIN.
        socket.send(packet);
      }
    } catch (IOException failure) {
      if (!socket.isClosed()) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}

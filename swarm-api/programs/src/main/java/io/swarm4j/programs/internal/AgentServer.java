package io.swarm4j.programs.internal;

import io.swarm4j.model.Ip;
import io.swarm4j.programs.internal.agent.Datagrams;
import io.swarm4j.programs.internal.agent.Parent;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of the Java agent in one task's JVM over a loopback socket. {@link Parent}
 * defines the requests. Thread-safe; methods may block.
 */
final class AgentServer implements AutoCloseable {
  private static final InetAddress MACHINE = Ip.v4(127, 0, 0, 1).toInetAddress();
  private static final int BACKLOG = 1024;
  private static final int TOKEN_MILLIS = 60_000;
  private static final int MAX_ADDRESSES = 1000;

  private final TaskNetwork network;
  private final TaskSockets sockets;
  private final SecondaryAddressForwarder further;
  private final String token;
  private @Nullable InetSocketAddress nameServer;

  AgentServer(TaskNetwork network, Time time) {
    this.network = network;
    this.sockets = new TaskSockets(time);
    this.further = new SecondaryAddressForwarder(network, sockets);
    Chance chance = Chance.secure();
    this.token =
        HexFormat.of().toHexDigits(chance.nextLong())
            + HexFormat.of().toHexDigits(chance.nextLong());
  }

  /**
   * Starts listening, and returns the value of the environment variable from which the agent reads
   * its {@code Settings}.
   */
  String open() throws IOException {
    ServerSocket listener = new ServerSocket(0, BACKLOG, MACHINE);
    sockets.accept(listener, this::serve);

    return String.join(
        " ",
        "" + listener.getLocalPort(),
        token,
        "" + network.address(),
        "" + network.isMapped(),
        "" + network.isRelayed(),
        network.hostName());
  }

  private void serve(Socket agent) throws IOException {
    agent.setTcpNoDelay(true);
    agent.setSoTimeout(TOKEN_MILLIS);
    DataInputStream in = new DataInputStream(new BufferedInputStream(agent.getInputStream()));
    DataOutputStream out = new DataOutputStream(agent.getOutputStream());
    if (!MessageDigest.isEqual(
        token.getBytes(StandardCharsets.UTF_8), in.readUTF().getBytes(StandardCharsets.UTF_8))) {
      return;
    }
    agent.setSoTimeout(0);
    while (true) {
      String[] request = in.readUTF().split(" ", 2);
      String answer;
      try {
        answer = answer(request[0], request[1]);
      } catch (IOException | RuntimeException refused) {
        answer = Parent.REFUSED + refused.getMessage();
      }
      out.writeUTF(answer);
    }
  }

  private String answer(String question, String arguments) throws IOException {
    String[] words = arguments.split(" ");
    return switch (question) {
      case Parent.RESOLVE ->
          network.resolve(arguments).stream()
              .limit(MAX_ADDRESSES)
              .map(Ip::toString)
              .collect(Collectors.joining(" "));
      case Parent.NAME -> network.nameOf(ip(words[0]));
      case Parent.PLACE -> "" + network.reservedMachinePort(Integer.parseInt(words[0]));
      case Parent.BOUND ->
          bound(
              Integer.parseInt(words[0]),
              Integer.parseInt(words[1]),
              Boolean.parseBoolean(words[2]),
              Boolean.parseBoolean(words[3]));
      case Parent.CONNECT -> {
        Ip to = ip(words[0]);
        int port = Integer.parseInt(words[1]);
        yield text(network.connect(to, port, Integer.parseInt(words[2])));
      }
      case Parent.SEND -> text(send(ip(words[0]), Integer.parseInt(words[1])));
      case Parent.CALLER -> Objects.toString(network.caller(Integer.parseInt(words[0])), "");
      case Parent.SENDER -> text(network.sender(Integer.parseInt(words[0])));
      default -> throw new IOException("the Java agent sent an unknown request: " + question);
    };
  }

  private String bound(int port, int machinePort, boolean stream, boolean serves) {
    if (serves) {
      further.forward(port);
    }
    network.bound(port, machinePort, stream, serves);
    return "";
  }

  /**
   * Returns the address to which the program must send a datagram. As in a container, a DNS query
   * to any name server outside the swarm is redirected to the task's own name server.
   */
  private InetSocketAddress send(Ip to, int port) throws IOException {
    return port == Datagrams.DNS && !network.isOfSwarm(to) ? nameServer() : network.send(to, port);
  }

  private synchronized InetSocketAddress nameServer() throws IOException {
    if (nameServer == null) {
      DatagramSocket socket = new DatagramSocket(0, MACHINE);
      nameServer = new InetSocketAddress(MACHINE, socket.getLocalPort());
      sockets.serve(socket, new TaskNameServer(network)::serve);
    }
    return nameServer;
  }

  /** Parses an IP address, ignoring the zone suffix that an IPv6 address may have. */
  private static Ip ip(String literal) {
    return Ip.parse(literal.replaceFirst("%.*", ""));
  }

  private static String text(@Nullable InetSocketAddress place) {
    return place == null ? "" : place.getAddress().getHostAddress() + " " + place.getPort();
  }

  @Override
  public void close() {
    sockets.close();
  }
}

package io.swarm4j.programs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Hashtable;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import javax.naming.directory.InitialDirContext;

/**
 * A test program that does not use Swarm4J. It listens with each kind of Java socket, and replies
 * with {@code HOSTNAME PEER-ADDRESS LOCAL-PORT}. On the HTTP port 7080, it also executes the
 * command in a request's query.
 */
public final class Peer {
  static final int HTTP = 7080;
  static final int BLOCKING = 7001;
  static final int CHANNEL = 7002;
  static final int ASYNCHRONOUS = 7003;
  static final int ON_LOCALHOST = 7004;
  static final int UDP = 7005;

  private Peer() {}

  public static void main(String[] args) throws Exception {
    for (ServerSocket server :
        new ServerSocket[] {
          new ServerSocket(BLOCKING),
          new ServerSocket(ON_LOCALHOST, 0, InetAddress.getLoopbackAddress())
        }) {
      forever(() -> {
        try (Socket client = server.accept()) {
          client
              .getOutputStream()
              .write(answer(client.getRemoteSocketAddress(), client.getLocalPort()));
        }
        return null;
      });
    }
    ServerSocketChannel channel = ServerSocketChannel.open().bind(new InetSocketAddress(CHANNEL));
    forever(() -> {
      try (SocketChannel client = channel.accept()) {
        int port = channel.socket().getLocalPort();
        return client.write(ByteBuffer.wrap(answer(client.getRemoteAddress(), port)));
      }
    });
    var asynchronous =
        AsynchronousServerSocketChannel.open().bind(new InetSocketAddress("0.0.0.0", ASYNCHRONOUS));
    forever(() -> {
      try (var client = asynchronous.accept().get()) {
        int port = ((InetSocketAddress) client.getLocalAddress()).getPort();
        return client.write(ByteBuffer.wrap(answer(client.getRemoteAddress(), port))).get();
      }
    });
    DatagramSocket udp = new DatagramSocket(UDP);
    forever(() -> {
      DatagramPacket packet = new DatagramPacket(new byte[100], 100);
      udp.receive(packet);
      packet.setData(answer(packet.getSocketAddress(), udp.getLocalPort()));
      udp.send(packet);
      return null;
    });
    HttpServer http = HttpServer.create(new InetSocketAddress(HTTP), 0);
    http.setExecutor(Executors.newCachedThreadPool());
    http.createContext(
        "/",
        exchange -> {
          String query = exchange.getRequestURI().getQuery();
          byte[] body;
          try {
            body =
                query == null
                    ? answer(exchange.getRemoteAddress(), http.getAddress().getPort())
                    : perform(query.split(","), args).getBytes(UTF_8);
          } catch (Exception failure) {
            body = failure.toString().getBytes(UTF_8);
          }
          exchange.sendResponseHeaders(200, body.length);
          try (exchange) {
            exchange.getResponseBody().write(body);
          }
        });
    http.start();
  }

  private static byte[] answer(Object peer, int port) throws IOException {
    String from = ((InetSocketAddress) peer).getAddress().getHostAddress();
    return (InetAddress.getLocalHost().getHostName() + " " + from + " " + port).getBytes(UTF_8);
  }

  private static void forever(Callable<?> step) {
    new Thread(
            () -> {
              while (true) {
                try {
                  step.call();
                } catch (Exception failure) {
                  System.err.println(failure);
                }
              }
            })
        .start();
  }

  private static String perform(String[] words, String[] args) throws Exception {
    return switch (words[0]) {
      case "address" -> InetAddress.getLocalHost().getHostAddress();
      case "pid" -> "" + ProcessHandle.current().pid();
      case "java" -> "" + Runtime.version().feature();
      case "property" -> "" + System.getProperty(words[1]);
      case "read" -> Files.readString(Path.of(args[Integer.parseInt(words[1])]));
      case "write" -> "" + Files.writeString(Path.of(args[Integer.parseInt(words[1])]), words[2]);
      case "name" -> InetAddress.getByName(words[1]).getHostName();
      case "resolve" ->
          Arrays.stream(InetAddress.getAllByName(words[1]))
              .map(InetAddress::getHostAddress)
              .collect(Collectors.joining(" "));
      case "dns" -> askNameServer(words[1]);
      case "bind" -> bind(words);
      case "sweep" -> sweep(new InetSocketAddress(words[1], UDP));
      default -> call(words[0], words[1], Integer.parseInt(words[2]));
    };
  }

  private static String bind(String[] words) throws IOException {
    int port = Integer.parseInt(words[2]);
    try (ServerSocket socket = new ServerSocket(port, 0, InetAddress.getByName(words[1]))) {
      return "bound " + socket.getLocalPort();
    }
  }

  /** Sends a datagram from every free UDP port, and returns the distinct replies. */
  private static String sweep(InetSocketAddress to) throws IOException {
    List<DatagramSocket> sockets = new ArrayList<>();
    Set<String> answers = new TreeSet<>();
    try {
      while (true) {
        DatagramSocket socket = new DatagramSocket();
        sockets.add(socket);
        answers.add(exchange(socket, to));
      }
    } catch (BindException noneLeft) {
      return String.join(", ", answers);
    } finally {
      sockets.forEach(DatagramSocket::close);
    }
  }

  private static String exchange(DatagramSocket socket, InetSocketAddress to) throws IOException {
    socket.setSoTimeout(20_000);
    socket.send(new DatagramPacket(new byte[1], 1, to));
    DatagramPacket reply = new DatagramPacket(new byte[100], 100);
    socket.receive(reply);
    if (!reply.getSocketAddress().equals(to)) {
      throw new IOException("a reply from " + reply.getSocketAddress());
    }
    return new String(reply.getData(), 0, reply.getLength(), UTF_8);
  }

  @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // JNDI is the only DNS client in the JDK.
  private static String askNameServer(String name) throws Exception {
    Hashtable<String, String> settings = new Hashtable<>();
    settings.put("java.naming.factory.initial", "com.sun.jndi.dns.DnsContextFactory");
    settings.put("java.naming.provider.url", "dns://127.0.0.53");
    return ""
        + new InitialDirContext(settings).getAttributes(name, new String[] {"A"}).get("A").get();
  }

  private static String call(String client, String host, int port) throws Exception {
    InetSocketAddress to = new InetSocketAddress(InetAddress.getByName(host), port);
    URI uri = URI.create("http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    ByteBuffer buffer = ByteBuffer.allocate(100);
    switch (client) {
      case "socket" -> {
        try (Socket socket = new Socket(to.getAddress(), port)) {
          buffer.put(socket.getInputStream().readAllBytes());
        }
      }
      case "channel" -> {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.INET)) {
          channel.connect(to);
          channel.read(buffer);
        }
      }
      case "asynchronous" -> {
        try (var channel = AsynchronousSocketChannel.open()) {
          channel.connect(to).get();
          channel.read(buffer).get();
        }
      }
      case "url" -> buffer.put(uri.toURL().openStream().readAllBytes());
      case "http" -> {
        HttpRequest request = HttpRequest.newBuilder(uri).build();
        buffer.put(
            HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofByteArray())
                .body());
      }
      case "datagram" -> {
        try (DatagramSocket socket = new DatagramSocket()) {
          return exchange(socket, to);
        }
      }
      case "connected" -> {
        try (DatagramChannel channel = DatagramChannel.open().connect(to)) {
          channel.write(ByteBuffer.allocate(1));
          channel.read(buffer);
          channel.disconnect();
        }
      }
      default -> throw new IllegalArgumentException(client);
    }
    return new String(buffer.array(), 0, buffer.position(), UTF_8);
  }
}

package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/**
 * A proxy in front of a Docker Engine's socket that injects faults into individual requests. It
 * forces one request per connection, so that it sees every request.
 */
public final class EngineProxy implements AutoCloseable {
  private static final int HALF_ANSWER = 150;

  /** What the proxy does with a request. */
  public sealed interface Fate {
    /** Forwards the request and its response unchanged. */
    Fate PASS = new Pass();

    /** Closes the connection without forwarding the request. */
    Fate CUT_BEFORE = new CutBefore();

    /** Forwards the request, but drops the response. */
    Fate LOSE_ANSWER = new Answer(0);

    /** Forwards the request, but truncates the response. */
    Fate HALVE_ANSWER = new Answer(HALF_ANSWER);

    record Pass() implements Fate {}

    record CutBefore() implements Fate {}

    /**
     * Waits for the engine's whole response, and forwards only the given number of bytes. A
     * negative number counts from the end.
     */
    record Answer(int bytes) implements Fate {}

    /** Streams the response, and closes the connection after the given number of bytes. */
    record CutAfter(int bytes) implements Fate {}

    /** Closes the connection after the given number of bytes that follow the request's headers. */
    record CutInputAfter(int bytes) implements Fate {}

    /** Responds with status 200 and an empty body, without forwarding the request. */
    record Empty() implements Fate {}

    /** Responds with status 500 and the given message, without forwarding the request. */
    record Refuse(String message) implements Fate {}

    /** Delays the request until the latch is released. */
    record Hold(CountDownLatch gate) implements Fate {}
  }

  private final Path engine;
  private final ServerSocketChannel server;
  private final Path socket;
  private final List<String> seen = new CopyOnWriteArrayList<>();
  private final List<SocketChannel> open = new CopyOnWriteArrayList<>();
  private volatile Function<String, Fate> rule = request -> Fate.PASS;

  /** Listens on {@code socket}, and forwards requests to the socket {@code engine}. */
  public EngineProxy(Path socket, Path engine) throws IOException {
    this.socket = socket;
    this.engine = engine;
    this.server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    daemon(this::accept);
  }

  public EngineAddress address() {
    return EngineAddress.of("unix://" + socket);
  }

  /**
   * Sets the rule that maps each request line, such as {@code POST
   * /v1.41/containers/create?name=a}, to its fate.
   */
  public void rule(Function<String, Fate> newRule) {
    rule = newRule;
  }

  /** Returns the request lines that the proxy has received. */
  List<String> seen() {
    return seen;
  }

  private static void daemon(Runnable work) {
    Thread thread = new Thread(work, "engine-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    try {
      while (true) {
        SocketChannel client = server.accept();
        open.add(client);
        daemon(() -> serve(client));
      }
    } catch (IOException closed) {
      // The proxy has been closed.
    }
  }

  private void serve(SocketChannel client) {
    try (client;
        SocketChannel back = SocketChannel.open(UnixDomainSocketAddress.of(engine))) {
      open.add(back);
      byte[] head = head(client);
      if (head.length == 0) {
        return;
      }
      String text = new String(head, ISO_8859_1);
      String request = text.substring(0, text.indexOf(" HTTP/"));
      seen.add(request);
      act(rule.apply(request), client, back, oneRequest(text));
    } catch (IOException ended) {
      // One side has closed the connection.
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private void act(Fate fate, SocketChannel client, SocketChannel back, byte[] head)
      throws IOException, InterruptedException {
    if (fate instanceof Fate.CutBefore) {
      return;
    }
    if (fate instanceof Fate.Refuse refusal) {
      answer(client, "500 Internal Server Error", "{\"message\":\"" + refusal.message() + "\"}");
      return;
    }
    if (fate instanceof Fate.Empty) {
      answer(client, "200 OK", "");
      return;
    }
    if (fate instanceof Fate.Hold hold) {
      hold.gate.await();
    }
    write(back, head);
    if (fate instanceof Fate.CutInputAfter cut) {
      daemon(() -> pump(back, client, Long.MAX_VALUE));
      pump(client, back, cut.bytes);
      return;
    }
    daemon(() -> pump(client, back, Long.MAX_VALUE));
    if (fate instanceof Fate.Answer part) {
      ByteArrayOutputStream answer = new ByteArrayOutputStream();
      ByteBuffer buffer = ByteBuffer.allocate(8192);
      while (back.read(buffer.clear()) > 0) {
        answer.write(buffer.array(), 0, buffer.position());
      }
      byte[] all = answer.toByteArray();
      write(
          client,
          java.util.Arrays.copyOf(
              all, part.bytes < 0 ? all.length + part.bytes : Math.min(all.length, part.bytes)));
    } else if (fate instanceof Fate.CutAfter cut) {
      pump(back, client, cut.bytes);
    } else {
      pump(back, client, Long.MAX_VALUE);
    }
  }

  private static void answer(SocketChannel client, String status, String json) throws IOException {
    byte[] body = json.getBytes(UTF_8);
    String head =
        "HTTP/1.1 "
            + status
            + "\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: "
            + body.length
            + "\r\n\r\n";
    write(client, head.getBytes(ISO_8859_1));
    write(client, body);
    client.shutdownOutput();
    // Closing now would break the request of a client that is still sending its body.
    Channels.newInputStream(client).transferTo(OutputStream.nullOutputStream());
  }

  /**
   * Reads the request line and the headers. Returns an empty array if the connection ends first.
   */
  private static byte[] head(SocketChannel client) throws IOException {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    ByteBuffer one = ByteBuffer.allocate(1);
    while (!head.toString(ISO_8859_1).endsWith("\r\n\r\n")) {
      if (client.read(one.clear()) < 1) {
        return new byte[0];
      }
      head.write(one.array()[0]);
    }
    return head.toByteArray();
  }

  private static byte[] oneRequest(String head) {
    boolean upgrades = head.toLowerCase(java.util.Locale.ROOT).contains("upgrade:");
    return (upgrades
            ? head
            : head.replaceFirst("(?i)\r\nConnection: [^\r]*", "")
                .replaceFirst("\r\n", "\r\nConnection: close\r\n"))
        .getBytes(ISO_8859_1);
  }

  private static void pump(SocketChannel from, SocketChannel to, long bytes) {
    ByteBuffer buffer = ByteBuffer.allocate(8192);
    long left = bytes;
    try {
      while (left > 0 && from.read(buffer.clear()) > 0) {
        int count = (int) Math.min(left, buffer.position());
        write(to, java.util.Arrays.copyOf(buffer.array(), count));
        left -= count;
      }
      to.shutdownOutput();
    } catch (IOException ended) {
      // One side has closed the connection.
    }
  }

  private static void write(SocketChannel target, byte[] bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      target.write(buffer);
    }
  }

  /** Closes the connections that are open now. */
  public void cutAll() throws IOException {
    for (SocketChannel each : open) {
      each.close();
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    cutAll();
  }
}

package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.internal.Durations;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix socket through which {@code swarm4j restart} talks to a node's process.
 *
 * <p>A request names the program that replaces the process. It must therefore come from the node's
 * own user or from root, and cannot be a part of the Engine API, which also serves remote clients
 * and tasks. The socket is next to that of the Engine API.
 *
 * <p>Request and response are each in the format of {@link Properties}, and end when their sender
 * shuts down its output. Different versions must understand each other, so keys may only be added.
 * Each request is handled on a thread of its own.
 */
final class RestartSocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestartSocket.class);
  private static final int MAX_BYTES = 1 << 16;
  private static final Duration ACCEPT_RETRY = Duration.ofMillis(200);

  private final Path path;
  private final ServerSocketChannel server;
  private final BiConsumer<Properties, Consumer<Map<String, String>>> handler;

  /**
   * Starts to serve requests.
   *
   * @param engine the node's Engine API socket, which this process must already be serving
   * @param handler receives each request, and a function that sends the response
   */
  RestartSocket(Path engine, BiConsumer<Properties, Consumer<Map<String, String>>> handler)
      throws IOException {
    this.path = beside(engine);
    this.handler = handler;
    this.server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    // The socket gets its name only after its permissions, which the umask may leave too wide.
    Path unfinished = path.resolveSibling(engine.getFileName() + ".new");
    try {
      Files.deleteIfExists(unfinished);
      server.bind(UnixDomainSocketAddress.of(unfinished));
      Files.setPosixFilePermissions(unfinished, PosixFilePermissions.fromString("rw-------"));
      dropEarlyConnections();
      Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException | RuntimeException failure) {
      server.close();
      throw failure;
    }
    start(this::accept);
  }

  private void dropEarlyConnections() throws IOException {
    server.configureBlocking(false);
    for (SocketChannel early = server.accept(); early != null; early = server.accept()) {
      early.close();
    }
    server.configureBlocking(true);
  }

  static Path beside(Path engine) {
    return engine.resolveSibling(engine.getFileName() + ".ctl");
  }

  /**
   * Sends a request to the node that serves the Engine API at a socket, and returns its response.
   *
   * @throws SocketTimeoutException if the node does not respond in time
   */
  static Properties ask(Path engine, Map<String, String> request, Duration timeout)
      throws IOException {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      // A channel has no timeout of its own, but closing it ends any call that blocks.
      CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> Closeables.quietly(channel));
      channel.connect(UnixDomainSocketAddress.of(beside(engine)));
      write(channel, request);
      return read(channel);
    } catch (ClosedChannelException late) {
      throw new SocketTimeoutException(
          "the node's process has not responded for " + Durations.exact(timeout));
    }
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "swarm4j-restart");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    while (server.isOpen()) {
      try {
        SocketChannel client = server.accept();
        start(() -> answer(client));
      } catch (IOException failure) {
        // A failure such as too many open files passes, and the operator then needs this socket.
        LOG.debug("the socket {} could not accept a request", path, failure);
        LockSupport.parkNanos(ACCEPT_RETRY.toNanos());
      }
    }
  }

  private void answer(SocketChannel client) {
    try (client) {
      handler.accept(
          read(client),
          response -> {
            try {
              write(client, response);
            } catch (IOException gone) {
              LOG.debug("the command has ended before it received the response", gone);
            }
          });
    } catch (IOException broken) {
      LOG.debug("a request at {} could not be read", path, broken);
    }
  }

  private static void write(SocketChannel channel, Map<String, String> values) throws IOException {
    Properties message = new Properties();
    message.putAll(values);
    StringWriter text = new StringWriter();
    message.store(text, null);
    Channels.newOutputStream(channel).write(text.toString().getBytes(UTF_8));
    channel.shutdownOutput();
  }

  private static Properties read(SocketChannel channel) throws IOException {
    byte[] bytes = Channels.newInputStream(channel).readNBytes(MAX_BYTES);
    Properties message = new Properties();
    message.load(new StringReader(new String(bytes, UTF_8)));
    return message;
  }

  @Override
  public void close() throws IOException {
    server.close();
    Files.deleteIfExists(path);
  }
}

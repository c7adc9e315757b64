package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.SwarmSocket;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Serves the Engine API on a node's Unix socket, and sends the requests of operator commands to
 * that socket. As a picocli mixin, this class provides the {@code --engine} option of these
 * commands.
 */
public final class NodeSocket {

  @Option(
      names = "--engine",
      paramLabel = "SOCKET",
      defaultValue = "${env:SWARM_ENGINE:-/run/swarm4j/engine.sock}",
      description =
          "The Unix socket of the running node, as set with `swarm4j node --engine` (default:"
              + " ${DEFAULT-VALUE}).")
  private Path socket = Path.of("");

  /**
   * Serves a node's Docker Engine API on a Unix socket, and prints the matching {@code DOCKER_HOST}
   * setting.
   *
   * @param containers the Docker Engine that runs the node's containers, or null if the node has
   *     none
   * @param forTasks an additional socket for tasks that mount the Docker socket, or null if there
   *     is none
   */
  static AutoCloseable serve(
      Path socket,
      SwarmNode node,
      NodeSeat seat,
      NodeMetrics metrics,
      @Nullable EngineAddress containers,
      @Nullable SwarmSocket forTasks,
      PrintStream out) {
    EngineApi.Builder builder =
        EngineApi.of(seat)
            .unixSocket(socket.toAbsolutePath().normalize())
            .hostName(node.hostname())
            .metrics(metrics);
    if (containers != null) {
      builder.engine(containers);
    }
    if (forTasks != null) {
      builder.unixSocket(forTasks.path());
    }
    EngineApi api = builder.start();
    out.println("export DOCKER_HOST=" + api.hosts().getFirst());
    if (forTasks == null) {
      return api;
    }
    forTasks.served();
    return () -> {
      api.close();
      forTasks.close();
    };
  }

  /**
   * Sends an HTTP request to the node's socket.
   *
   * @param path the request path, relative to {@code /swarm4j/}
   * @return the body of the response
   * @throws SwarmException if the node rejects the request; the message contains the node's reason
   */
  String ask(String method, String path) {
    return ask(socket, method, "/swarm4j/" + path);
  }

  Path path() {
    return socket;
  }

  /** Returns {@code name=value} for a query string, with the value URL-encoded. */
  public static String parameter(String name, String value) {
    return name + "=" + URLEncoder.encode(value, UTF_8);
  }

  /**
   * Sends an HTTP request with an absolute path to the given Unix socket, and returns the body of
   * the response.
   */
  public static String ask(Path socket, String method, String path) {
    return ask(socket, method, path, "");
  }

  /**
   * Sends an HTTP request to the given Unix socket, and returns the body of the response.
   *
   * @param json the body of the request, or an empty string
   */
  public static String ask(Path socket, String method, String path, String json) {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      channel.write(ByteBuffer.wrap(request("localhost", method, path, json)));
      return body(Channels.newInputStream(channel).readAllBytes());
    } catch (IOException unreached) {
      throw unreachable(socket, unreached);
    }
  }

  /** Opens a connection to the node's socket. */
  SocketChannel connect() {
    try {
      return SocketChannel.open(UnixDomainSocketAddress.of(socket));
    } catch (IOException unreached) {
      throw unreachable(socket, unreached);
    }
  }

  private static UnavailableException unreachable(Path socket, IOException unreached) {
    return new UnavailableException(
        "no node answers at "
            + socket
            + " ("
            + unreached.getMessage()
            + "); check that the node is running, specify its socket with --engine, and run this"
            + " command as a user who may open the socket",
        unreached);
  }

  /** Checks whether the socket exists, and this user may open it. */
  boolean isAccessible() {
    return Files.isWritable(socket);
  }

  /** Formats an HTTP request after which the server closes the connection. */
  static byte[] request(String host, String method, String path, String json) {
    String request =
        method
            + " "
            + path
            + " HTTP/1.1\r\nHost: "
            + host
            + "\r\nConnection: close\r\n"
            + (json.isEmpty() ? "" : "Content-Type: application/json\r\n")
            + "Content-Length: "
            + json.getBytes(UTF_8).length
            + "\r\n\r\n"
            + json;
    return request.getBytes(UTF_8);
  }

  /**
   * Returns the body of an HTTP response.
   *
   * @throws SwarmException if the response reports an error
   */
  static String body(byte[] response) {
    String answer = new String(response, UTF_8);
    int end = answer.indexOf("\r\n\r\n");
    String text = end < 0 ? "" : answer.substring(end + 4).strip();
    if (!answer.startsWith("HTTP/1.1 20")) {
      String why = Json.errorText(text).replaceFirst("^rpc error: code = \\w+ desc = ", "");
      throw new SwarmException("the node rejected the request: " + why);
    }
    return Printable.lines(text);
  }
}

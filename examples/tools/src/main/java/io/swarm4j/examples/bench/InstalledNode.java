package io.swarm4j.examples.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node that {@code bin/swarm4j} runs from a configuration file, as on a server.
 *
 * @param socket the Unix socket of the node's Engine API
 * @param seconds the time from starting the command until {@code /readyz} succeeded
 * @param cpuSeconds the CPU time that the process used until then
 */
record InstalledNode(Process process, Path socket, Path log, double seconds, double cpuSeconds)
    implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(10);

  /**
   * Starts a node and waits until it is ready.
   *
   * @param program the command that runs {@code bin/swarm4j}
   * @param home the node's folder, whose name becomes the node's name
   * @param settings additional lines for the configuration file
   */
  static InstalledNode start(List<String> program, Path home, String... settings)
      throws IOException {
    Path socket = Files.createDirectories(home).resolve("sock");
    Path log = home.resolve("log");
    List<String> lines = new ArrayList<>(List.of(settings));
    lines.add("name = " + home.getFileName());
    lines.add("data = " + home.resolve("data"));
    lines.add("engine = " + socket);
    lines.add("monitor = 127.0.0.1:0");
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("node", "--config=" + Files.write(home.resolve("conf"), lines)));
    long begun = System.nanoTime();
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    while (!isReady(socket)) {
      if (!process.isAlive() || System.nanoTime() - begun > TIMEOUT.toNanos()) {
        process.destroyForcibly();
        throw new IOException("the node in " + home + " is not ready:\n" + Files.readString(log));
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    double seconds = (System.nanoTime() - begun) / 1e9;
    Duration cpu = process.info().totalCpuDuration().orElseThrow();
    return new InstalledNode(process, socket, log, seconds, cpu.toMillis() / 1e3);
  }

  private static boolean isReady(Path socket) {
    try {
      ask(socket, "GET /readyz", "");
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  /**
   * Sends an HTTP request with an ASCII body to a Unix socket.
   *
   * @param request the method and the path, such as {@code GET /readyz}
   * @throws IOException if the response status is not 2xx
   */
  static void ask(Path socket, String request, String body) throws IOException {
    String text =
        request
            + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
            + "Content-Type: application/json\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n"
            + body;
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      channel.write(ByteBuffer.wrap(text.getBytes(UTF_8)));
      String answer = new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
      if (!answer.startsWith("HTTP/1.1 2")) {
        throw new IOException(request + " was answered with " + answer);
      }
    }
  }

  /**
   * Returns the configuration line with which another node joins the swarm that this node has
   * created.
   *
   * @param role "worker" or "manager"
   */
  String join(String role) throws IOException {
    Matcher told =
        Pattern.compile("to add a " + role + ":.* --join (\\S+ \\S+)")
            .matcher(Files.readString(log));
    if (!told.find()) {
      throw new IOException(log + " does not contain the join command for a " + role);
    }
    return "join = " + told.group(1);
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}

package platform;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Runs the three processes of a platform, and lets a test send them requests, kill them and restart
 * them.
 */
final class Members implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  // Each member has three ports for the swarm, one for the API and one for the router.
  private static final int PORTS = 5;
  private static final InetAddress LOCAL = InetAddress.getLoopbackAddress();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Process[] processes = new Process[3];
  private final Path directory;
  private final int firstPort = freePorts();

  record Answer(int status, JsonNode json) {}

  Members(Path directory) throws IOException {
    this.directory = directory;
    for (int member = 0; member < 3; member++) {
      start(member);
    }
  }

  /**
   * Returns the first of a block of free ports for all members. The block lies below the kernel's
   * ephemeral range, so that the ports of a killed member stay free.
   */
  private static int freePorts() {
    while (true) {
      int first = ThreadLocalRandom.current().nextInt(12_000, 29_000);
      try {
        for (int port = first; port < first + 3 * PORTS; port++) {
          new ServerSocket(port).close();
        }
        return first;
      } catch (IOException taken) {
        // A port of this block is in use, so try another block.
      }
    }
  }

  private int port(int member, int offset) {
    return firstPort + member * PORTS + offset;
  }

  void start(int member) throws IOException {
    List<String> all = IntStream.range(0, 3).mapToObj(i -> "127.0.0.1:" + port(i, 0)).toList();
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Dplatform.idle=10",
            "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
            "-cp",
            System.getProperty("java.class.path"),
            GatedMember.class.getName(),
            directory.resolve("member-" + member).toString(),
            all.get(member),
            String.join(",", all),
            Integer.toString(port(member, 3)),
            Integer.toString(port(member, 4)));
    builder.environment().put("PLATFORM_SECRET", "the secret of this test");
    builder.redirectError(ProcessBuilder.Redirect.appendTo(log(member).toFile()));
    processes[member] = builder.start();
  }

  private Path log(int member) {
    return directory.resolve("member-" + member + ".log");
  }

  int leader() throws InterruptedException {
    return await("a leader", this::findLeader, member -> member >= 0);
  }

  private int findLeader() throws IOException {
    for (int member = 0; member < 3; member++) {
      processes[member].getOutputStream().write('\n');
      processes[member].getOutputStream().flush();
      BufferedReader out = processes[member].inputReader();
      for (String line; (line = out.readLine()) != null && !line.equals("leads: false"); ) {
        if (line.equals("leads: true")) {
          return member;
        }
      }
    }
    return -1;
  }

  /** Kills a member's process, like {@code kill -9}, and waits for it to exit. */
  void kill(int member) throws InterruptedException {
    processes[member].destroyForcibly().waitFor();
  }

  /** Waits until every process can read the swarm's state and answer API requests. */
  void awaitAll() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      int member = i;
      await("member " + i, () -> send(member, "GET", "/none", "", ""), it -> it.status() == 404);
    }
  }

  /**
   * Sends an API request to a random process, and retries while the request fails with an exception
   * or status 503.
   */
  Answer call(String method, String path, String body, String key) throws InterruptedException {
    return await(
        method + " " + path,
        () -> send(ThreadLocalRandom.current().nextInt(3), method, path, body, key),
        answer -> answer.status() != 503);
  }

  Answer call(String method, String path) throws InterruptedException {
    return call(method, path, "", "");
  }

  private Answer send(int member, String method, String path, String body, String key)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(member, 3) + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .header("Authorization", "Bearer the-token-of-this-test")
            .header("Idempotency-Key", key)
            .timeout(Duration.ofSeconds(40))
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    return new Answer(response.statusCode(), new ObjectMapper().readTree(response.body()));
  }

  /**
   * Sends a request to an app through the router of a random process, and returns the raw HTTP
   * response.
   */
  String visit(String host) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(LOCAL, port(ThreadLocalRandom.current().nextInt(3), 4)));
      socket.setSoTimeout(30_000);
      socket
          .getOutputStream()
          .write(("GET / HTTP/1.0\r\nHost: " + host + "\r\n\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /**
   * Polls {@code look} until its result satisfies {@code good}, and returns that result. An
   * exception counts as an unsatisfactory result.
   */
  <T> T await(String what, Callable<T> look, Predicate<T> good) throws InterruptedException {
    Object last = null;
    for (long end = System.nanoTime() + TIMEOUT.toNanos(); System.nanoTime() - end < 0; ) {
      try {
        T result = look.call();
        if (good.test(result)) {
          return result;
        }
        last = result;
      } catch (InterruptedException stop) {
        throw stop;
      } catch (Exception failed) {
        last = failed;
      }
      Thread.sleep(100);
    }
    throw new AssertionError("timed out waiting for " + what + "; last seen: " + last + logs());
  }

  private String logs() {
    StringBuilder all = new StringBuilder();
    for (int member = 0; member < 3; member++) {
      all.append("\n--- member ").append(member);
      try {
        List<String> lines = Files.readAllLines(log(member));
        lines.stream()
            .skip(Math.max(0, lines.size() - 40))
            .forEach(line -> all.append('\n').append(line));
      } catch (IOException unreadable) {
        all.append(": ").append(unreadable);
      }
    }
    return all.toString();
  }

  @Override
  public void close() throws InterruptedException {
    for (int member = 0; member < 3; member++) {
      kill(member);
    }
  }
}

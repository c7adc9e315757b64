package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.TestJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests managers with the smallest heap that the manual recommends. Their JVMs exit at the first
 * {@code OutOfMemoryError}.
 */
@Tag("slow")
@Timeout(value = 400, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("jvms")
class SmallHeapTest {
  private static final String FULL = "memory is nearly full";

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Process> processes = new ArrayList<>();
  private final List<Socket> stalled = new ArrayList<>();
  private final List<String> output = new CopyOnWriteArrayList<>();
  private String collector = "-XX:+UseSerialGC";
  @TempDir Path root;

  @AfterEach
  void end() throws Exception {
    for (Socket socket : stalled) {
      socket.close();
    }
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void anEmbeddedManagerRefusesEachKindOfGrowthUntilThereIsRoom() throws IOException {
    Manager manager = new Manager("memory");

    fillAndEmpty(manager, "specs", "labels", "configs", "secrets", "records", "runs");
    manager.ask("create");
    assertThat(manager.ask("replicas")).contains(FULL);
  }

  @Test
  void soDoALeaderAndItsFollower() throws IOException {
    Manager leader = new Manager(root.resolve("leader").toString());
    leader.ask("create");
    assertThat(leader.ask("specs")).contains(FULL);

    Manager follower =
        new Manager(root.resolve("follower").toString(), leader.hello[1], leader.hello[2]);

    assertThat(follower.read("t0", "/services").join()).isEqualTo(200);
    assertThat(follower.ask("remove")).isEqualTo("removed");
    fillAndEmpty(follower, "configs");
  }

  @Test
  void theOperatorIsRefusedTooAndCanMakeRoom() throws IOException {
    collector = "-XX:+UseG1GC"; // With G1, the state can fill the whole heap.
    Manager manager = new Manager(root.toString());

    for (String kind : List.of("operator specs", "operator configs")) {
      assertThat(manager.ask(kind)).contains(FULL).doesNotStartWith("0 rounds");
      assertThat(manager.read("operator", "/services").join()).isEqualTo(200);
      assertThat(manager.read("operator", "/configs").join()).isEqualTo(200);
      assertThat(manager.ask("clear")).isEqualTo("removed");
    }
  }

  private void fillAndEmpty(Manager manager, String... kinds) throws IOException {
    for (String kind : kinds) {
      manager.ask("create");
      assertThat(manager.ask(kind)).as(kind).contains(FULL).doesNotStartWith("0 rounds");
      assertThat(manager.create("quiet", "web", "idle", 1, 10).join().statusCode()).isEqualTo(201);
      for (String list : List.of("/services", "/configs")) {
        assertThat(all(SmallManager.TENANTS, i -> manager.read("t" + i, list))).containsOnly(200);
      }
      assertThat(manager.ask("remove")).isEqualTo("removed");
    }
  }

  @Test
  void largeRequestsAndAnswersOfManyTenantsLeaveRoomForAQuietOne() throws IOException {
    Manager manager = new Manager(root.toString());
    manager.ask("create");

    assertThat(manager.create("t0", "many", "idle", 100, 1_500_000).join().statusCode())
        .isEqualTo(201);
    for (int round = 0; round < 4; round++) {
      String prefix = "s" + round + "-";
      assertThat(
              all(
                  18,
                  i ->
                      manager
                          .create("t" + i % 6, prefix + i, "idle", 0, 1_500_000)
                          .handle((answer, cutOff) -> status(answer))))
          .isSubsetOf(201, 429, 503);
    }
    String tokens = "{\"Name\":\"a\",\"Args\":[" + "\"a\",".repeat(1_000_000) + "\"a\"]}";
    assertThat(manager.send("t1", "/services/create", tokens).join().body()).contains("heap");
    assertThat(manager.read("t0", "/tasks").join()).isEqualTo(200);
    assertThat(all(40, i -> manager.read("t0", "/services/many"))).isSubsetOf(200, 429);

    assertThat(manager.create("quiet", "noisy", "noisy", 1, 10).join().statusCode()).isEqualTo(201);
    for (int i = 0; i < 8; i++) {
      manager.stall("quiet", "/services/noisy/logs?stdout=1&follow=1");
      for (String path : List.of("/tasks", "/services", "/services/many")) {
        manager.stall("t0", path);
      }
    }
    assertThat(manager.read("quiet", "/services/noisy/logs?stdout=1&tail=1").join()).isEqualTo(200);
    assertThat(manager.create("quiet", "web", "idle", 1, 10).join().statusCode()).isEqualTo(201);
    assertThat(manager.read("quiet", "/tasks").join()).isEqualTo(200);
    assertThat(manager.ask("remove")).isEqualTo("removed");
  }

  @Test
  void unreadLogsIdleConnectionsAndACrashLoopLeaveRoomForAQuietTenant() throws IOException {
    Manager manager = new Manager(root.toString());
    manager.ask("create");
    assertThat(manager.create("t0", "chatty", "chatty", 30, 10).join().statusCode()).isEqualTo(201);
    String loop =
        """
        {"Name": "loop", "TaskTemplate": {"ContainerSpec": {"Image": "brief"},
         "RestartPolicy": {"Delay": 1000000, "MaxAttempts": 1000000}}}\
        """;
    assertThat(manager.send("t1", "/services/create", loop).join().statusCode()).isEqualTo(201);

    int idle = 0;
    while (idle < 1000 && manager.open("t2", "/_ping")) {
      idle++;
    }
    for (int i = 0; i < 60; i++) {
      manager.open("t0", "/services/chatty/logs?stdout=1&follow=1");
    }

    assertThat(idle).isBetween(64, 512);
    assertThat(manager.create("quiet", "web", "idle", 1, 10).join().statusCode()).isEqualTo(201);
    assertThat(manager.read("operator", "/nodes").join()).isEqualTo(200);
    assertThat(manager.ask("remove")).isEqualTo("removed");
  }

  /** 503 for a manager that is full, and for one that hung up during the upload. */
  private static int status(HttpResponse<String> answer) {
    return answer == null || answer.body().contains(FULL) ? 503 : answer.statusCode();
  }

  private static List<Integer> all(int count, IntFunction<CompletableFuture<Integer>> request) {
    return IntStream.range(0, count).mapToObj(request).toList().stream()
        .map(CompletableFuture::join)
        .toList();
  }

  private final class Manager {
    private final Process process;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final String[] hello;
    private final URI uri;

    Manager(String... arguments) throws IOException {
      process =
          TestJvm.of(SmallManager.class)
              .options("-Xmx128m", "-XX:+ExitOnOutOfMemoryError", collector)
              // Filling a heap takes so much work that the optimizing compiler pays.
              .options("-XX:TieredStopAtLevel=4")
              .arguments(arguments)
              .process()
              .redirectErrorStream(true)
              .start();
      processes.add(process);
      new Thread(this::readOutput).start();
      hello = answer().split(" ", -1);
      uri = URI.create(hello[0].replace("tcp:", "http:"));
    }

    private void readOutput() {
      try (BufferedReader lines = process.inputReader(UTF_8)) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          output.add(line);
          if (line.startsWith(">")) {
            answers.add(line);
          }
        }
      } catch (IOException ended) {
        output.add(ended.toString());
      }
      answers.add("ended");
    }

    String ask(String command) throws IOException {
      OutputStream in = process.getOutputStream();
      in.write((command + "\n").getBytes(UTF_8));
      in.flush();
      return answer();
    }

    private String answer() throws IOException {
      try {
        String line = answers.take();
        assertThat(line).as("%s", output).startsWith(">");
        return line.substring(1);
      } catch (InterruptedException late) {
        throw new IOException(output.toString(), late);
      }
    }

    CompletableFuture<HttpResponse<String>> create(
        String scope, String name, String image, int replicas, int bytes) {
      return send(
          scope,
          "/services/create",
          "{\"Name\":\""
              + name
              + "\",\"Mode\":{\"Replicated\":{\"Replicas\":"
              + replicas
              + "}},\"TaskTemplate\":{\"RestartPolicy\":{\"Condition\":\"none\"},"
              + "\"ContainerSpec\":{\"Image\":\""
              + image
              + "\",\"Labels\":{\"a\":\""
              + "x".repeat(bytes)
              + "\"}}}}");
    }

    CompletableFuture<HttpResponse<String>> send(String scope, String path, String json) {
      return client.sendAsync(
          request(scope, path).POST(HttpRequest.BodyPublishers.ofString(json)).build(),
          HttpResponse.BodyHandlers.ofString());
    }

    CompletableFuture<Integer> read(String scope, String path) {
      return client
          .sendAsync(request(scope, path).build(), HttpResponse.BodyHandlers.discarding())
          .thenApply(HttpResponse::statusCode);
    }

    private HttpRequest.Builder request(String scope, String path) {
      return HttpRequest.newBuilder(uri.resolve(path))
          .header("Authorization", "Bearer " + scope)
          .header("Content-Type", "application/json");
    }

    /** Sends a request, and stops reading after the first byte of the response. */
    void stall(String scope, String path) throws IOException {
      assertThat(open(scope, path)).isTrue();
    }

    /** Sends a request on a connection that stays open, and returns whether an answer begins. */
    boolean open(String scope, String path) throws IOException {
      Socket socket = new Socket(uri.getHost(), uri.getPort());
      stalled.add(socket);
      String head = " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + scope + "\r\n\r\n";
      socket.getOutputStream().write(("GET " + path + head).getBytes(UTF_8));
      return socket.getInputStream().read() == 'H';
    }
  }
}

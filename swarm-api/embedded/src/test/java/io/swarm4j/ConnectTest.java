package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Usage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests connections from a manager to Java tasks, and how these and the balancer's connections are
 * counted.
 */
@Timeout(120)
class ConnectTest {
  private static final int PORT = 7000;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final CompletableFuture<String> uploaded = new CompletableFuture<>();
  private final JvmImages images =
      JvmImages.builder()
          .image(
              "echo",
              task -> {
                task.serve(
                    PORT, client -> client.getInputStream().transferTo(client.getOutputStream()));
                task.awaitStop();
              })
          .image(
              "name",
              task -> {
                task.serve(
                    PORT, client -> client.getOutputStream().write(task.name().getBytes(UTF_8)));
                task.awaitStop();
              })
          .image(
              "sink",
              task -> {
                task.serve(PORT, client -> uploaded.complete(text(client)));
                task.awaitStop();
              })
          .build();

  private Swarm swarm = Swarm.builder().workers(2).images(images).start();

  @AfterEach
  void close() {
    swarm.close();
  }

  private void run(ServiceSpec spec) {
    swarm.services().apply(spec);
    swarm.services().awaitConverged(spec.name(), LIMIT);
  }

  private static String text(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }

  private static void echo(Socket socket) throws IOException {
    socket.getOutputStream().write(42);
    assertThat(socket.getInputStream().read()).isEqualTo(42);
  }

  @Test
  void tasksTakeTurnsAtAPortThatIsNotPublished() throws IOException {
    run(ServiceSpec.of("web", "name").withReplicas(3));
    List<String> answers = new ArrayList<>();

    for (int i = 0; i < 6; i++) {
      try (Socket socket = swarm.services().connect("web", PORT)) {
        answers.add(text(socket).substring(0, 5));
      }
    }

    assertThat(answers)
        .containsExactlyInAnyOrder("web.1", "web.1", "web.2", "web.2", "web.3", "web.3");
    assertThat(swarm.services().usage("web").tasks().values())
        .extracting(Usage::connections)
        .containsExactly(2L, 2L, 2L);
  }

  @Test
  void moreThanAnyBufferHoldsPassesInBothDirectionsAfterAHalfClose() throws IOException {
    run(ServiceSpec.of("web", "echo"));
    byte[] sent = new byte[8 << 20];
    new Random(1).nextBytes(sent);

    try (Socket socket = swarm.services().connect("web", PORT)) {
      CompletableFuture<Void> writing =
          CompletableFuture.runAsync(() -> {
            try {
              socket.getOutputStream().write(sent);
              socket.shutdownOutput();
            } catch (IOException broken) {
              throw new UncheckedIOException(broken);
            }
          });
      assertThat(socket.getInputStream().readAllBytes()).isEqualTo(sent);
      writing.join();
    }
  }

  @Test
  void dataWrittenBeforeTheSocketIsClosedReachesTheTask() throws IOException {
    run(ServiceSpec.of("web", "sink"));
    String upload = "x".repeat(200_000);

    try (Socket socket = swarm.services().connect("web", PORT)) {
      socket.getOutputStream().write(upload.getBytes(UTF_8));
    }

    assertThat(uploaded.join()).isEqualTo(upload);
  }

  @Test
  void aReadTimesOutAndALostNodeResetsTheConnection() throws IOException {
    run(ServiceSpec.of("web", "echo").withConstraint("node.hostname==w1"));

    try (Socket socket = swarm.services().connect("web", PORT)) {
      socket.setSoTimeout(20);
      assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
      socket.setSoTimeout(0);
      echo(socket);
      assertThat(socket.toString()).contains("addr=web/", "port=7000");

      swarm.nodes().halt("w1");

      assertThatThrownBy(
              () -> {
                while (true) {
                  socket.getOutputStream().write(new byte[10_000]);
                }
              })
          .isInstanceOf(SocketException.class);
    }
  }

  @Test
  void connectingToAnUnreachableServiceOrPortFailsWithTheReason() throws IOException {
    run(ServiceSpec.of("web", "echo"));
    run(ServiceSpec.of("asleep", "echo").withReplicas(0));
    Services services = swarm.services();

    assertThatThrownBy(() -> services.connect("none", PORT)).isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> services.connect("web", 0))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("1 to 65535");
    assertThatThrownBy(() -> services.connect("asleep", PORT))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("no task is ready");
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> services.connect("web", other.getLocalPort()))
          .isInstanceOf(ConnectException.class)
          .hasMessageContaining(
              "web.1: the task is not known to listen on port " + other.getLocalPort());
    }
    assertThat(swarm.usage().total().connections()).isZero();
  }

  @Test
  void connectionsOfTheBalancerAndOfManagersAddUpAndOutliveTheService() throws IOException {
    run(ServiceSpec.of("web", "echo").withReplicas(2).withPort(0, PORT));
    URI published = swarm.services().uri("web", PORT);

    try (Socket balanced = new Socket(published.getHost(), published.getPort());
        Socket direct = swarm.services().connect("web", PORT)) {
      echo(balanced);
      echo(direct);
      Usage now = swarm.services().usage("web").total();
      assertThat(List.of(now.openConnections(), now.connections())).containsOnly(2L);
    }
    try (Socket unsampled = new Socket(published.getHost(), published.getPort())) {
      echo(unsampled);
    }
    swarm.services().remove("web");
    assertThat(swarm.await(view -> view.tasks().isEmpty(), LIMIT)).isTrue();

    Usage after = swarm.usage().total();
    assertThat(after.openConnections()).isZero();
    assertThat(after.connections()).isEqualTo(3);
    assertThat(after.cpu()).isPositive();
  }

  @Test
  void aSwarmWithADataDirectoryKeepsItsTotalsOverARestart(@TempDir Path data) throws IOException {
    swarm.close();
    swarm = Swarm.builder().images(images).dataDirectory(data).start();
    run(ServiceSpec.of("web", "echo"));
    try (Socket socket = swarm.services().connect("web", PORT)) {
      echo(socket);
    }

    swarm.close();
    swarm = Swarm.builder().images(images).dataDirectory(data).start();

    assertThat(swarm.services().usage("web").total().connections()).isEqualTo(1);
    swarm.close();
  }
}

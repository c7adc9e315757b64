package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the network faults between tasks that are Java code in this JVM. */
@Tag("slow")
class NetworkFaultsTest extends NetworkFaultsContract {
  private static final Map<String, JvmTask> TASKS = new ConcurrentHashMap<>();
  private static final BlockingQueue<Socket> ACCEPTED = new LinkedBlockingQueue<>();

  @Override
  protected Swarm start(Swarm.Builder builder) {
    return builder
        .image("echo", NetworkFaultsTest::serve, image -> image.expose(ECHO, HANDED_OVER))
        .image(
            "idle",
            task -> {
              TASKS.put(task.name(), task);
              task.listening(1);
              task.awaitStop();
            },
            image -> image.expose(1))
        .start();
  }

  private static void serve(JvmTask task) throws Exception {
    task.serve(ECHO, client -> client.getInputStream().transferTo(client.getOutputStream()));
    task.serve(
        HANDED_OVER,
        client -> {
          ACCEPTED.add(client);
          task.awaitStop();
        });
    task.awaitStop();
  }

  @Override
  protected ServiceSpec echo(String name) {
    return ServiceSpec.of(name, "echo");
  }

  @Override
  protected ServiceSpec client(String name) {
    return ServiceSpec.of(name, "idle");
  }

  @Override
  protected Socket open(String slot, Way way, int port) throws IOException {
    return TASKS.get(slot).connect(way.host, port);
  }

  private static InetSocketAddress address(Way way) throws IOException {
    return TASKS.get("client.1").reach(way.host, ECHO);
  }

  @Override
  protected void connectQuickly(Way way) throws IOException {
    try (Socket fresh = new Socket()) {
      fresh.connect(address(way), TIMEOUT_MILLIS);
    }
  }

  @Override
  protected Socket handedOver() throws InterruptedException {
    return ACCEPTED.poll(30, TimeUnit.SECONDS);
  }

  @Test
  void anAddressFromBeforeTheCutLeadsIntoSilenceAndAnAttemptOutlastsTheCut() throws Exception {
    InetSocketAddress before = address(Way.VIRTUAL_ADDRESS);
    Faults.Active cut = faults.between("client", "echo").partition();
    InetSocketAddress during = address(Way.VIRTUAL_ADDRESS);
    try (Socket early = new Socket(before.getAddress(), before.getPort());
        SocketChannel attempt = SocketChannel.open()) {
      attempt.configureBlocking(false);
      assertThat(attempt.connect(during)).isFalse();
      assertSilent(early);

      cut.close();

      assertThat(read(early)).isEqualTo(2);
      attempt.configureBlocking(true);
      assertThat(attempt.finishConnect()).isTrue();
      assertEchoes(attempt.socket());
    }
  }

  @Test
  void codeThatPassesNoRelayMakesFaultsAroundItBeRefused() throws IOException {
    run(on("m1", client("direct")));
    Faults.Active earlier = faults.isolation("direct");

    assertThat(TASKS.get("direct.1").resolve("echo")).isNotNull();

    assertThatThrownBy(earlier::close).hasMessageContaining("was incomplete");
    assertThatThrownBy(() -> faults.isolation("w2"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContainingAll("isolation of w2 is refused", "task direct.1", "connect()");
    faults.between("client", "echo").partition().close();
    faults.serverOnly("direct");
    faults.isolation("w2").close();
  }

  @Test
  void javaCodeCanNeitherBeFrozenNorLoseItsDisk() {
    int before = faults.timeline().size();
    assertThatThrownBy(() -> faults.freeze("echo.1"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("cannot be frozen");
    assertThatThrownBy(() -> faults.loseDisk("echo")).hasMessageContaining("is not a program");
    assertThat(faults.timeline()).hasSize(before);
  }
}

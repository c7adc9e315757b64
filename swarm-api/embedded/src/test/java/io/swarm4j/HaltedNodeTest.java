package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(60)
@EnabledOnOs(OS.LINUX) // On other systems, nodes and tasks may share one address.
class HaltedNodeTest {
  private static final int TIMEOUT_MILLIS = 200;

  @Test
  void haltedNodeLeavesConnectionsSilentAndItsTasksDoNotCleanUp() throws Exception {
    AtomicBoolean saved = new AtomicBoolean();
    CompletableFuture<InetSocketAddress> own = new CompletableFuture<>();
    try (Swarm swarm =
        Swarm.builder()
            .workers(1)
            .image(
                "echo",
                task -> {
                  task.serve(
                      7000, client -> client.getInputStream().transferTo(client.getOutputStream()));
                  own.complete(task.bindAddress(7000));
                  task.awaitStop();
                  saved.set(true);
                })
            .start()) {
      swarm
          .services()
          .create(
              ServiceSpec.of("echo", "echo").withPort(0, 7000).withConstraint("node.hostname==w1"));
      swarm.services().awaitConverged("echo", Duration.ofSeconds(30));
      int port = swarm.services().get("echo").endpoint().ports().get(0).published();
      InetSocketAddress halted = new InetSocketAddress(swarm.nodeAddresses().get("w1"), port);
      InetSocketAddress other = new InetSocketAddress(swarm.nodeAddresses().get("m1"), port);

      try (Socket direct = served(own.get());
          Socket balanced = served(other)) {
        swarm.nodes().halt("w1");

        assertSilent(direct);
        assertSilent(balanced);
        assertThatThrownBy(() -> connect(own.get())).isInstanceOf(SocketTimeoutException.class);
        assertThatThrownBy(() -> connect(halted)).isInstanceOf(SocketTimeoutException.class);
        assertThat(saved).isFalse();

        swarm.close();
        direct.setSoTimeout(30_000);
        assertThat(isClosedByPeer(direct)).isTrue();
      }
    }
  }

  private static Socket served(InetSocketAddress server) throws IOException {
    Socket socket = new Socket(server.getAddress(), server.getPort());
    socket.getOutputStream().write(1);
    assertThat(socket.getInputStream().read()).isEqualTo(1);
    return socket;
  }

  private static void connect(InetSocketAddress server) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(server, TIMEOUT_MILLIS);
    }
  }

  private static void assertSilent(Socket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.getOutputStream().write(2);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
  }

  private static boolean isClosedByPeer(Socket socket) {
    try {
      return socket.getInputStream().read() < 0;
    } catch (IOException failure) {
      return !(failure instanceof SocketTimeoutException);
    }
  }
}

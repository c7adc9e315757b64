package io.swarm4j.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(120)
class ProxyResolverTest {
  private static Swarm start(int answer) {
    Swarm swarm =
        Swarm.builder()
            .faults(true)
            .image(
                "db",
                task -> {
                  task.serve(7000, client -> client.getOutputStream().write(answer));
                  task.awaitStop();
                },
                image -> image.expose(7000))
            .start();
    swarm.services().create(ServiceSpec.of("db", "db"));
    swarm.services().awaitConverged("db", Duration.ofMinutes(1));
    return swarm;
  }

  private static int read(Swarm swarm, int millis) throws IOException {
    InetAddress db = ProxyResolver.of(swarm.faults().proxy().getPort()).resolve("db").get(0);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(db, 7000), millis);
      return socket.getInputStream().read();
    }
  }

  @Test
  void aPlainSocketReachesTheServiceOfItsOwnSwarmAndMeetsItsFaults() throws IOException {
    try (Swarm first = start(1);
        Swarm second = start(2)) {
      assertThat(read(first, 30_000)).isEqualTo(1);

      first.faults().isolation("db");

      assertThatThrownBy(() -> read(first, 300)).isInstanceOf(SocketTimeoutException.class);
      assertThat(read(second, 30_000)).isEqualTo(2);
      assertThat(ProxySelector.getDefault().select(URI.create("socket://localhost:1")))
          .containsExactly(Proxy.NO_PROXY);
    }
  }
}

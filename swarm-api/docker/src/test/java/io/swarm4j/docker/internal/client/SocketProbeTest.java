package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.Warnings;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the first request to a socket that accepts connections, as that of a frozen engine does.
 */
@Timeout(60)
class SocketProbeTest {
  private static final Duration MOMENT = Duration.ofMillis(20);

  private ServerSocketChannel engine;
  private EngineAddress address;

  @BeforeEach
  void listen(@TempDir Path folder) throws IOException {
    Path socket = folder.resolve("engine.sock");
    engine =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(socket));
    address = EngineAddress.of("unix://" + socket);
  }

  @AfterEach
  void close() throws IOException {
    engine.close();
  }

  @Test
  void theConnectionToASilentEngineFailsWithTheRemedy() {
    assertThatThrownBy(() -> EngineConnection.open(address, MOMENT))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll("no Docker Engine answers at " + address, "restart the engine");
  }

  @Test
  void theTimeoutStillExpiresAfterTheWarning() {
    assertThatThrownBy(() -> SocketProbe.awaitAnswer(address, MOMENT.multipliedBy(2), MOMENT))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("restart the engine");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void aLateAnswerEndsTheWaitAfterAWarning(int limitInMinutes) throws Exception {
    try (Warnings warnings = new Warnings()) {
      FutureTask<Boolean> probe = probe(Duration.ofMinutes(limitInMinutes));
      Thread.ofPlatform().daemon().start(probe);
      assertThat(warnings.await(address.toString(), Duration.ofSeconds(30))).isTrue();
      assertThat(probe.isDone()).isFalse();

      try (SocketChannel connection = engine.accept()) {
        connection.write(ByteBuffer.allocate(1));

        assertThat(probe.get()).isTrue();
      }
    }
  }

  @Test
  void anInterruptEndsAWaitWithoutATimeout() throws Exception {
    try (Warnings warnings = new Warnings()) {
      FutureTask<Boolean> probe = probe(Duration.ZERO);
      Thread waiting = Thread.ofPlatform().daemon().start(probe);
      assertThat(warnings.await(address.toString(), Duration.ofSeconds(30))).isTrue();

      waiting.interrupt();

      assertThatThrownBy(probe::get).cause().hasMessageContaining("was interrupted");
    }
  }

  private FutureTask<Boolean> probe(Duration limit) {
    return new FutureTask<>(() -> SocketProbe.awaitAnswer(address, limit, MOMENT), true);
  }
}

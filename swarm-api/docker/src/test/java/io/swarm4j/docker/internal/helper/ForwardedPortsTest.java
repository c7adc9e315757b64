package io.swarm4j.docker.internal.helper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ForwardedPortsTest {
  @Test
  void aPortKeepsAcceptingAfterAFailureUntilItIsClosed() throws IOException {
    AtomicInteger attempts = new AtomicInteger();
    ServerSocketChannel listener = ServerSocketChannel.open();

    ForwardedPorts.repeatWhileOpen(
        listener,
        () -> {
          if (attempts.incrementAndGet() == 2) {
            listener.close();
          }
          throw new IOException("Too many open files");
        });

    assertThat(attempts).hasValue(2);
  }
}

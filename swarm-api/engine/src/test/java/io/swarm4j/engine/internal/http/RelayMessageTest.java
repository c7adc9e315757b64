package io.swarm4j.engine.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class RelayMessageTest {
  @Test
  void aFailureWithoutAMessageIsNamedByItsType() {
    Peer engine = new Peer(UnixDomainSocketAddress.of("engine.sock"), null);

    assertThat(Relay.unreachable(engine, new ClosedChannelException()))
        .contains("is unreachable (ClosedChannelException)");
  }
}

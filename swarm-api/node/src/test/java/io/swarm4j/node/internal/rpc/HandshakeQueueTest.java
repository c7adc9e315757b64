package io.swarm4j.node.internal.rpc;

import static io.swarm4j.node.internal.rpc.HandshakeQueue.AT_A_TIME;
import static io.swarm4j.node.internal.rpc.HandshakeQueue.MAX_WAITING;
import static io.swarm4j.node.internal.rpc.HandshakeQueue.TURN_MILLIS;
import static io.swarm4j.node.internal.rpc.HandshakeQueue.WAIT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
  private final HandshakeQueue queue = new HandshakeQueue();
  private final EmbeddedChannel listener = new EmbeddedChannel(queue);
  private final List<Channel> clients = new ArrayList<>();

  @BeforeEach
  void stopTheClock() {
    listener.freezeTime();
  }

  @Test
  void aHandshakeThatEndsMakesRoomForTheNewestConnection() {
    connect(AT_A_TIME + 3);
    assertThat(admitted()).hasSize(AT_A_TIME);

    queue.ended(clients.get(0).remoteAddress());
    clients.get(1).close();

    assertThat(admitted())
        .hasSize(AT_A_TIME + 2)
        .endsWith(clients.get(AT_A_TIME + 2), clients.get(AT_A_TIME + 1));
  }

  @Test
  void clientsThatStandStillLoseTheirTurnButNotTheirConnection() {
    connect(AT_A_TIME + 1);

    pass(TURN_MILLIS);

    assertThat(admitted()).hasSize(AT_A_TIME + 1);
    assertThat(clients).allMatch(Channel::isOpen);
  }

  @Test
  void aConnectionThatHasWaitedTooLongIsClosedWithoutAHandshake() {
    connect(AT_A_TIME + 1);
    Channel overtaken = clients.get(AT_A_TIME);

    for (long waited = 0; waited < WAIT_MILLIS; waited += TURN_MILLIS) {
      connect(AT_A_TIME);
      pass(TURN_MILLIS);
    }

    assertThat(overtaken.isOpen()).isFalse();
    assertThat(admitted()).doesNotContain(overtaken);
  }

  @Test
  void theOldestConnectionIsClosedWhenTooManyWait() {
    connect(AT_A_TIME + MAX_WAITING + 1);

    assertThat(clients).filteredOn(each -> !each.isOpen()).containsExactly(clients.get(AT_A_TIME));
  }

  @Test
  void waitingConnectionsEndWithTheListener() {
    connect(AT_A_TIME + 2);

    listener.close();

    assertThat(clients.subList(AT_A_TIME, AT_A_TIME + 2)).noneMatch(Channel::isOpen);
  }

  private void connect(int count) {
    for (int i = 0; i < count; i++) {
      SocketAddress address = InetSocketAddress.createUnresolved("client", clients.size());
      Channel client =
          new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
              return address;
            }
          };
      clients.add(client);
      listener.writeInbound(client);
    }
  }

  private void pass(long millis) {
    listener.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    listener.runPendingTasks();
  }

  private Queue<Object> admitted() {
    listener.runPendingTasks();
    return listener.inboundMessages();
  }
}

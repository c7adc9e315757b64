package io.swarm4j.node.internal.rpc;

import static io.swarm4j.node.internal.rpc.HandshakeQueue.AT_A_TIME;
import static io.swarm4j.node.internal.rpc.HandshakeQueue.MAX_WAITING;
import static io.swarm4j.node.internal.rpc.HandshakeQueue.MIN_AT_A_TIME;
import static io.swarm4j.node.internal.rpc.HandshakeQueue.SLOW_MILLIS;
import static io.swarm4j.node.internal.rpc.HandshakeQueue.STEPS;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HandshakeQueueTest {
  private static final long TICK_MILLIS = 10;

  private final HandshakeQueue queue = new HandshakeQueue();
  private final EmbeddedChannel listener = new EmbeddedChannel(queue);
  private final List<EmbeddedChannel> clients = new ArrayList<>();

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

  enum Stall {
    SILENT,
    TRICKLING,
    AFTER_EARLY_HELLO,
    AFTER_LATE_HELLO
  }

  @ParameterizedTest
  @EnumSource
  void stalledClientsLoseTheirTurnOnTimeButKeepTheirConnection(Stall stall) {
    connect(2 * AT_A_TIME);

    for (long waited = 0; waited < TURN_MILLIS; waited += TICK_MILLIS) {
      assertThat(admitted()).hasSize(AT_A_TIME);
      for (EmbeddedChannel client : clients.subList(0, AT_A_TIME)) {
        if (stall == Stall.TRICKLING) {
          client.writeInbound("one byte");
        } else if ((stall == Stall.AFTER_EARLY_HELLO && waited == 0)
            || (stall == Stall.AFTER_LATE_HELLO && waited == TURN_MILLIS - TICK_MILLIS)) {
          client.writeInbound("ClientHello");
          client.writeOutbound("ServerHello");
        }
      }
      pass(TICK_MILLIS);
    }

    assertThat(admitted()).hasSize(2 * AT_A_TIME);
    assertThat(clients).allMatch(Channel::isOpen);
  }

  @Test
  void aServerThatIsAlwaysBehindEndsTheTurnsOfStalledClientsAfterTheLastStep() {
    connect(2 * AT_A_TIME);

    for (int step = 0; step < STEPS; step++) {
      assertThat(admitted()).hasSize(AT_A_TIME);
      passWhileBusy(TURN_MILLIS);
    }

    assertThat(admitted()).hasSize(2 * AT_A_TIME);
  }

  @Test
  void handshakesThatTheServerDelaysLowerTheLimitToItsMinimum() {
    finishDelayedHandshakes();

    connect(AT_A_TIME);

    assertThat(admitted()).hasSize(MIN_AT_A_TIME);
  }

  @Test
  void fastHandshakesRestoreTheLimit() {
    finishDelayedHandshakes();
    for (int i = 0; i < AT_A_TIME; i++) {
      connect(1);
      finishAdmittedHandshakes();
    }

    connect(2 * AT_A_TIME);

    assertThat(admitted()).hasSize(AT_A_TIME);
  }

  @Test
  void stalledClientsRestoreTheLimitWithinTwoTurnsEvenIfTheServerIsBehind() {
    finishDelayedHandshakes();
    connect(3 * AT_A_TIME);

    for (int turn = 0; turn < 2; turn++) {
      admitted().clear();
      for (int step = 0; step < STEPS; step++) {
        passWhileBusy(TURN_MILLIS);
      }
    }

    assertThat(admitted()).hasSize(AT_A_TIME);
  }

  @Test
  void slowClientsDoNotLowerTheLimit() {
    connect(AT_A_TIME);
    pass(SLOW_MILLIS);
    finishAdmittedHandshakes();

    connect(AT_A_TIME);

    assertThat(admitted()).hasSize(AT_A_TIME);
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

  private void finishDelayedHandshakes() {
    connect(AT_A_TIME);
    passWhileBusy(SLOW_MILLIS);
    finishAdmittedHandshakes();
  }

  private void finishAdmittedHandshakes() {
    while (!admitted().isEmpty()) {
      Channel client = listener.readInbound();
      queue.ended(client.remoteAddress());
    }
  }

  private void connect(int count) {
    for (int i = 0; i < count; i++) {
      SocketAddress address = InetSocketAddress.createUnresolved("client", clients.size());
      EmbeddedChannel client =
          new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
              return address;
            }
          };
      client.freezeTime();
      clients.add(client);
      listener.writeInbound(client);
    }
  }

  private void pass(long millis) {
    for (long passed = 0; passed < millis; passed += TICK_MILLIS) {
      passWhileBusy(TICK_MILLIS);
    }
  }

  /** Advances the clocks of all channels, and only then runs the timers that have become due. */
  private void passWhileBusy(long millis) {
    listener.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    clients.forEach(client -> client.advanceTimeBy(millis, TimeUnit.MILLISECONDS));
    clients.forEach(EmbeddedChannel::runPendingTasks);
    listener.runPendingTasks();
  }

  private Queue<Object> admitted() {
    listener.runPendingTasks();
    return listener.inboundMessages();
  }
}

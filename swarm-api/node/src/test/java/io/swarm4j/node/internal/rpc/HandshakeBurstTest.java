package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates a burst of workers at a slow server, on virtual time.
 *
 * <p>One event loop accepts the connections, and another performs the handshakes. Like a loop of
 * Netty, the second loop processes all sockets that have input before it runs its timers. A worker
 * whose connection is closed tries again after a delay.
 */
class HandshakeBurstTest {
  private static final int WORKERS = 250;
  private static final int MESSAGES_PER_HANDSHAKE = 2;
  private static final long TICK_MILLIS = 10;
  private static final long ROUND_TRIP_MILLIS = 50;
  private static final long HANDSHAKE_TIMEOUT_MILLIS = 5_000;
  private static final long MAX_BACKOFF_MILLIS = 8_000;
  private static final long RUN_MILLIS = 60_000;

  private final HandshakeQueue queue = new HandshakeQueue();
  private final EmbeddedChannel listener = new EmbeddedChannel(queue);
  private final List<Connection> handshaking = new ArrayList<>();
  private long now;
  private int attempts;
  private int handshakes;
  private int connected;

  @ParameterizedTest
  @ValueSource(longs = {20, 40, 60})
  void aSlowServerConnectsAllWorkersWithFewRepeatedHandshakes(long millisPerMessage) {
    listener.freezeTime();
    for (int worker = 0; worker < WORKERS; worker++) {
      startAttempt(worker);
    }

    while (connected < WORKERS && now < RUN_MILLIS) {
      pass(TICK_MILLIS);
      processInput(millisPerMessage);
      runTimers();
    }

    assertThat(handshakes).as("handshakes").isLessThanOrEqualTo(WORKERS * 12 / 10);
    assertThat(connected).as("connected workers").isEqualTo(WORKERS);
  }

  private void startAttempt(int worker) {
    Connection connection = new Connection(worker, attempts++);
    connection.freezeTime();
    // Unlike writeInbound, this call does not run the listener's timers recursively.
    listener.pipeline().fireChannelRead(connection);
  }

  private void processInput(long millisPerMessage) {
    List<Connection> readable = handshaking.stream().filter(each -> each.inputAt <= now).toList();
    for (Connection connection : readable) {
      pass(millisPerMessage);
      connection.inputAt = now + ROUND_TRIP_MILLIS;
      if (++connection.messages == MESSAGES_PER_HANDSHAKE) {
        connected++;
        handshaking.remove(connection);
        queue.ended(connection.remoteAddress());
      }
    }
  }

  private void runTimers() {
    for (Connection connection : List.copyOf(handshaking)) {
      connection.runPendingTasks();
      if (now - connection.admittedAt >= HANDSHAKE_TIMEOUT_MILLIS) {
        handshaking.remove(connection);
        connection.finish();
      }
    }
  }

  /** Advances all clocks, while only the accepting event loop runs. */
  private void pass(long millis) {
    now += millis;
    handshaking.forEach(each -> each.advanceTimeBy(millis, TimeUnit.MILLISECONDS));
    listener.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    listener.runPendingTasks();
    while (!listener.inboundMessages().isEmpty()) {
      Connection admitted = listener.readInbound();
      admitted.admittedAt = now;
      handshaking.add(admitted);
      handshakes++;
    }
  }

  private final class Connection extends EmbeddedChannel {
    private final int worker;
    private final SocketAddress address;
    private long admittedAt;
    private long inputAt;
    private int messages;

    Connection(int worker, int attempt) {
      this.worker = worker;
      address = InetSocketAddress.createUnresolved("worker", attempt);
    }

    @Override
    protected SocketAddress remoteAddress0() {
      return address;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // A retry is never cancelled.
    protected void doClose() throws Exception {
      super.doClose();
      long backoff = MAX_BACKOFF_MILLIS * (worker + 1) / WORKERS;
      listener.eventLoop().schedule(() -> startAttempt(worker), backoff, TimeUnit.MILLISECONDS);
    }
  }
}

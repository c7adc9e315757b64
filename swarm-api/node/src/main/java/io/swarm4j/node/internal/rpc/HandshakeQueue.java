package io.swarm4j.node.internal.rpc;

import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of concurrent TLS handshakes on a server channel, by queuing accepted
 * connections until earlier handshakes have finished.
 *
 * <p>A handshake takes milliseconds on the threads that also carry the sessions of the nodes.
 * Thousands of simultaneous handshakes would delay every heartbeat, and would all time out
 * together. The newest waiting connection is admitted first, because its client is the least likely
 * to give up before the handshake completes.
 *
 * <p>An admitted connection has a <em>turn</em>, during which it counts against the limit. The turn
 * ends when the handshake finishes, when the connection closes, or when the server has waited too
 * long for the client. The server's own delays do not count as waiting, so a slow server admits
 * connections only as fast as it completes their handshakes.
 *
 * <p>Concurrent handshakes also delay each other and the registrations that follow them, which a
 * node abandons after 8 s. Each handshake that the server itself has delayed therefore lowers the
 * limit by one. A turn that ends in any other way raises the limit by one, so stalled clients
 * cannot keep it low.
 *
 * <p>The limit, the turns and the queue are confined to the event loop of the server channel.
 */
final class HandshakeQueue extends ChannelInboundHandlerAdapter {
  static final int AT_A_TIME = 32;
  static final int MIN_AT_A_TIME = 8;
  static final int MAX_WAITING = 4096;

  /**
   * How long the server waits for a client in total before the turn ends, so that a stalled client
   * cannot block other clients.
   */
  static final long TURN_MILLIS = 500;

  /**
   * The duration from which a handshake that finishes within its turn counts as delayed by the
   * server. The client can account for at most {@link #TURN_MILLIS} of this time.
   */
  static final long SLOW_MILLIS = 2 * TURN_MILLIS;

  /**
   * The number of consecutive timers that make up a turn. An event loop reads its sockets between
   * two timers, so this must exceed the three reads that a handshake can need, for the ClientHello,
   * the client's certificate and its HTTP/2 settings. More timers would let a stalled client keep
   * its turn longer on a busy server.
   */
  static final int STEPS = 5;

  /**
   * How long a connection may wait for its TLS handshake to begin before it is dropped. The
   * connection is dropped before the connecting node's own timeout expires. The wait is still long
   * enough for that node to conclude that the manager is busy, and to back off.
   */
  static final long WAIT_MILLIS = 6000;

  /** Maps each client that has a turn to a timer that is due after {@link #SLOW_MILLIS}. */
  private final Map<SocketAddress, ScheduledFuture<?>> turns = new HashMap<>();

  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private int limit = AT_A_TIME;
  private volatile @Nullable ChannelHandlerContext listener;

  private record Waiting(Channel connection, Future<?> expiry) {}

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    listener = context;
    Channel connection = (Channel) accepted;
    if (turns.size() < limit) {
      admit(context, connection);
      return;
    }
    if (waiting.size() >= MAX_WAITING) {
      dropOldest();
    }
    Future<?> expiry =
        context.executor().schedule(this::dropOldest, WAIT_MILLIS, TimeUnit.MILLISECONDS);
    waiting.addLast(new Waiting(connection, expiry));
  }

  /**
   * Reports that the handshake with a client has finished, so that the next connection can be
   * admitted. This method can be called from any thread.
   */
  void ended(@Nullable SocketAddress client) {
    endTurnLater(client, /* finished= */ true);
  }

  private void endTurnLater(@Nullable SocketAddress client, boolean finished) {
    ChannelHandlerContext context = listener;
    if (context != null && client != null) {
      context.executor().execute(() -> endTurn(context, client, finished));
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Neither a close nor an empty timer can fail.
  private void admit(ChannelHandlerContext context, Channel connection) {
    SocketAddress client = connection.remoteAddress();
    if (client != null) { // A connection that has already been closed may have no address.
      turns.put(client, context.executor().schedule(() -> {}, SLOW_MILLIS, TimeUnit.MILLISECONDS));
      connection.pipeline().addLast(new TurnTimer(client));
    }
    context.fireChannelRead(connection);
    connection.closeFuture().addListener(_ -> endTurnLater(client, /* finished= */ false));
  }

  private void endTurn(ChannelHandlerContext context, SocketAddress client, boolean finished) {
    ScheduledFuture<?> slow = turns.remove(client);
    if (slow == null) {
      return;
    }
    boolean delayed = finished && slow.getDelay(TimeUnit.NANOSECONDS) <= 0;
    slow.cancel(false);
    limit = delayed ? Math.max(MIN_AT_A_TIME, limit - 1) : Math.min(AT_A_TIME, limit + 1);
    while (turns.size() < limit && !waiting.isEmpty()) {
      Waiting newest = waiting.removeLast();
      newest.expiry().cancel(false);
      admit(context, newest.connection());
    }
  }

  private void dropOldest() {
    Waiting oldest = waiting.removeFirst();
    oldest.expiry().cancel(false);
    // Closes the channel forcibly, as Netty itself does with a channel that has no event loop yet.
    oldest.connection().unsafe().closeForcibly();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    listener = null;
    while (!waiting.isEmpty()) {
      dropOldest();
    }
    context.fireChannelInactive();
  }

  /**
   * Ends a turn after {@link #TURN_MILLIS}, not counting the time by which the connection's event
   * loop is behind.
   *
   * <p>The timer runs in steps on that event loop, and each step schedules the next. A step that is
   * late because the loop was busy therefore counts only with its nominal length. Input from the
   * client never restarts the timer, so a client gains nothing by sending its bytes one by one.
   */
  private final class TurnTimer extends ChannelInitializer<Channel> {
    private final SocketAddress client;

    TurnTimer(SocketAddress client) {
      this.client = client;
    }

    @Override
    protected void initChannel(Channel connection) {
      countDown(connection, STEPS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Ending a turn twice has no effect.
    private void countDown(Channel connection, int steps) {
      if (!connection.isOpen()) {
        return; // The close has ended the turn, and a new connection may have the same address.
      }
      if (steps == 0) {
        endTurnLater(client, /* finished= */ false);
      } else {
        Runnable next = () -> countDown(connection, steps - 1);
        connection.eventLoop().schedule(next, TURN_MILLIS / STEPS, TimeUnit.MILLISECONDS);
      }
    }
  }
}

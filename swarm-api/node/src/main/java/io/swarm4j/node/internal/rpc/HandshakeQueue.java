package io.swarm4j.node.internal.rpc;

import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of concurrent TLS handshakes on a server channel, by queuing accepted
 * connections until earlier handshakes have finished.
 *
 * <p>A handshake takes milliseconds on the threads that also carry the sessions of the nodes.
 * Thousands of simultaneous handshakes would delay every heartbeat, and would all time out
 * together. The newest waiting connection is admitted first, because its client is the least likely
 * to give up before the handshake completes.
 */
final class HandshakeQueue extends ChannelInboundHandlerAdapter {
  static final int AT_A_TIME = 32;
  static final int MAX_WAITING = 4096;

  /**
   * How long a handshake counts against the concurrency limit, so that a stalled client cannot
   * block other clients.
   */
  static final long TURN_MILLIS = 500;

  /**
   * How long a connection may wait for its TLS handshake to begin before it is dropped. The
   * connection is dropped before the connecting node's own timeout expires. The wait is still long
   * enough for that node to conclude that the manager is busy, and to back off.
   */
  static final long WAIT_MILLIS = 6000;

  private final Map<SocketAddress, Future<?>> turns = new HashMap<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private volatile @Nullable ChannelHandlerContext listener;

  private record Waiting(Channel connection, Future<?> expiry) {}

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    listener = context;
    Channel connection = (Channel) accepted;
    if (turns.size() < AT_A_TIME) {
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
   * Reports that the handshake with a client has finished or failed, so that the next connection
   * can be admitted. This method can be called from any thread.
   */
  void ended(@Nullable SocketAddress client) {
    ChannelHandlerContext context = listener;
    if (context != null && client != null) {
      context.executor().execute(() -> endTurn(context, client));
    }
  }

  @SuppressWarnings(
      "FutureReturnValueIgnored") // The ignored future only reports the connection's close.
  private void admit(ChannelHandlerContext context, Channel connection) {
    SocketAddress client = connection.remoteAddress();
    Runnable end = () -> endTurn(context, client);
    Future<?> former =
        turns.put(client, context.executor().schedule(end, TURN_MILLIS, TimeUnit.MILLISECONDS));
    if (former != null) {
      former.cancel(false);
    }
    context.fireChannelRead(connection);
    connection.closeFuture().addListener(closed -> ended(client));
  }

  private void endTurn(ChannelHandlerContext context, SocketAddress client) {
    Future<?> turn = turns.remove(client);
    if (turn != null) {
      turn.cancel(false);
    }
    while (turns.size() < AT_A_TIME && !waiting.isEmpty()) {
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
}

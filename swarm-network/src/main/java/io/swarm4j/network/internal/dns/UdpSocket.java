package io.swarm4j.network.internal.dns;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.swarm4j.network.internal.dns.Responder.Outcome;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the DNS queries that arrive over UDP at one address. An instance is confined to one event
 * loop.
 */
final class UdpSocket extends LoopSocket {
  private static final Logger log = LoggerFactory.getLogger(UdpSocket.class);
  private static final int BUFFER_BYTES = 4 * 1024 * 1024;

  /** The maximum number of reads per event, after which the loop serves its other sockets. */
  private static final int READS_PER_TURN = 256;

  /**
   * The socket counts as busy once a single read event delivers this many queries. Further queries
   * are then likely to follow immediately.
   */
  private static final int BUSY_THRESHOLD = 4;

  /**
   * The number of times that a busy socket is polled without result before control returns to the
   * event loop.
   */
  private static final int MAX_EMPTY_POLLS = 20;

  private static final int MAX_QUERY_LENGTH = 4096;

  private final QueryHandler exchange;
  private final ByteBuffer query = ByteBuffer.allocateDirect(MAX_QUERY_LENGTH);
  private final ByteBuffer reply = ByteBuffer.allocateDirect(Responder.LARGEST_MESSAGE);

  private UdpSocket(DatagramChannel channel, QueryHandler exchange) {
    super(channel);
    this.exchange = exchange;
  }

  static UdpSocket open(IoEventLoop loop, InetSocketAddress address, QueryHandler exchange)
      throws IOException {
    DatagramChannel channel =
        DatagramChannel.open(
            address.getAddress() instanceof Inet6Address
                ? StandardProtocolFamily.INET6
                : StandardProtocolFamily.INET);
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
      channel.bind(address);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
    UdpSocket socket = new UdpSocket(channel, exchange);
    socket.register(loop);
    return socket;
  }

  InetSocketAddress address() throws IOException {
    return (InetSocketAddress) channel.getLocalAddress();
  }

  /**
   * Reads and answers the queries that are waiting in the socket.
   *
   * <p>Under load, this method keeps polling briefly after the socket has become empty. If the
   * event loop went to sleep instead, the client's next send would have to wake it, which costs
   * more than the polling. Before polling, the thread yields once, so that a client on the same
   * core can send several queries in a row.
   */
  @Override
  @SuppressWarnings("ThreadPriorityCheck") // Lets a client on the same core send.
  public void handle(IoRegistration registration, IoEvent event) {
    int served = 0;
    int looks = 0;
    for (int i = 0; i < READS_PER_TURN; i++) {
      try {
        query.clear();
        InetSocketAddress asker = (InetSocketAddress) channel.receive(query);
        if (asker != null) {
          served++;
          looks = 0;
          query.flip();
          if (!exchange.postpone(query, asker, late -> serve(late, asker))) {
            serve(query, asker);
          }
        } else if (served < BUSY_THRESHOLD || looks == MAX_EMPTY_POLLS) {
          return;
        } else if (looks++ == 0) {
          Thread.yield();
        } else {
          Thread.onSpinWait();
        }
      } catch (IOException e) {
        log.trace("A query could not be read", e);
      } catch (RuntimeException e) {
        log.warn("A query could not be answered", e);
      }
    }
  }

  private void serve(ByteBuffer message, InetSocketAddress asker) {
    Outcome outcome = exchange.respond(message, asker, true, reply);
    if (outcome == Outcome.REPLY) {
      send(reply, asker);
    } else if (outcome == Outcome.FORWARD) {
      byte[] copy = new byte[message.limit()];
      message.get(0, copy);
      exchange.forward(copy, asker, true, late -> send(ByteBuffer.wrap(late), asker));
    }
  }

  /**
   * Sends a reply. A reply that does not fit into the send buffer is dropped, and the client will
   * repeat its query.
   */
  private void send(ByteBuffer message, InetSocketAddress asker) {
    try {
      channel.send(message, asker);
    } catch (IOException e) {
      log.trace("A reply could not be sent", e);
    }
  }
}

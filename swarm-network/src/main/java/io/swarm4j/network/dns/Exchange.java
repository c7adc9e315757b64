package io.swarm4j.network.dns;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the sockets of one address share: who asks there, and what is replied. Confined to one loop,
 * but for the networks, which may change at any time.
 */
final class Exchange {
  private static final int MOST_POSTPONED = 1024;

  private final Executor loop;
  private final AddressHolders holders;
  private final @Nullable Askers askers;
  private final Responder responder;
  private final UdpForwarder udpForwarder;
  private final TcpForwarder tcpForwarder;
  private final LongAdder queries;
  private volatile List<NetworkId> networks;
  private int postponed;

  /**
   * @param networks what askers may see who have no address in the swarm
   */
  Exchange(
      Executor loop,
      AddressHolders holders,
      @Nullable Askers askers,
      Responder responder,
      UdpForwarder udpForwarder,
      TcpForwarder tcpForwarder,
      LongAdder queries,
      List<NetworkId> networks) {
    this.holders = holders;
    this.loop = loop;
    this.askers = askers;
    this.responder = responder;
    this.udpForwarder = udpForwarder;
    this.tcpForwarder = tcpForwarder;
    this.queries = queries;
    this.networks = networks;
  }

  void serve(List<NetworkId> others) {
    networks = others;
  }

  UdpForwarder udpForwarder() {
    return udpForwarder;
  }

  TcpForwarder tcpForwarder() {
    return tcpForwarder;
  }

  int questionEnd() {
    return responder.questionEnd();
  }

  /**
   * Keeps a query until its asker is ready for the answer.
   *
   * @param later gets a copy of it then, on the loop
   * @return false if it is to be answered now
   */
  boolean postpone(ByteBuffer query, InetSocketAddress asker, Consumer<ByteBuffer> later) {
    if (askers == null || postponed == MOST_POSTPONED) {
      return false;
    }
    AddressHolders.Holder holder = holders.holderOf(Ip.of(asker.getAddress()));
    CompletableFuture<?> ready = holder == null ? null : askers.ready(holder).toCompletableFuture();
    if (ready == null || ready.isDone()) {
      return false;
    }
    ByteBuffer copy = ByteBuffer.allocate(query.limit()).put(0, query, 0, query.limit());
    postponed++;
    ready.whenCompleteAsync(
        (done, failure) -> {
          postponed--;
          later.accept(copy);
        },
        loop);
    return true;
  }

  Responder.Outcome respond(
      ByteBuffer query, InetSocketAddress asker, boolean datagram, ByteBuffer reply) {
    queries.increment();
    AddressHolders.Holder holder = holders.holderOf(Ip.of(asker.getAddress()));
    return responder.respond(
        query,
        holder == null ? networks : holder.networks(),
        () -> holder != null && askers != null && askers.hasOwnServers(holder),
        datagram,
        reply);
  }
}

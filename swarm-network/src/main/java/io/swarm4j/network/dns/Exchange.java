package io.swarm4j.network.dns;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.network.dns.Askers.Outlook;
import io.swarm4j.network.dns.Responder.Fallback;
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
  private static final int MAX_POSTPONED = 1024;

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

  /**
   * Keeps a query until its asker is ready for the answer.
   *
   * @param later gets a copy of it then, on the loop
   * @return false if it is to be answered now
   */
  boolean postpone(ByteBuffer query, InetSocketAddress asker, Consumer<ByteBuffer> later) {
    if (askers == null || postponed == MAX_POSTPONED) {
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
    if (holder == null) {
      return responder.respond(query, networks, null, () -> Fallback.UPSTREAMS, datagram, reply);
    }
    Outlook outlook = outlook(holder);
    List<NetworkId> seen = outlook == null ? holder.networks() : outlook.networks();
    return responder.respond(query, seen, holder.id(), () -> fallback(holder), datagram, reply);
  }

  private @Nullable Outlook outlook(AddressHolders.@Nullable Holder holder) {
    return holder == null || askers == null ? null : askers.outlook(holder);
  }

  private Fallback fallback(AddressHolders.Holder holder) {
    if (resolver(holder) != null) {
      return Fallback.OWN_RESOLVER;
    }
    return askers != null && askers.hasOwnServers(holder)
        ? Fallback.OWN_SERVERS
        : Fallback.UPSTREAMS;
  }

  private @Nullable InetSocketAddress resolver(AddressHolders.@Nullable Holder holder) {
    Outlook outlook = outlook(holder);
    return outlook == null ? null : outlook.resolver();
  }

  /**
   * Passes on the query that {@link #respond} has just found to be for others.
   *
   * @param whenDone gets the reply, which tells of a failure where there is none
   */
  void forward(byte[] query, InetSocketAddress asker, boolean datagram, Consumer<byte[]> whenDone) {
    InetSocketAddress resolver = resolver(holders.holderOf(Ip.of(asker.getAddress())));
    if (datagram) {
      udpForwarder.ask(query, responder.questionEnd(), asker.getAddress(), resolver, whenDone);
    } else {
      tcpForwarder.ask(query, responder.questionEnd(), resolver, whenDone);
    }
  }
}

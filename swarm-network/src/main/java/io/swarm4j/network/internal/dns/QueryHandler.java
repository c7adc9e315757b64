package io.swarm4j.network.internal.dns;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.network.internal.dns.Askers.Outlook;
import io.swarm4j.network.internal.dns.Responder.Fallback;
import io.swarm4j.time.internal.Callbacks;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the DNS queries that arrive at one listening address over UDP or TCP. It identifies the
 * client, and then answers, delays or forwards the query.
 *
 * <p>An instance is confined to the server's event loop, except that its list of networks may be
 * replaced at any time.
 */
final class QueryHandler {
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
   * Creates the handler for one listening address.
   *
   * @param networks the networks whose names are visible to clients that have no address in the
   *     swarm
   */
  QueryHandler(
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
   * Delays a DNS query until the networking of the task that sent it is set up. Otherwise the task
   * could receive addresses to which it cannot connect yet.
   *
   * @param later is called on the event loop with a copy of the query once the task's networking is
   *     ready
   * @return true if the query was delayed, or false if the caller must answer it now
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
    Callbacks.whenComplete(
        ready,
        (_, _) ->
            loop.execute(() -> {
              postponed--;
              later.accept(copy);
            }));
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
   * Forwards a query for a name outside the swarm. Must be called directly after {@link #respond}
   * has returned {@code FORWARD} for that query.
   *
   * @param whenDone receives the reply, which is a SERVFAIL response if no server answered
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

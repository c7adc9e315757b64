package io.swarm4j.network.dns;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * What the sockets of one address share: who asks there, and what is replied. Confined to one loop,
 * but for the networks, which may change at any time.
 */
final class Exchange {
  private final AddressHolders holders;
  private final Predicate<AddressHolders.Holder> ownServers;
  private final Responder responder;
  private final UdpForwarder udpForwarder;
  private final TcpForwarder tcpForwarder;
  private final LongAdder queries;
  private volatile List<NetworkId> networks;

  /**
   * @param networks what askers may see who have no address in the swarm
   */
  Exchange(
      AddressHolders holders,
      Predicate<AddressHolders.Holder> ownServers,
      Responder responder,
      UdpForwarder udpForwarder,
      TcpForwarder tcpForwarder,
      LongAdder queries,
      List<NetworkId> networks) {
    this.holders = holders;
    this.ownServers = ownServers;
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

  Responder.Outcome respond(
      ByteBuffer query, InetSocketAddress asker, boolean datagram, ByteBuffer reply) {
    queries.increment();
    AddressHolders.Holder holder = holders.holderOf(Ip.of(asker.getAddress()));
    return responder.respond(
        query,
        holder == null ? networks : holder.networks(),
        () -> holder != null && ownServers.test(holder),
        datagram,
        reply);
  }
}

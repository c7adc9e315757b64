package io.swarm4j.internal.faults;

import io.swarm4j.model.Ip;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Describes the source and the destination of a relay's traffic.
 *
 * @param from the peer that opens the connection
 * @param to the peer that receives the connection
 * @param caller the swarm address of the calling task; null for a relay behind the load balancer
 * @param source the local address to which the relay binds its outgoing socket; null for any
 *     address
 * @param target the address on this machine at which the destination listens; null if it does not
 *     listen
 */
record Route(
    Peer from,
    Peer to,
    Kind kind,
    @Nullable Ip caller,
    @Nullable InetAddress source,
    @Nullable InetSocketAddress target) {

  enum Kind {
    /** The route leads directly to a task. */
    DIRECT,
    /**
     * The route leads to a published port of a node. The load balancer forwards the connection from
     * there to a task, through a second fault injection relay.
     */
    PUBLISHED,
    /**
     * The route leads to the virtual IP address of a service. It passes through two fault injection
     * relays, one before and one behind the load balancer. The first relay identifies the caller.
     * It also keeps connection resets from the load balancer from reaching a caller that a
     * partition has cut off. The second relay applies latency and bandwidth limits.
     */
    VIRTUAL
  }

  /**
   * Returns the peer that counts as the sender when faults are injected between the load balancer
   * and the backend task. This is normally the original caller. If the caller connected to a
   * published port, it is treated as if it ran on the node whose port it used.
   */
  Peer behindBalancer() {
    return kind == Kind.PUBLISHED ? new Peer(to.node(), from.service(), from.slot()) : from;
  }

  InetSocketAddress local() {
    return new InetSocketAddress(source, 0);
  }
}

package io.swarm4j.internal.faults;

import io.swarm4j.model.Ip;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Where a relay leads.
 *
 * @param from the peer that connects
 * @param to the peer that is called
 * @param caller the address of the task that calls; null behind a balancer
 * @param source the address of this machine that stands for it; null for any
 * @param target where the destination listens on this machine; null if it does not
 */
record Route(
    Peer from,
    Peer to,
    Kind kind,
    @Nullable Ip caller,
    @Nullable InetAddress source,
    @Nullable InetSocketAddress target) {

  enum Kind {
    /** To a task. */
    DIRECT,
    /** To a published port of a node, whose balancer takes a further relay to a task. */
    PUBLISHED,
    /**
     * To a virtual address. The relay behind the balancer delays and limits the traffic; this one
     * tells who calls, and keeps the balancer's resets from crossing a partition.
     */
    VIRTUAL
  }

  /** The caller as the relay behind the balancer sees it: at a published port, on that node. */
  Peer behindBalancer() {
    return kind == Kind.PUBLISHED ? new Peer(to.node(), from.service(), from.slot()) : from;
  }

  InetSocketAddress local() {
    return new InetSocketAddress(source, 0);
  }
}

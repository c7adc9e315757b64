package io.swarm4j.network.internal;

import io.swarm4j.model.Ip;

/** Facts about the host's side of the kernel's data plane, which the Docker runtime shares. */
public final class Underlay {
  /**
   * The loopback address at which the node's process passes IPv6 clients to published ports. Unlike
   * 127.0.0.1, it leads only to tasks, and not to a program of the host that listens on the same
   * port.
   */
  public static final Ip RELAY_TARGET = Ip.v4(127, 0, 83, 52);

  private Underlay() {}

  /** Returns how many bytes the IP header of a node's packets is longer than that of IPv4. */
  public static int extraHeader(Ip node) {
    return node.isV4() ? 0 : 20;
  }
}

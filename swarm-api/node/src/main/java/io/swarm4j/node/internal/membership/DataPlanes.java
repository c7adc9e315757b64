package io.swarm4j.node.internal.membership;

import io.swarm4j.NodeNetwork;
import io.swarm4j.model.ConflictException;
import io.swarm4j.network.dataplane.LoopbackLease;
import io.swarm4j.node.internal.NodeSettings;

/** Checks that all nodes of a swarm use the same kind of data plane. */
public final class DataPlanes {

  private DataPlanes() {}

  /** Refuses an address for tasks that the data plane of the node's runtime does not have. */
  public static void requireAddress(NodeSettings settings) {
    NodeNetwork own = settings.runtime().network();
    String asked = settings.dataAddress();
    if (own != null && asked != null && !asked.equals(own.address())) {
      throw new ConflictException(
          "the kernel's data plane of this node is at "
              + own.address()
              + ", not at "
              + asked
              + ": leave that address out, or start the node with it as the one to advertise");
    }
  }

  /**
   * Refuses to join a swarm with another data plane.
   *
   * @param given the address that the swarm gave the node; empty where nodes have their own
   */
  public static void requireSame(NodeSettings settings, String given) {
    requireNoOther(settings, given);
    if (settings.runtime().network() == null && given.isEmpty() && LoopbackLease.isSupported()) {
      throw new ConflictException(
          "the kernels of this swarm's nodes carry its networks: start this node with the kernel's"
              + " data plane, too (--runtime docker --data-plane kernel)");
    }
  }

  /** The same for a member; one that was restored from a backup has yet to learn its address. */
  public static void requireNoOther(NodeSettings settings, String given) {
    if (settings.runtime().network() != null && !given.isEmpty()) {
      throw new ConflictException(
          "this swarm carries its networks in user space, as its first manager was told to: start"
              + " this node without the kernel's data plane (--data-plane user-space)");
    }
  }
}

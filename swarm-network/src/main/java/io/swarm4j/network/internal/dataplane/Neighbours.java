package io.swarm4j.network.internal.dataplane;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Node;
import java.util.List;
import java.util.function.Predicate;

/**
 * Describes how this machine relates to the other machines of a swarm that uses the user-space data
 * plane.
 *
 * @param outside the addresses of this machine that other machines use to reach its published ports
 * @param elsewhere tests whether a node runs on another machine. This machine can still connect to
 *     the IP addresses of such a node's tasks, but only over TCP
 * @since 0.2.0
 */
public record Neighbours(List<Ip> outside, Predicate<Node> elsewhere) {

  /** The instance for a swarm whose nodes all run on this machine. */
  public static final Neighbours NONE = new Neighbours(List.of(), _ -> false);

  public Neighbours {
    outside = List.copyOf(outside);
  }
}

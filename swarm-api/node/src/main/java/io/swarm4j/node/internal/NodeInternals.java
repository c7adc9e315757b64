package io.swarm4j.node.internal;

import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.ServiceId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives the Engine API the operations of a {@code SwarmNode} for standalone containers, which the
 * node's container engine runs outside of any service. The methods take the node as an {@code
 * Object}, because this package must not depend on the package of {@code SwarmNode}.
 */
public final class NodeInternals {
  private static volatile @Nullable Access access;

  private NodeInternals() {}

  /** Reads the membership of a {@code SwarmNode}. */
  public interface Access {
    /** Returns the node's membership, or null if the node is not in a swarm. */
    @Nullable MemberNode member(Object node);

    /** Returns the node's membership, or throws an exception that says why the node has none. */
    MemberNode requireMember(Object node);
  }

  /** Receives the accessor. Only {@code SwarmNode} calls this method. */
  public static void install(Access toNodes) {
    access = toNodes;
  }

  /** Reserves addresses on the swarm's networks for a standalone container. */
  public static Guests.Place attach(Object node, Guests.Guest guest) {
    return Objects.requireNonNull(access).requireMember(node).worker().attach(guest);
  }

  /** Reports the name and id that the container engine has given to an attached container. */
  public static void identify(Object node, Guests.Identity identity) {
    Objects.requireNonNull(access).requireMember(node).worker().identify(identity);
  }

  /**
   * Releases the addresses that {@link #attach} has reserved.
   *
   * @param guest the id of the placeholder service that holds the addresses
   */
  public static void detach(Object node, ServiceId guest) {
    MemberNode member = Objects.requireNonNull(access).member(node);
    if (member != null) {
      member.worker().detach(guest);
    }
  }
}

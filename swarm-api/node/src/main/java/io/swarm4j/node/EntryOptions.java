package io.swarm4j.node;

import io.swarm4j.model.Node.Availability;
import org.jspecify.annotations.Nullable;

/**
 * The addresses and initial availability with which a node creates or joins a swarm. The node
 * remembers the addresses until it leaves the swarm.
 *
 * @param listen the address on which the node listens for other nodes, as {@code HOST[:PORT]} or
 *     the name of a network interface, or null to use the builder's setting
 * @param advertise the address at which other nodes reach this node, in the same form as {@code
 *     listen}, or null to use the builder's setting
 * @param dataAddress the address or network interface for the node's tasks and published ports, or
 *     null to use the builder's setting
 * @param availability whether the node initially accepts tasks
 */
public record EntryOptions(
    @Nullable String listen,
    @Nullable String advertise,
    @Nullable String dataAddress,
    Availability availability) {

  /** Options that use the builder's addresses and let the node accept tasks. */
  public static final EntryOptions DEFAULT =
      new EntryOptions(null, null, null, Availability.ACTIVE);
}

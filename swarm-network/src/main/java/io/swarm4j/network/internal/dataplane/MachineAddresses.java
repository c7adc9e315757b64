package io.swarm4j.network.internal.dataplane;

import io.swarm4j.agent.PortMap;
import io.swarm4j.model.Ip;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Describes the addresses on which a swarm can listen on one machine.
 *
 * @param localhost whether published ports are also opened on 127.0.0.1
 * @param held tests whether an address belongs to this machine. The swarm listens only on such
 *     addresses. It connects to any other address only if a node has reported that a task runs at
 *     that address
 * @param ports the mapping to this machine's ports if all nodes, services and tasks share one IP
 *     address, or null if each has its own addresses
 * @param neighbours the other machines of the swarm
 * @since 0.2.0
 */
public record MachineAddresses(
    boolean localhost, Predicate<Ip> held, @Nullable PortMap ports, Neighbours neighbours) {

  /** Returns whether a socket can be bound to an address that the swarm has allocated. */
  boolean canListenOn(Ip address) {
    return ports == null && held.test(address);
  }
}

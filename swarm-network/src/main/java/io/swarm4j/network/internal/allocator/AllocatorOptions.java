package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Check;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.ports.PortAllocator;
import java.time.Duration;
import java.util.List;

/**
 * The settings that adapt an {@link Allocator} to the data plane and the hosts of a swarm.
 *
 * @param addressForEveryTask whether each task of a service without networks gets an address on the
 *     ingress network, so that all tasks can listen on the same port on one machine
 * @param addressForEveryNode whether each node gets its own address on the ingress network and on
 *     every network that its tasks use, as the kernel data plane requires
 * @param foreignRoutes the ranges that no network may overlap, such as the networks of the hosts;
 *     once nodes report the subnets of their hosts, the reported subnets are used instead
 * @param coolDown how long a released address stays unused
 * @param firstDynamicPort the port in the dynamic range at which the search for a free published
 *     port starts
 */
public record AllocatorOptions(
    boolean addressForEveryTask,
    boolean addressForEveryNode,
    List<Subnet> foreignRoutes,
    Duration coolDown,
    int firstDynamicPort) {

  /**
   * The default options, which allocate as Docker does and leave a released address unused for two
   * seconds.
   */
  public static final AllocatorOptions DEFAULT =
      new AllocatorOptions(
          false, false, List.of(), Duration.ofSeconds(2), PortAllocator.DYNAMIC_FIRST);

  /**
   * Validates the options and copies the list of routes.
   *
   * @throws io.swarm4j.model.InvalidSpecException if {@code coolDown} is negative, or {@code
   *     firstDynamicPort} is not between 30000 and 32767
   */
  public AllocatorOptions {
    foreignRoutes = List.copyOf(foreignRoutes);
    Check.of("AllocatorOptions")
        .that(!coolDown.isNegative(), "coolDown", coolDown, "zero or more")
        .that(
            firstDynamicPort >= PortAllocator.DYNAMIC_FIRST
                && firstDynamicPort <= PortAllocator.DYNAMIC_LAST,
            "firstDynamicPort",
            firstDynamicPort,
            "a port in the dynamic range, 30000 to 32767")
        .orThrow();
  }

  /**
   * Returns a copy that starts the search for a free published port at the given port. The default
   * is 30000.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the port is not between 30000 and 32767
   */
  public AllocatorOptions withFirstDynamicPort(int port) {
    return new AllocatorOptions(
        addressForEveryTask, addressForEveryNode, foreignRoutes, coolDown, port);
  }

  /**
   * Returns a copy that sets whether tasks without networks get an address on the ingress network.
   * The default is false.
   */
  public AllocatorOptions withAddressForEveryTask(boolean every) {
    return new AllocatorOptions(
        every, addressForEveryNode, foreignRoutes, coolDown, firstDynamicPort);
  }

  /**
   * Returns a copy that sets whether each node gets its own address on the networks that it uses.
   * The default is false.
   */
  public AllocatorOptions withAddressForEveryNode(boolean every) {
    return new AllocatorOptions(
        addressForEveryTask, every, foreignRoutes, coolDown, firstDynamicPort);
  }

  /**
   * Returns a copy with the given ranges that no network may overlap. By default there are none.
   */
  public AllocatorOptions withForeignRoutes(List<Subnet> routes) {
    return new AllocatorOptions(
        addressForEveryTask, addressForEveryNode, routes, coolDown, firstDynamicPort);
  }

  /**
   * Returns a copy with the given time for which a released address stays unused. The default is
   * two seconds.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the time is negative
   */
  public AllocatorOptions withCoolDown(Duration length) {
    return new AllocatorOptions(
        addressForEveryTask, addressForEveryNode, foreignRoutes, length, firstDynamicPort);
  }
}

package io.swarm4j.network.allocator;

import io.swarm4j.model.Check;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.ports.PortAllocator;
import java.time.Duration;
import java.util.List;

/**
 * What an {@link Allocator} has to know of its surroundings.
 *
 * @param addressForEveryTask whether the tasks of a service that is on no network get an address
 *     each on the ingress network, so that all of them can listen on the same port of the same
 *     machine
 * @param addressForEveryNode whether a node gets an address of its own on each network that its
 *     tasks use, and on the ingress network, as kernel data planes need it
 * @param foreignRoutes ranges that no network may overlap, such as the networks of the hosts; what
 *     nodes report of their hosts takes their place
 * @param coolDown how long an address that was freed is not reused
 * @param firstDynamicPort where in the dynamic range the choice of published ports begins
 */
public record AllocatorOptions(
    boolean addressForEveryTask,
    boolean addressForEveryNode,
    List<Subnet> foreignRoutes,
    Duration coolDown,
    int firstDynamicPort) {

  /** As Docker does it, and two seconds for addresses to cool down. */
  public static final AllocatorOptions DEFAULT =
      new AllocatorOptions(false, false, List.of(), Duration.ofSeconds(2));

  public AllocatorOptions {
    foreignRoutes = List.copyOf(foreignRoutes);
    Check.of("AllocatorOptions")
        .that(!coolDown.isNegative(), "coolDown", coolDown, "zero or more")
        .that(
            firstDynamicPort >= PortAllocator.DYNAMIC_FIRST
                && firstDynamicPort <= PortAllocator.DYNAMIC_LAST,
            "firstDynamicPort",
            firstDynamicPort,
            "a port of the dynamic range")
        .orThrow();
  }

  /** With published ports chosen from the beginning of the dynamic range. */
  public AllocatorOptions(
      boolean addressForEveryTask,
      boolean addressForEveryNode,
      List<Subnet> foreignRoutes,
      Duration coolDown) {
    this(
        addressForEveryTask,
        addressForEveryNode,
        foreignRoutes,
        coolDown,
        PortAllocator.DYNAMIC_FIRST);
  }

  /** The same with published ports chosen from another port on. */
  public AllocatorOptions withFirstDynamicPort(int port) {
    return new AllocatorOptions(
        addressForEveryTask, addressForEveryNode, foreignRoutes, coolDown, port);
  }

  /** The same with an address for every task that listens, or not. */
  public AllocatorOptions withAddressForEveryTask(boolean every) {
    return new AllocatorOptions(
        every, addressForEveryNode, foreignRoutes, coolDown, firstDynamicPort);
  }

  /** The same with an address for every node, or not. */
  public AllocatorOptions withAddressForEveryNode(boolean every) {
    return new AllocatorOptions(
        addressForEveryTask, every, foreignRoutes, coolDown, firstDynamicPort);
  }

  /** The same with other foreign routes. */
  public AllocatorOptions withForeignRoutes(List<Subnet> routes) {
    return new AllocatorOptions(
        addressForEveryTask, addressForEveryNode, routes, coolDown, firstDynamicPort);
  }

  /** The same with another time for addresses to cool down. */
  public AllocatorOptions withCoolDown(Duration length) {
    return new AllocatorOptions(
        addressForEveryTask, addressForEveryNode, foreignRoutes, length, firstDynamicPort);
  }
}

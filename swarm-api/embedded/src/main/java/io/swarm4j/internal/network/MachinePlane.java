package io.swarm4j.internal.network;

import io.swarm4j.agent.PortMap;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.network.internal.dataplane.MachineAddresses;
import io.swarm4j.network.internal.dataplane.Neighbours;
import io.swarm4j.network.internal.dataplane.UserSpacePlane;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Owns a machine's user-space data plane and the loopback addresses that are leased for it. Only
 * {@link #running} is thread-safe. The other methods must be called by one thread at a time.
 */
public final class MachinePlane implements AutoCloseable {
  private final String name;
  private final Time time;
  private final boolean localhost;
  private final Neighbours neighbours;
  private AddressPlan leased = AddressPlan.none();
  private volatile @Nullable UserSpacePlane plane;

  /**
   * Creates an instance whose data plane is not started yet.
   *
   * @param name the name used for the data plane's threads
   * @param localhost whether published ports are also opened on 127.0.0.1
   */
  public MachinePlane(String name, Time time, boolean localhost, Neighbours neighbours) {
    this.name = name;
    this.time = time;
    this.localhost = localhost;
    this.neighbours = neighbours;
  }

  /**
   * Leases a block of loopback addresses unless a block is already leased, and returns its address
   * plan. See {@link AddressPlan#lease}.
   */
  public AddressPlan lease(String swarm, @Nullable Network ingress) {
    if (!leased.isLeased()) {
      leased = AddressPlan.lease(swarm, time, ingress);
    }
    return leased;
  }

  /**
   * Starts the data plane on the block of loopback addresses that an earlier call of {@link #lease}
   * has reserved.
   */
  public void start(Supplier<View> views, ChangeFeed feed) {
    start(views, feed, leased::holds, null, new Discovery(views, leased::holds), null);
  }

  /**
   * Starts the user-space load balancer and DNS server on the IP addresses that the caller has
   * reserved for this swarm.
   *
   * @param held tests whether an address belongs to this machine; see {@link MachineAddresses}
   * @param ports the port mappings if all nodes, services and tasks share one address, or null if
   *     each has its own addresses
   */
  void start(
      Supplier<View> views,
      ChangeFeed feed,
      Predicate<Ip> held,
      @Nullable PortMap ports,
      Discovery discovery,
      @Nullable BackendRelays relays) {
    MachineAddresses machine = new MachineAddresses(localhost, held, ports, neighbours);
    plane = UserSpacePlane.following(views, feed, name, time, machine, discovery, relays);
  }

  /** Returns the data plane, or null if it has not been started. */
  public @Nullable UserSpacePlane running() {
    return plane;
  }

  @Override
  public void close() {
    Closeables.quietly(plane);
    leased.close();
  }
}

package io.swarm4j.agent;

import io.swarm4j.agent.internal.PortRoutes;
import io.swarm4j.model.Ip;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Maps the ports of tasks and services to ports on 127.0.0.1, for machines that have no other
 * loopback address.
 *
 * <p>On such a machine, tasks and services still have their own addresses, but these addresses
 * exist only within the swarm. Each of their ports is backed by a different port on 127.0.0.1. This
 * class is thread-safe.
 *
 * @since 0.2.0
 */
public final class PortMap {
  private static final InetAddress MACHINE = Ip.v4(127, 0, 0, 1).toInetAddress();

  private final Map<Place, Integer> ofTasks = new ConcurrentHashMap<>();
  private volatile Map<Place, Integer> ofServices = Map.of();
  private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
  private final PortRoutes routes = new PortRoutes(() -> watchers.forEach(Runnable::run));

  static {
    PortRoutes.install(ports -> ports.routes);
  }

  /** The address and port of a task or service as they appear within the swarm. */
  public record Place(Ip address, int port) {}

  /** Returns 127.0.0.1, the address that all tasks and services share on this machine. */
  public InetAddress machine() {
    return MACHINE;
  }

  /**
   * Returns the socket address on this machine that backs a port of a task or service, or null if
   * the port is not mapped.
   */
  public @Nullable InetSocketAddress find(Ip address, int port) {
    Place place = new Place(address, port);
    Integer found = ofTasks.getOrDefault(place, ofServices.get(place));
    return found == null ? routes.find(address, port) : new InetSocketAddress(MACHINE, found);
  }

  /**
   * Replaces all port mappings of services. The mappings of tasks are not affected.
   *
   * @param all maps a service's address and port within the swarm to the port on 127.0.0.1 that
   *     stands for them
   */
  public void openedForServices(Map<Place, Integer> all) {
    ofServices = Map.copyOf(all);
  }

  /**
   * Records that {@code port} on each of a task's {@code addresses} is backed by {@code
   * machinePort}, and notifies the watchers if that is a change.
   */
  public void opened(Collection<Ip> addresses, int port, int machinePort) {
    boolean changed = false;
    // Synchronizes with reserve(), which could otherwise overwrite the port that the task has
    // opened with a newly chosen one.
    synchronized (this) {
      for (Ip address : addresses) {
        Integer before = ofTasks.put(new Place(address, port), machinePort);
        changed |= before == null || before != machinePort;
      }
    }
    if (changed) {
      watchers.forEach(Runnable::run);
    }
  }

  /**
   * Returns the address on 127.0.0.1 that {@link #reserve} has chosen for a port of a service.
   * Returns null if none was chosen, in which case the service may use any port on this machine.
   */
  public @Nullable InetSocketAddress reserved(Ip address, int port) {
    Integer found = ofTasks.get(new Place(address, port));
    return found == null ? null : new InetSocketAddress(MACHINE, found);
  }

  /**
   * Maps {@code port} on each of the given swarm addresses to a free port of 127.0.0.1. This method
   * does not keep the free port open, so that a program or a service's load balancer can bind it
   * later.
   *
   * @return the chosen socket address, or the existing one if the port is already mapped
   */
  public synchronized InetSocketAddress reserve(Collection<Ip> addresses, int port)
      throws IOException {
    for (Ip address : addresses) {
      InetSocketAddress known = find(address, port);
      if (known != null) {
        return known;
      }
    }
    try (ServerSocket free = new ServerSocket(0, 1, MACHINE)) {
      opened(addresses, port, free.getLocalPort());
      return new InetSocketAddress(MACHINE, free.getLocalPort());
    }
  }

  /**
   * Removes the mappings for all ports of a task's address, for example when the task has ended.
   */
  public void closed(Ip address) {
    if (ofTasks.keySet().removeIf(place -> place.address().equals(address))) {
      watchers.forEach(Runnable::run);
    }
  }

  /**
   * Registers a watcher that runs whenever the port mappings of tasks change. The watcher runs on
   * the thread that makes the change.
   */
  public void onChange(Runnable watcher) {
    watchers.add(watcher);
  }
}

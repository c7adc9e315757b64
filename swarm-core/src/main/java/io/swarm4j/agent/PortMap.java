package io.swarm4j.agent;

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
 * Where ports are on a machine whose only loopback address is 127.0.0.1. Tasks and services keep
 * addresses of their own, but these exist within the swarm alone: each port of theirs has another
 * port of the machine in its place. Thread-safe.
 */
public final class PortMap {
  private static final InetAddress MACHINE = Ip.v4(127, 0, 0, 1).toInetAddress();

  private final Map<Place, Integer> ofTasks = new ConcurrentHashMap<>();
  private volatile Map<Place, Integer> ofServices = Map.of();
  private final List<Runnable> watchers = new CopyOnWriteArrayList<>();

  /** A port as the swarm knows it. */
  public record Place(Ip address, int port) {}

  /** The address that all share. */
  public InetAddress machine() {
    return MACHINE;
  }

  /** Where a port of a task or service is reached; null if nothing listens on it. */
  public @Nullable InetSocketAddress find(Ip address, int port) {
    Place place = new Place(address, port);
    Integer found = ofTasks.getOrDefault(place, ofServices.get(place));
    return found == null ? null : new InetSocketAddress(MACHINE, found);
  }

  /** Tells which ports of services are open, and on which ports of the machine. */
  public void openedForServices(Map<Place, Integer> all) {
    ofServices = Map.copyOf(all);
  }

  /**
   * Notes that {@code port} of each of a task's {@code addresses} is open on another port of the
   * machine.
   */
  public void opened(Collection<Ip> addresses, int port, int machinePort) {
    boolean changed = false;
    synchronized (this) { // else a reservation that is under way replaces the open port
      for (Ip address : addresses) {
        Integer before = ofTasks.put(new Place(address, port), machinePort);
        changed |= before == null || before != machinePort;
      }
    }
    if (changed) {
      watchers.forEach(Runnable::run);
    }
  }

  /** Where a port of a service is to be opened; null if it may be anywhere. */
  public @Nullable InetSocketAddress reserved(Ip address, int port) {
    Integer found = ofTasks.get(new Place(address, port));
    return found == null ? null : new InetSocketAddress(MACHINE, found);
  }

  /**
   * Finds a free port of the machine to be opened later in place of {@code port} of each of {@code
   * addresses}: by a program that is told, or for a service.
   *
   * @return that port, or the one that is open already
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

  /** Notes that all ports of an address are closed, as when its task has ended. */
  public void closed(Ip address) {
    if (ofTasks.keySet().removeIf(place -> place.address().equals(address))) {
      watchers.forEach(Runnable::run);
    }
  }

  /** Has {@code watcher} run whenever tasks opened or closed ports, on the thread that notes it. */
  public void onChange(Runnable watcher) {
    watchers.add(watcher);
  }
}

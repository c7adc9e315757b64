package io.swarm4j.network.internal.ports;

import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.ServiceId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the published ports of a swarm. A port in ingress mode belongs to one service per
 * protocol. Any number of services may publish a port in host mode, unless another service has it
 * in ingress mode.
 *
 * <p>A port that a spec publishes without a number gets the next number of the dynamic range. At
 * the end of the range, the search restarts at the lowest free port. Allocating in sequence delays
 * the reuse of a released port, at the cost of scattering the ports over the range.
 *
 * <p>A service keeps its dynamic ports across updates if their name, protocol, target and mode stay
 * the same. In host mode, too, the number belongs to the service, and leads on each node to the
 * tasks on that node.
 *
 * <p>An instance holds the ports of each service, and is mutable and not thread-safe. The allocator
 * uses it on the leader's control loop.
 */
public final class PortAllocator {
  /**
   * The first port of the range from which published ports are assigned dynamically, as in Docker.
   */
  public static final int DYNAMIC_FIRST = 30_000;

  /**
   * The last port of the range from which published ports are assigned dynamically, as in Docker.
   */
  public static final int DYNAMIC_LAST = 32_767;

  private final Map<Protocol, Space> spaces = new EnumMap<>(Protocol.class);
  private final Map<ServiceId, List<PortSpec>> held = new HashMap<>();

  /** Creates an empty allocator that assigns dynamic ports from the start of the dynamic range. */
  public PortAllocator() {
    this(DYNAMIC_FIRST);
  }

  /** Creates an empty allocator that starts assigning dynamic ports at {@code first}. */
  public PortAllocator(int first) {
    for (Protocol protocol : Protocol.values()) {
      spaces.put(protocol, new Space(first));
    }
  }

  /** The result of {@link #assign}. */
  public sealed interface Assignment {

    /** All requested ports were assigned. The list includes the numbers of the dynamic ports. */
    record Granted(List<PortSpec> ports) implements Assignment {}

    /**
     * Another service already has one of the requested ports. The requesting service keeps its
     * previous ports.
     *
     * @param port the port that is not available
     * @param holder the service that has the port
     * @param mode the mode in which that service publishes the port
     */
    record Refused(PortSpec port, ServiceId holder, PublishMode mode) implements Assignment {}

    /** No port of the dynamic range is free. The requesting service keeps its previous ports. */
    record UsedUp(PortSpec port) implements Assignment {}
  }

  /**
   * The utilization of the dynamic port range for one protocol.
   *
   * @param total the number of ports in the dynamic range
   * @param held the number of these ports that are published, whether they were assigned
   *     dynamically or requested by number
   */
  public record Usage(int total, int held) {}

  /**
   * Replaces a service's ports with the requested ports. If any requested port is not available,
   * the service keeps its previous ports.
   */
  public Assignment assign(ServiceId service, List<PortSpec> wanted) {
    return assign(service, wanted, Set.of());
  }

  /**
   * Replaces a service's ports like {@link #assign(ServiceId, List)}, but avoids the ports that
   * other services are about to request.
   *
   * @param spoken the ports that other services will request by number, which are not assigned
   *     dynamically
   */
  public Assignment assign(ServiceId service, List<PortSpec> wanted, Set<PortKey> spoken) {
    for (PortSpec port : wanted) {
      Assignment.Refused refused = port.published() == 0 ? null : refusal(service, port);
      if (refused != null) {
        return refused;
      }
    }
    List<PortSpec> former = new ArrayList<>(held.getOrDefault(service, List.of()));
    Set<PortKey> taken = new HashSet<>();
    wanted.forEach(port -> taken.add(PortKey.of(port)));
    List<PortSpec> granted = new ArrayList<>(wanted.size());
    for (PortSpec port : wanted) {
      if (port.published() != 0) {
        granted.add(port);
        continue;
      }
      int number = keep(former, port, wanted);
      if (number == 0) {
        number =
            space(port)
                .nextDynamic(port.protocol(), key -> taken.contains(key) || spoken.contains(key));
      }
      if (number == 0) {
        return new Assignment.UsedUp(port);
      }
      PortSpec filled = port.withPublished(number);
      taken.add(PortKey.of(filled));
      granted.add(filled);
    }
    replace(service, granted);
    return new Assignment.Granted(List.copyOf(granted));
  }

  /**
   * Records the ports that a service already has. This is used to rebuild an allocator from stored
   * services.
   *
   * @return the ports that were not recorded because another service has them
   */
  public List<PortSpec> restore(ServiceId service, List<PortSpec> ports) {
    List<PortSpec> refused = new ArrayList<>();
    List<PortSpec> restored = new ArrayList<>();
    for (PortSpec port : ports) {
      boolean free = port.published() == 0 || refusal(service, port) == null;
      (free ? restored : refused).add(port);
      if (free && isDynamic(port.published())) {
        space(port).cursor = Math.max(space(port).cursor, port.published() + 1);
      }
    }
    replace(service, restored);
    return refused;
  }

  /**
   * Releases the ports that a service holds but no longer requests. Call this method after {@link
   * #assign} has failed, because other services may be waiting for those ports. Otherwise two
   * services that swap their ports would block each other.
   *
   * @return whether any port was released
   */
  public boolean shed(ServiceId service, List<PortSpec> wanted) {
    List<PortSpec> former = held.getOrDefault(service, List.of());
    List<PortSpec> kept =
        former.stream()
            .filter(port -> wanted.stream().anyMatch(wish -> isStill(port, wish)))
            .toList();
    replace(service, kept);
    return kept.size() < former.size();
  }

  private static boolean isStill(PortSpec port, PortSpec wish) {
    return wish.published() == 0
        ? wish.target() == port.target() && wish.protocol() == port.protocol()
        : PortKey.of(wish).equals(PortKey.of(port));
  }

  /** Releases all ports of a service, and returns whether it had any. */
  public boolean release(ServiceId service) {
    boolean had = !held.getOrDefault(service, List.of()).isEmpty();
    replace(service, List.of());
    return had;
  }

  /** Returns the service that publishes a port in ingress mode, if there is one. */
  public Optional<ServiceId> holder(Protocol protocol, int port) {
    return Optional.ofNullable(space(protocol).ingress.get(port));
  }

  /**
   * Returns all ports that are published in ingress mode with their services, in ascending order.
   */
  public SortedMap<Integer, ServiceId> holders(Protocol protocol) {
    return new TreeMap<>(space(protocol).ingress);
  }

  /** Returns the ports of a service in the order in which it requested them. */
  public List<PortSpec> portsOf(ServiceId service) {
    return held.getOrDefault(service, List.of());
  }

  /** Returns the utilization of the dynamic port range for a protocol. */
  public Usage usage(Protocol protocol) {
    return new Usage(DYNAMIC_LAST - DYNAMIC_FIRST + 1, space(protocol).dynamicHeld());
  }

  private Space space(Protocol protocol) {
    Space space = spaces.get(protocol);
    if (space == null) {
      throw new AssertionError("there is no port table for protocol " + protocol);
    }
    return space;
  }

  private Space space(PortSpec port) {
    return space(port.protocol());
  }

  private Assignment.@Nullable Refused refusal(ServiceId service, PortSpec port) {
    Space space = space(port);
    ServiceId holder = space.ingress.get(port.published());
    if (holder != null && !holder.equals(service)) {
      return new Assignment.Refused(port, holder, PublishMode.INGRESS);
    }
    ServiceId onHosts =
        port.publishMode() == PublishMode.HOST
            ? null
            : space.otherHostPublisher(port.published(), service);
    return onHosts == null ? null : new Assignment.Refused(port, onHosts, PublishMode.HOST);
  }

  /**
   * Finds the published port number that {@code port} had before a service update, so that the port
   * can keep its number. The matching entry is removed from {@code former}. Returns 0 if no entry
   * matches, or if a port in {@code wanted} now requests that number explicitly.
   */
  private static int keep(List<PortSpec> former, PortSpec port, List<PortSpec> wanted) {
    for (PortSpec old : former) {
      boolean same =
          old.publishMode() == port.publishMode()
              && old.protocol() == port.protocol()
              && old.target() == port.target()
              && old.name().equals(port.name());
      if (same && wanted.stream().noneMatch(other -> PortKey.of(other).equals(PortKey.of(old)))) {
        // Removes the old port from the candidates, so that a second requested port with the same
        // settings does not get the same published number.
        former.remove(old);
        return old.published();
      }
    }
    return 0;
  }

  private void replace(ServiceId service, List<PortSpec> ports) {
    List<PortSpec> former = held.remove(service);
    if (former != null) {
      former.forEach(port -> space(port).remove(port, service));
    }
    ports.forEach(port -> space(port).add(port, service));
    if (!ports.isEmpty()) {
      held.put(service, List.copyOf(ports));
    }
  }

  private static boolean isDynamic(int port) {
    return port >= DYNAMIC_FIRST && port <= DYNAMIC_LAST;
  }

  /** The published ports of one protocol. */
  private static final class Space {
    final Map<Integer, ServiceId> ingress = new HashMap<>();
    final Map<Integer, List<ServiceId>> onHosts = new HashMap<>();
    final BitSet busy = new BitSet();
    int cursor;

    Space(int first) {
      cursor = first;
    }

    void add(PortSpec port, ServiceId service) {
      if (port.published() == 0) {
        return;
      }
      busy.set(port.published());
      if (port.publishMode() == PublishMode.INGRESS) {
        ingress.put(port.published(), service);
      } else {
        onHosts.computeIfAbsent(port.published(), _ -> new ArrayList<>()).add(service);
      }
    }

    void remove(PortSpec port, ServiceId service) {
      int number = port.published();
      if (port.publishMode() == PublishMode.INGRESS) {
        ingress.remove(number, service);
      } else {
        onHosts.computeIfPresent(
            number,
            (_, services) -> {
              services.remove(service);
              return services.isEmpty() ? null : services;
            });
      }
      busy.set(number, ingress.containsKey(number) || onHosts.containsKey(number));
    }

    @Nullable ServiceId otherHostPublisher(int port, ServiceId self) {
      for (ServiceId service : onHosts.getOrDefault(port, List.of())) {
        if (!service.equals(self)) {
          return service;
        }
      }
      return null;
    }

    /** Returns the next free port of the dynamic range, or 0 if there is none. */
    int nextDynamic(Protocol protocol, Predicate<PortKey> taken) {
      int found = firstFree(cursor, protocol, taken);
      if (found > DYNAMIC_LAST) {
        found = firstFree(DYNAMIC_FIRST, protocol, taken);
      }
      if (found > DYNAMIC_LAST) {
        return 0;
      }
      cursor = found + 1;
      return found;
    }

    private int firstFree(int from, Protocol protocol, Predicate<PortKey> taken) {
      int port = busy.nextClearBit(from);
      while (port <= DYNAMIC_LAST && taken.test(new PortKey(protocol, port))) {
        port = busy.nextClearBit(port + 1);
      }
      return port;
    }

    int dynamicHeld() {
      return busy.get(DYNAMIC_FIRST, DYNAMIC_LAST + 1).cardinality();
    }
  }
}

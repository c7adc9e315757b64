package io.swarm4j.network.internal.ipam;

import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.ServiceId;
import io.swarm4j.network.ipam.PoolUsage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the IP addresses of all networks of a swarm.
 *
 * <p>A network may have several pools. Each holder, such as a task, gets one address for each
 * address family of the network, from the first pool of that family that has a free address.
 *
 * <p>This class is mutable and not thread-safe.
 */
public final class AddressAllocator {
  private final Map<NetworkId, List<AddressPool>> networks = new HashMap<>();
  private final CoolDown coolDown;

  /**
   * Creates an allocator that reuses released addresses without delay, but only when no unused
   * address is left.
   */
  public AddressAllocator() {
    this(CoolDown.NONE);
  }

  /** Creates an allocator that reuses a released address only after the given cool-down. */
  public AddressAllocator(CoolDown coolDown) {
    this.coolDown = coolDown;
  }

  /**
   * Registers a network with its pools. If the network is already registered, only the new pools
   * are added.
   */
  public void open(NetworkId network, List<IpPool> pools) {
    List<AddressPool> present = networks.computeIfAbsent(network, _ -> new ArrayList<>());
    for (IpPool pool : pools) {
      AddressPool fresh = new AddressPool(pool, coolDown);
      if (present.stream().noneMatch(other -> other.subnet().equals(fresh.subnet()))) {
        present.add(fresh);
      }
    }
  }

  /** Removes a network and all allocations in it. */
  public void close(NetworkId network) {
    networks.remove(network);
  }

  /**
   * Allocates one address per address family of the network to {@code holder}. Returns an empty
   * list and allocates nothing if any family has no free address.
   */
  public List<Ip> allocate(NetworkId network, Id holder) {
    List<AddressPool> pools = pools(network);
    if (pools.size() == 1) {
      Ip ip = pools.getFirst().allocate(holder);
      return ip == null ? List.of() : List.of(ip);
    }
    Ip v4 = next(pools, true, holder);
    Ip v6 = next(pools, false, holder);
    boolean short4 = v4 == null && hasFamily(pools, true);
    boolean short6 = v6 == null && hasFamily(pools, false);
    List<Ip> given = new ArrayList<>(2);
    for (Ip ip : new @Nullable Ip[] {v4, v6}) {
      if (ip != null) {
        given.add(ip);
      }
    }
    if (short4 || short6) {
      given.forEach(ip -> giveBack(network, ip, holder));
      return List.of();
    }
    return List.copyOf(given);
  }

  /**
   * Allocates a service's fixed address to one of its tasks. If the network has both IPv4 and IPv6,
   * the task also gets an address of the other IP version, as with {@link #allocate(NetworkId,
   * Id)}. Returns an empty list if either address is not available.
   *
   * @param fixed an address that was reserved for the service with {@link #reserve}
   */
  public List<Ip> allocate(NetworkId network, Id task, ServiceId service, Ip fixed) {
    AddressPool pool = poolOf(network, fixed);
    if (pool == null || !pool.take(fixed, service, task)) {
      return List.of();
    }
    List<AddressPool> pools = pools(network);
    if (!hasFamily(pools, !fixed.isV4())) {
      return List.of(fixed);
    }
    Ip other = next(pools, !fixed.isV4(), task);
    if (other == null) {
      pool.giveBack(fixed, task);
      return List.of();
    }
    return List.of(fixed, other);
  }

  /**
   * Reserves a fixed address on a network for the tasks of a service, and returns whether that
   * succeeded. See {@link AddressPool#reserve}.
   */
  public boolean reserve(NetworkId network, Ip ip, ServiceId service, Predicate<Id> own) {
    AddressPool pool = poolOf(network, ip);
    return pool != null && pool.reserve(ip, service, own);
  }

  /**
   * Cancels a service's reservation of an address on a network. See {@link AddressPool#unreserve}.
   */
  public void unreserve(NetworkId network, Ip ip, ServiceId service) {
    AddressPool pool = poolOf(network, ip);
    if (pool != null) {
      pool.unreserve(ip, service);
    }
  }

  /**
   * Records an existing allocation of an address on a network, and returns whether that succeeded.
   * See {@link AddressPool#restore}.
   */
  public boolean restore(NetworkId network, Ip ip, Id holder) {
    AddressPool pool = poolOf(network, ip);
    return pool != null && pool.restore(ip, holder);
  }

  /**
   * Releases an address on a network. Returns false if {@code holder} does not own the address, or
   * the network is unknown. See {@link AddressPool#release}.
   */
  public boolean release(NetworkId network, Ip ip, Id holder) {
    AddressPool pool = poolOf(network, ip);
    return pool != null && pool.release(ip, holder);
  }

  /**
   * Releases an address that was allocated but never used. Unlike other released addresses, it can
   * be allocated again immediately. See {@link AddressPool#giveBack}.
   */
  public void giveBack(NetworkId network, Ip ip, Id holder) {
    AddressPool pool = poolOf(network, ip);
    if (pool != null) {
      pool.giveBack(ip, holder);
    }
  }

  /**
   * Returns the time until the next released address of a network finishes its cool-down, or null
   * if no pool is waiting for a cool-down.
   */
  public @Nullable Duration untilNext(NetworkId network) {
    return pools(network).stream()
        .map(AddressPool::untilNext)
        .filter(Objects::nonNull)
        .filter(wait -> wait.compareTo(Duration.ZERO) > 0)
        .min(Comparator.naturalOrder())
        .orElse(null);
  }

  /** Returns the owner of an address, or null if it has none. */
  public @Nullable Id holder(NetworkId network, Ip ip) {
    AddressPool pool = poolOf(network, ip);
    return pool == null ? null : pool.holder(ip);
  }

  /** Returns all allocated addresses of a network with their owners. */
  public SortedMap<Ip, Id> holders(NetworkId network) {
    SortedMap<Ip, Id> all = new TreeMap<>();
    pools(network).forEach(pool -> all.putAll(pool.holders()));
    return all;
  }

  /** Returns the size and the number of allocated addresses of each pool of a network. */
  public List<PoolUsage> usage(NetworkId network) {
    return pools(network).stream()
        .map(pool -> new PoolUsage(pool.subnet(), pool.total(), pool.held()))
        .toList();
  }

  private List<AddressPool> pools(NetworkId network) {
    return networks.getOrDefault(network, List.of());
  }

  private @Nullable AddressPool poolOf(NetworkId network, Ip ip) {
    List<AddressPool> pools = pools(network);
    if (pools.size() == 1) {
      // Returns the only pool without checking that its subnet contains the address, because the
      // pool makes that check itself.
      return pools.getFirst();
    }
    for (AddressPool pool : pools) {
      if (pool.subnet().contains(ip)) {
        return pool;
      }
    }
    return null;
  }

  private static boolean hasFamily(List<AddressPool> pools, boolean v4) {
    for (AddressPool pool : pools) {
      if (Ranges.isV4(pool.subnet()) == v4) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable Ip next(List<AddressPool> pools, boolean v4, Id holder) {
    for (AddressPool pool : pools) {
      Ip ip = Ranges.isV4(pool.subnet()) == v4 ? pool.allocate(holder) : null;
      if (ip != null) {
        return ip;
      }
    }
    return null;
  }
}

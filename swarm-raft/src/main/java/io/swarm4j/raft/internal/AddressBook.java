package io.swarm4j.raft.internal;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Maps the ids of managers to their network addresses. This class is thread-safe.
 *
 * <p>The Raft configuration contains only ids, so a manager can return with a different address.
 * Only its entry in this map needs to be updated.
 */
public final class AddressBook {
  private final Map<String, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<String>> moveListeners = new CopyOnWriteArrayList<>();

  /** Sets the address of a member. Connections to the member's previous address are closed. */
  public void put(String member, InetSocketAddress address) {
    InetSocketAddress former = addresses.put(member, address);
    if (!address.equals(former)) {
      listeners.forEach(Runnable::run);
      if (former != null) {
        moveListeners.forEach(listener -> listener.accept(member));
      }
    }
  }

  /** Returns the address of a member, or an empty optional if it is unknown. */
  public Optional<InetSocketAddress> find(String member) {
    return Optional.ofNullable(addresses.get(member));
  }

  /** Returns a copy of all known addresses, by member id. */
  public Map<String, InetSocketAddress> all() {
    return Map.copyOf(addresses);
  }

  /**
   * Registers a listener that receives the id of each member whose address is replaced. Returns an
   * action that unregisters the listener.
   */
  Runnable onMove(Consumer<String> listener) {
    moveListeners.add(listener);
    return () -> moveListeners.remove(listener);
  }

  /**
   * Registers a listener that runs whenever an address is added or replaced. Returns an action that
   * unregisters the listener.
   */
  Runnable onChange(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}

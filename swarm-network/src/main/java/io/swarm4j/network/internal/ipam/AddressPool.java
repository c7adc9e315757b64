package io.swarm4j.network.internal.ipam;

import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Subnet;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the addresses of one subnet, each to at most one holder, such as a task.
 *
 * <p>Unused addresses are allocated in ascending order. A released address joins the end of a queue
 * that is used only when no unused address is left. This gives peers that still remember the
 * previous holder as much time as possible to forget it.
 *
 * <p>The pool keeps the holders and the queue in arrays, so allocating and releasing take constant
 * time however full the pool is. In return, its memory grows with the highest address used so far.
 * At most the first 16,777,216 addresses of a range are allocated automatically, but the others can
 * be reserved.
 *
 * <p>This class is mutable and not thread-safe. The allocator uses it on the leader's control loop.
 */
public final class AddressPool {
  private static final int WINDOW = 1 << 24;

  /**
   * The maximum number of addresses by which {@link #restore} advances {@link #fresh}. That field
   * marks the start of the addresses that have never been used. If a restored address lies further
   * ahead, it is recorded separately, so that the addresses before it still count as never used.
   */
  private static final int MAX_GAP = 1 << 16;

  private static final int NONE = -1;

  private final CoolDown coolDown;
  private final Subnet subnet;
  private final Ip base;
  private final int window;
  private final long total;
  private final Set<Ip> unusable = new HashSet<>();

  /**
   * The holders of the addresses that the array {@code holders} does not cover. That array covers
   * only the offsets below {@link #fresh}, but an address at a higher offset can be in use too, for
   * example because it was reserved.
   */
  private final Map<Ip, Id> sparseHolders = new HashMap<>();

  private final Map<Ip, ServiceId> reservations = new HashMap<>();

  /**
   * The id of the object that holds each address, indexed by the address's offset in the pool. Only
   * offsets below {@link #fresh} are stored here.
   */
  private @Nullable Id[] holders = new Id[16];

  /**
   * The doubly linked queue of released addresses. For each offset, the array has the offset of the
   * next entry, followed by the offset of the previous entry.
   */
  private int[] links = new int[32];

  /**
   * The time at which each released address may be allocated again, in epoch milliseconds. The
   * index is the address's offset in the pool's range. The array stays empty if released addresses
   * may be reused without a delay.
   */
  private long[] coolUntil = new long[0];

  private int fresh;
  private int head = NONE;
  private int tail = NONE;
  private long held;

  /**
   * Creates a pool with all addresses free. Released addresses are reused without delay, but only
   * when no unused address is left.
   */
  public AddressPool(IpPool pool) {
    this(pool, CoolDown.NONE);
  }

  /**
   * Creates a pool with all addresses free. A released address is reused only after the given
   * cool-down.
   */
  public AddressPool(IpPool pool, CoolDown coolDown) {
    this.coolDown = coolDown;
    subnet = Ranges.aligned(pool.subnet());
    Subnet range = pool.range() == null ? subnet : pool.range();
    base = range.first();
    window = (int) Math.min(range.size(), WINDOW);
    unusable.add(subnet.first());
    if (Ranges.isV4(subnet)) {
      unusable.add(Ranges.last(subnet)); // Exclude the broadcast address.
    }
    unusable.add(gateway(pool));
    unusable.addAll(pool.reserved().values());
    total = window - unusable.stream().filter(ip -> isInWindow(Ranges.offset(base, ip))).count();
  }

  /**
   * Returns the gateway address of a pool, which is the configured gateway or else the first usable
   * address of the subnet.
   */
  public static Ip gateway(IpPool pool) {
    Ip asked = pool.gateway();
    return asked == null ? pool.subnet().first().plus(1) : asked;
  }

  /** Returns the subnet of this pool. */
  public Subnet subnet() {
    return subnet;
  }

  /** Returns the number of addresses that the pool can allocate automatically. */
  public long total() {
    return total;
  }

  /**
   * Returns how many of the {@linkplain #total() automatically allocatable addresses} currently
   * have a holder.
   */
  public long held() {
    return held;
  }

  /**
   * Returns whether {@code ip} can have a holder. It must lie in the subnet, and must not be the
   * network, broadcast or gateway address, or an address that the pool's configuration excludes.
   */
  public boolean isUsable(Ip ip) {
    return subnet.contains(ip) && !unusable.contains(ip);
  }

  /** Returns the holder of {@code ip}, or null if the address is free or not usable. */
  public @Nullable Id holder(Ip ip) {
    long offset = Ranges.offset(base, ip);
    return isOpened(offset) ? holders[(int) offset] : sparseHolders.get(ip);
  }

  /** Returns all allocated addresses with their holders, in ascending order. */
  public SortedMap<Ip, Id> holders() {
    SortedMap<Ip, Id> all = new TreeMap<>(sparseHolders);
    for (int offset = 0; offset < fresh; offset++) {
      Id holder = holders[offset];
      if (holder != null) {
        all.put(base.plus(offset), holder);
      }
    }
    return all;
  }

  /**
   * Returns how long it takes until the next released address may be reused. A released address
   * must first wait for a cool-down period. The result is zero or negative if the address can be
   * reused now, and null if no address has been released. The result matters only when the pool has
   * no never-used address left.
   */
  public @Nullable Duration untilNext() {
    if (head == NONE) {
      return null;
    }
    return head < coolUntil.length ? coolDown.until(coolUntil[head]) : Duration.ZERO;
  }

  /**
   * Allocates the next address to {@code holder}. Returns null if all addresses are in use or still
   * cooling down.
   */
  public @Nullable Ip allocate(Id holder) {
    while (fresh < window) {
      int offset = fresh;
      if (openNext()) {
        hold(offset, holder);
        return base.plus(offset);
      }
    }
    Duration wait = untilNext();
    if (wait == null || wait.compareTo(Duration.ZERO) > 0) {
      return null;
    }
    int offset = head;
    unlink(offset);
    hold(offset, holder);
    return base.plus(offset);
  }

  /**
   * Records that {@code holder} already owns {@code ip}. This is used to rebuild a pool from stored
   * allocations.
   *
   * @return false if another holder owns the address, or the address is not usable
   */
  public boolean restore(Ip ip, Id holder) {
    long offset = Ranges.offset(base, ip);
    if (isInWindow(offset) && offset >= fresh && offset - fresh < MAX_GAP) {
      while (fresh <= offset) {
        int opened = fresh;
        if (openNext()) {
          enqueue(opened);
        }
      }
    }
    return claim(ip, holder);
  }

  private boolean claim(Ip ip, Id holder) {
    Id present = holder(ip);
    if (present != null || !isUsable(ip)) {
      return holder.equals(present);
    }
    long offset = Ranges.offset(base, ip);
    if (isOpened(offset)) {
      unlink((int) offset);
      hold((int) offset, holder);
    } else {
      sparseHolders.put(ip, holder);
      held += isInWindow(offset) ? 1 : 0;
    }
    return true;
  }

  /**
   * Reserves {@code ip} so that only the tasks of one service can use it. Each task obtains the
   * address with {@link #take}, one task at a time. While no task has the address, the service
   * itself is recorded as its holder.
   *
   * @param own tests whether an id belongs to a task of the service. The reservation succeeds even
   *     if such a task already holds the address
   * @return false if another holder owns or has reserved the address, or the address is not usable
   */
  public boolean reserve(Ip ip, ServiceId service, Predicate<Id> own) {
    ServiceId reserved = reservations.get(ip);
    if (reserved != null) {
      return reserved.equals(service);
    }
    Id present = holder(ip);
    if (present == null ? claim(ip, service) : own.test(present)) {
      reservations.put(ip, service);
      return true;
    }
    return false;
  }

  /**
   * Cancels a service's reservation of an address. A task that currently holds the address keeps
   * it.
   */
  public void unreserve(Ip ip, ServiceId service) {
    if (reservations.remove(ip, service) && service.equals(holder(ip))) {
      free(ip);
    }
  }

  /**
   * Passes an address that a service has reserved to one of its tasks.
   *
   * @return false if the address is not reserved for the service, or another task holds it
   */
  public boolean take(Ip ip, ServiceId service, Id task) {
    Id present = holder(ip);
    if (service.equals(present) && service.equals(reservations.get(ip))) {
      replaceHolder(ip, task);
      return true;
    }
    return task.equals(present);
  }

  /**
   * Releases {@code ip}. If a service has reserved the address for its tasks, that service becomes
   * the owner again. Otherwise the address becomes free.
   *
   * @return false if {@code holder} does not own the address, in which case nothing changes
   */
  @SuppressWarnings("ReferenceEquality")
  public boolean release(Ip ip, Id holder) {
    Id present = holder(ip);
    if (present != holder && !holder.equals(present)) {
      return false;
    }
    ServiceId reserved = reservations.isEmpty() ? null : reservations.get(ip);
    if (reserved != null) {
      replaceHolder(ip, reserved);
    } else {
      free(ip);
    }
    return true;
  }

  /**
   * Releases an address that was allocated but never used. Unlike with {@link #release}, the
   * address needs no cool-down and goes to the front of the queue.
   */
  public void giveBack(Ip ip, Id holder) {
    if (release(ip, holder) && holder(ip) == null && isOpened(Ranges.offset(base, ip))) {
      int offset = (int) Ranges.offset(base, ip);
      unlink(offset);
      cool(offset, 0);
      if (head == NONE) {
        tail = offset;
      } else {
        links[2 * offset] = head;
        links[2 * head + 1] = offset;
      }
      head = offset;
    }
  }

  private void replaceHolder(Ip ip, Id holder) {
    long offset = Ranges.offset(base, ip);
    if (isOpened(offset)) {
      holders[(int) offset] = holder;
    } else {
      sparseHolders.put(ip, holder);
    }
  }

  private void free(Ip ip) {
    long offset = Ranges.offset(base, ip);
    if (isOpened(offset)) {
      holders[(int) offset] = null;
      if (!coolDown.isNone()) {
        cool((int) offset, coolDown.endsAt());
      }
      enqueue((int) offset);
      held--;
    } else {
      sparseHolders.remove(ip);
      held -= isInWindow(offset) ? 1 : 0;
    }
  }

  /**
   * Advances {@link #fresh} past the next address that this pool has never handed out, and returns
   * whether that address is free. The address is not free if it is excluded from the pool or
   * already has an owner.
   */
  private boolean openNext() {
    int offset = fresh++;
    if (offset == holders.length) {
      int length = Math.min(window, 2 * offset);
      holders = Arrays.copyOf(holders, length);
      links = Arrays.copyOf(links, 2 * length);
    }
    Ip ip = base.plus(offset);
    if (unusable.contains(ip)) {
      return false;
    }
    Id owner = sparseHolders.isEmpty() ? null : sparseHolders.remove(ip);
    holders[offset] = owner;
    return owner == null;
  }

  private void hold(int offset, Id holder) {
    holders[offset] = holder;
    held++;
  }

  private void cool(int offset, long until) {
    if (offset >= coolUntil.length && until > 0) {
      coolUntil = Arrays.copyOf(coolUntil, holders.length);
    }
    if (offset < coolUntil.length) {
      coolUntil[offset] = until;
    }
  }

  private void enqueue(int offset) {
    if (tail == NONE) {
      head = offset;
    } else {
      links[2 * tail] = offset;
    }
    links[2 * offset + 1] = tail;
    tail = offset;
  }

  /**
   * Removes an address from the doubly linked queue of released addresses. The backward link of the
   * new head and the forward link of the new tail are left stale, because their values are never
   * used.
   */
  private void unlink(int offset) {
    int behind = links[2 * offset];
    int before = links[2 * offset + 1];
    if (head == tail) {
      head = NONE;
      tail = NONE;
    } else if (offset == head) {
      head = behind;
    } else if (offset == tail) {
      tail = before;
    } else {
      links[2 * before] = behind;
      links[2 * behind + 1] = before;
    }
  }

  private boolean isOpened(long offset) {
    return offset >= 0 && offset < fresh;
  }

  private boolean isInWindow(long offset) {
    return offset >= 0 && offset < window;
  }
}

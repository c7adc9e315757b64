package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.time.Chance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The manager addresses that a node knows, and the address of the presumed leader. This class is
 * thread-safe.
 */
public final class KnownManagers {
  /** The number of consecutive retries of a busy leader, after which another manager is asked. */
  static final int MAX_BUSY_RETRIES = 3;

  private final Set<String> addresses = new LinkedHashSet<>();
  private final Set<String> tried = new HashSet<>();
  private final Map<NodeId, String> suggested = new LinkedHashMap<>();
  private final Set<String> referred = new LinkedHashSet<>();
  private final Consumer<List<String>> changed;
  private List<String> seeds = List.of();
  private List<String> former = List.of();
  private @Nullable String leader;

  /** The result of the last {@link #pick}, if that was the presumed leader. */
  private @Nullable String pickedLeader;

  private int busyRetries;
  private volatile Supplier<@Nullable LocalFollower> localFollower = () -> null;

  /**
   * The manager in this process, while it does not lead.
   *
   * @param leader the address to which it would redirect a caller, or null if it knows no leader
   */
  public record LocalFollower(HostPort address, @Nullable String leader) {}

  /**
   * Creates the list from saved addresses. The first address is presumed to be the leader, because
   * the leader came first when the list was saved.
   *
   * @param changed receives the addresses whenever they or their order change, on the thread that
   *     made the change
   */
  public KnownManagers(List<String> known, Consumer<List<String>> changed) {
    this.addresses.addAll(known);
    this.changed = changed;
    this.leader = known.isEmpty() ? null : known.getFirst();
  }

  /**
   * Sets the source of this node's own manager, which returns null if there is none or it leads.
   */
  public void locateLocalFollower(Supplier<@Nullable LocalFollower> source) {
    localFollower = source;
  }

  /**
   * Returns the answer of this node's own manager, if that listens at the address and does not
   * lead. Otherwise returns null. Asking over the network would cost both sides of a handshake,
   * typically during an election.
   */
  ManagerClient.@Nullable Refusal localRefusal(HostPort address) {
    LocalFollower own = localFollower.get();
    return own == null || !own.address().equals(address)
        ? null
        : new ManagerClient.Refusal(
            Status.UNAVAILABLE.withDescription("this manager does not lead the swarm"),
            own.leader(),
            address.toString());
  }

  /** Replaces the known addresses. An empty list is ignored. */
  public void set(List<String> known) {
    List<String> news;
    synchronized (this) {
      if (known.isEmpty() || List.copyOf(addresses).equals(known.stream().distinct().toList())) {
        return;
      }
      addresses.clear();
      addresses.addAll(known);
      news = List.copyOf(addresses);
    }
    changed.accept(news);
  }

  /**
   * Sets fallback addresses that are tried after the known addresses. {@link #set} does not replace
   * these addresses.
   */
  public synchronized void alsoTry(List<String> more) {
    seeds = List.copyOf(more);
  }

  /**
   * Keeps the current addresses as fallbacks, because the node is changing to another Raft group.
   */
  synchronized void keepAsFallbacks() {
    former = List.copyOf(addresses);
  }

  /** Returns the managers of the Raft group that this node has left. */
  public synchronized List<String> former() {
    return former;
  }

  /** Sets the addresses that {@link #former} has returned in an earlier process. */
  public synchronized void restoreFormer(List<String> stored) {
    former = List.copyOf(stored);
  }

  /**
   * Adds a fallback address for connecting to a manager. The manager itself has reported this
   * address. The address is discarded as soon as a leader accepts this node's connection.
   */
  public synchronized void suggest(NodeId manager, String address) {
    suggested.put(manager, address);
  }

  /**
   * Adds fallback addresses that another manager has passed on. The addresses are discarded as soon
   * as a leader accepts this node's connection.
   */
  public synchronized void refer(List<String> others) {
    referred.addAll(others);
  }

  /**
   * Records that the manager at {@code address} has accepted a session, and is therefore the
   * leader.
   */
  synchronized void reached(String address) {
    leader = address;
    busyRetries = 0;
    tried.clear();
    suggested.clear();
    referred.clear();
  }

  /**
   * Returns every address at which a manager may be reachable. The list starts with the known
   * manager addresses from {@link #all}. The addresses passed to {@link #suggest} and {@link
   * #refer} come next, and those passed to {@link #alsoTry} come last.
   */
  public synchronized List<HostPort> candidates() {
    return Stream.concat(all().stream(), others().map(HostPort::parse)).distinct().toList();
  }

  private Stream<String> others() {
    return Stream.of(suggested.values(), referred, seeds, former).flatMap(Collection::stream);
  }

  /** Records the address of the presumed leader. Null means that the leader is unknown. */
  synchronized void leads(@Nullable String address) {
    leader = address;
  }

  /**
   * Records that the manager at {@code address} did not respond, so that another manager is tried
   * next.
   */
  synchronized void markUnresponsive(String address) {
    tried.add(address);
    if (address.equals(leader)) {
      leader = null;
    }
  }

  /**
   * Returns the known managers other than the one at {@code address}. The list is empty if that
   * address is not a known one, because it may then be a second address of any manager.
   */
  synchronized List<HostPort> besides(HostPort address) {
    List<HostPort> all = addresses.stream().map(HostPort::parse).toList();
    return all.contains(address)
        ? all.stream().filter(each -> !each.equals(address)).toList()
        : List.of();
  }

  /** Returns the number of known managers, not counting the fallback addresses. */
  synchronized int count() {
    return addresses.size();
  }

  /** Returns the known manager addresses, with the presumed leader first. */
  public synchronized List<HostPort> all() {
    List<String> ordered = new ArrayList<>();
    if (leader != null) {
      ordered.add(leader);
    }
    addresses.stream().filter(address -> !address.equals(leader)).forEach(ordered::add);
    return ordered.stream().map(HostPort::parse).toList();
  }

  /**
   * Returns the manager to connect to next. This is the manager that is believed to be the leader,
   * or otherwise a random manager that has not been tried yet. Each call forgets the believed
   * leader, so that a failed attempt is followed by another manager. The leader becomes known again
   * when a session succeeds or a manager redirects the node.
   *
   * @throws UnavailableException if no manager is known
   */
  synchronized HostPort pick(Chance chance) {
    String presumed = leader;
    pickedLeader = presumed;
    if (presumed == null) {
      busyRetries = 0;
    }
    leader = null;
    String next = presumed == null ? untried(chance) : presumed;
    tried.add(next);
    return HostPort.parse(next);
  }

  /**
   * Makes {@link #pick} repeat its last choice if that was the presumed leader. A follower would
   * spend a handshake only to name the same leader.
   */
  synchronized void retryBusyLeader() {
    if (leader == null && busyRetries++ < MAX_BUSY_RETRIES) {
      leader = pickedLeader;
    }
  }

  private String untried(Chance chance) {
    List<String> left = addresses.stream().filter(each -> !tried.contains(each)).toList();
    if (left.isEmpty()) {
      left = others().filter(each -> !tried.contains(each)).toList();
    }
    if (!left.isEmpty()) {
      return left.get(chance.nextInt(left.size()));
    } else if (tried.isEmpty()) {
      throw new UnavailableException("no manager is known");
    }
    tried.clear();
    return untried(chance);
  }
}

package io.swarm4j.node.internal.membership;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.Check;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.BrokenNotice;
import io.swarm4j.node.internal.config.Advertised;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.config.NodeDirectory.Memory;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.pki.PeerVerifier;
import io.swarm4j.node.internal.pki.RaftPeerAuthorizer;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.NodeProtocol.Group;
import io.swarm4j.raft.internal.AddressBook;
import io.swarm4j.raft.internal.RaftLog;
import io.swarm4j.raft.internal.RaftMember;
import io.swarm4j.raft.internal.RaftOptionsBuilder;
import io.swarm4j.raft.internal.RaftTiming;
import io.swarm4j.raft.internal.RaftTransport;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogHealth;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.VitalLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A manager's membership in the Raft group. This class creates the manager's Raft log, and owns the
 * log's encryption keys and the Raft addresses of the other managers. The leader also uses it to
 * add and remove managers.
 *
 * <p>The addresses of the other managers normally come from the swarm's state, and are saved in the
 * data directory so that the manager finds its peers after a restart. An outdated address can
 * prevent an election, but only a leader can correct the address in the state. A manager can
 * therefore {@linkplain #suggest suggest} its current address, which overrides the state for a
 * limited time.
 *
 * <p>This class is thread-safe.
 */
public final class ManagerGroup {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerGroup.class);
  private static final int FIRST_PORT = 20_000;
  private static final int PORTS = 10_000;
  private static final int TRIES = 100;

  /**
   * How long a Raft address that a manager has reported for itself overrides that manager's address
   * in the swarm's state. The time is enough for an election, and for the new leader to store the
   * reported address.
   */
  private static final Duration SUGGESTED_FOR = Duration.ofSeconds(30);

  private final NodeDirectory directory;
  private final KeyVault keys;
  private final MissingKeys missing;
  private final RaftLog log;
  private final AddressBook addresses;
  private final RaftPeerAuthorizer authorizer;
  private final MisplacedPeers misplaced;
  private final Map<String, String> known = new ConcurrentHashMap<>();
  private final Map<String, Suggestion> suggested = new HashMap<>();
  private final VitalLoops time;
  private volatile HostPort own;

  /**
   * A Raft address that a manager has reported for itself. Until the given time, connections use
   * this address instead of the one that is stored for the manager in the swarm's state.
   */
  private record Suggestion(HostPort address, Instant until) {}

  private ManagerGroup(
      NodeDirectory directory,
      KeyVault keys,
      MissingKeys missing,
      RaftLog log,
      AddressBook addresses,
      HostPort own,
      RaftPeerAuthorizer authorizer,
      MisplacedPeers misplaced,
      VitalLoops time) {
    this.misplaced = misplaced;
    this.time = time;
    this.authorizer = authorizer;
    this.directory = directory;
    this.keys = keys;
    this.missing = missing;
    this.log = log;
    this.addresses = addresses;
    this.own = own;
  }

  /** Creates a new Raft group with this manager as its only member. */
  public static ManagerGroup found(
      NodeSettings settings, OwnCredentials own, NodeDirectory directory) {
    Chance chance = Chance.secure();
    UUID group = new UUID(chance.nextLong(), chance.nextLong());
    KeyVault keys = KeyVault.create(directory.log(), KeyRing.create(chance));
    Memory nothing = new Memory(settings.hostname(), "", List.of());
    return of(settings, own, directory, nothing, group, keys, List.of(id(own)));
  }

  /**
   * Prepares this manager to join an existing Raft group. The leader must still add the manager to
   * the group.
   */
  public static ManagerGroup enter(
      NodeSettings settings, OwnCredentials own, NodeDirectory directory, Group group) {
    KeyVault keys = KeyVault.create(directory.log(), KeyRing.parse(group.keys().bytes()));
    Memory nothing = new Memory(settings.hostname(), "", List.of());
    return of(settings, own, directory, nothing, UUID.fromString(group.id()), keys, List.of());
  }

  /**
   * Reopens the Raft group that this manager belonged to before its restart, or returns null if the
   * data directory contains no group.
   */
  public static @Nullable ManagerGroup rejoin(
      NodeSettings settings, OwnCredentials own, NodeDirectory directory, Memory memory) {
    Optional<UUID> group = RaftLog.groupIn(directory.log());
    if (group.isEmpty()) {
      directory.requireNoLostLog(isAlone(own, memory, List.of()));
      return null;
    }
    KeyVault keys = KeyVault.open(directory.log(), directory.unlockKey());
    return of(settings, own, directory, memory, group.get(), keys, List.of());
  }

  private static ManagerGroup of(
      NodeSettings settings,
      OwnCredentials own,
      NodeDirectory directory,
      Memory memory,
      UUID group,
      KeyVault keys,
      List<String> founders) {
    HostPort address = address(settings, memory);
    AddressBook addresses = new AddressBook();
    MisplacedPeers misplaced =
        new MisplacedPeers(own.credentials().identity().cluster(), settings.time());
    memory
        .peers()
        .forEach((id, peer) -> {
          misplaced.expectAt(NodeId.parse(id), peer);
          addresses.put(id, HostPort.parse(peer).unresolved());
        });
    addresses.put(id(own), address.unresolved());
    MissingKeys missing = new MissingKeys();
    RaftPeerAuthorizer authorizer = new RaftPeerAuthorizer();
    RaftTiming usual = isAlone(own, memory, founders) ? RaftTiming.ALONE : RaftTiming.LAN;
    VitalLoops time = new VitalLoops(settings.time());
    RaftLog log =
        new RaftLog(
            RaftOptionsBuilder.builder()
                .id(id(own))
                .group(group)
                .directory(directory.log())
                .founders(founders)
                .transport(
                    new RaftTransport.Tcp(
                        new InetSocketAddress(settings.listen().host(), address.port()),
                        addresses,
                        NodeTls.raft(
                            new PeerVerifier(own, settings.time(), misplaced::answered),
                            authorizer)))
                .timing(new RaftTiming(settings.electionTimeout(), usual.firstElectionAfter()))
                .keys(keys)
                .missingKeys(missing)
                .time(time)
                .build());
    return new ManagerGroup(
        directory, keys, missing, log, addresses, address, authorizer, misplaced, time);
  }

  /**
   * Returns whether this manager knows of no other manager, in which case it starts its first
   * election without delay. If another manager exists after all, the election still needs a
   * majority.
   */
  private static boolean isAlone(OwnCredentials own, Memory memory, List<String> founders) {
    return founders.isEmpty()
        ? !memory.peers().isEmpty() && Set.of(id(own)).containsAll(memory.peers().keySet())
        : founders.equals(List.of(id(own)));
  }

  private static String id(OwnCredentials own) {
    return own.credentials().identity().node().toString();
  }

  /**
   * Returns this manager's Raft address. The port is the saved Raft port if there is one, and
   * otherwise the port after the node API's port. If the node API listens on port 0, a free port is
   * chosen.
   */
  private static HostPort address(NodeSettings settings, Memory memory) {
    int port =
        !memory.raft().isEmpty()
            ? HostPort.parse(memory.raft()).port()
            : settings.listen().port() == 0 ? freePort(settings) : settings.listen().port() + 1;
    Check.of("SwarmNode")
        .that(
            port <= HostPort.HIGHEST,
            "listen",
            settings.listen(),
            "a port below "
                + HostPort.HIGHEST
                + ", because a manager uses the next port for its Raft log")
        .orThrow();
    return Advertised.address(settings, port).withPort(port);
  }

  /**
   * Returns a random free port below the operating system's ephemeral range. An ephemeral port
   * could be given to another program before the Raft log binds it.
   */
  private static int freePort(NodeSettings settings) {
    InetSocketAddress listen = settings.listen().resolve();
    IOException last = new UnknownHostException(listen.getHostString());
    Chance chance = Chance.unpredictable();
    for (int tries = 0; tries < TRIES && !listen.isUnresolved(); tries++) {
      int port = FIRST_PORT + chance.nextInt(PORTS);
      try (ServerSocket probe = new ServerSocket()) {
        probe.bind(new InetSocketAddress(listen.getAddress(), port));
        return port;
      } catch (IOException taken) {
        last = taken;
      }
    }
    throw new UnavailableException("there is no free port at " + settings.listen(), last);
  }

  /** Returns the source of the loops of the log and of its manager. */
  public VitalLoops loops() {
    return time;
  }

  public Log log() {
    return log;
  }

  /** Returns the id of the Raft group. A restore or a forced new cluster creates another group. */
  public String groupId() {
    return log.group().toString();
  }

  /** Reads the state at the end of this manager's log from disk. */
  public View storedState() {
    return log.storedState();
  }

  /** Announces the next commits to a follower without delay, because it has forwarded a write. */
  public void expediteCommitsTo(NodeId follower) {
    log.appenders().ifPresent(appenders -> appenders.expedite(follower.toString()));
  }

  public LogHealth health() {
    return log.health();
  }

  /**
   * Sets the client through which this manager fetches log encryption keys after it has missed a
   * key rotation.
   */
  public void askForKeysBy(LeaderCalls calls) {
    missing.fetchThrough(calls);
  }

  /**
   * Restricts Raft connections to nodes that are managers according to the state of {@code
   * manager}.
   *
   * @return a handle that must be closed after the manager, so that the manager can be
   *     garbage-collected
   */
  public AutoCloseable authorizePeersWith(Manager manager) {
    authorizer.authorizeWith(manager);
    return authorizer;
  }

  /**
   * Encrypts this manager's keys on disk with an unlock key, or removes that encryption if {@code
   * key} is null. Returns whether any file was changed.
   */
  public boolean lock(@Nullable UnlockKey key) {
    return directory.lock(keys, key);
  }

  /**
   * Returns a stage that completes once this manager has every entry that was committed before the
   * call.
   */
  public CompletionStage<Void> barrier() {
    try {
      return log.barrier();
    } catch (UnavailableException closed) {
      return CompletableFuture.failedFuture(closed);
    }
  }

  /**
   * Returns whether this manager is the only member of the Raft group. Returns false if the log is
   * closed.
   */
  public boolean isOnlyMember() {
    return voters().size() == 1;
  }

  /** Returns the ids of the voters in this manager's log, or an empty list if the log is closed. */
  public List<String> voters() {
    return members().stream().map(RaftMember::id).toList();
  }

  /** Returns the voters with their status, sorted by id, or an empty list if the log is closed. */
  public List<RaftMember> members() {
    try {
      return log.members();
    } catch (UnavailableException closed) {
      return List.of();
    }
  }

  /** Transfers the leadership to a voter, without blocking. */
  public CompletionStage<Void> transferLeadership(String voter) {
    try {
      return log.transferLeadership(voter);
    } catch (UnavailableException closed) {
      return CompletableFuture.failedFuture(closed);
    }
  }

  /** Replaces the data key that encrypts new log entries. Only the leader can do this. */
  public CompletionStage<Void> rotateKeys() {
    return log.rotateKeys();
  }

  /** Returns the address at which other managers reach this manager's Raft log. */
  public HostPort address() {
    return own;
  }

  /** Changes the host of this manager's Raft address, and keeps the port. */
  public void moveTo(String host) {
    own = new HostPort(host, own.port());
  }

  /**
   * Returns the Raft group id and the log encryption keys, which a new manager needs to join the
   * group.
   */
  public Group invitation() {
    return new Group(log.group().toString(), new Payload(log.keys().toBytes()));
  }

  /**
   * Returns the id of the leader, or null if this manager knows of no leader or its log is not
   * open.
   */
  public @Nullable NodeId leader() {
    try {
      return log.leader().map(NodeId::parse).orElse(null);
    } catch (UnavailableException notOpen) {
      return null;
    }
  }

  /**
   * Returns the managers whose Raft members respond to this manager. The result is meaningful only
   * on the leader.
   */
  public Set<NodeId> reachableManagers() {
    return members().stream()
        .filter(RaftMember::reachable)
        .map(member -> NodeId.parse(member.id()))
        .collect(Collectors.toSet());
  }

  /**
   * Transfers leadership to a manager that is reachable and is not shutting down. If there is no
   * such manager, the remaining managers hold an election once this manager's port has closed.
   * Blocks for at most one second.
   */
  public void handOver(State state) {
    try {
      Optional<RaftMember> successor =
          log.members().stream()
              .filter(member -> member.reachable() && !member.leader())
              .filter(member -> isReady(state.node(NodeId.parse(member.id()))))
              .findFirst();
      if (successor.isPresent()) {
        log.transferLeadership(successor.get().id()).toCompletableFuture().get(1, TimeUnit.SECONDS);
      }
    } catch (ExecutionException | TimeoutException | UnavailableException refused) {
      LOG.info("no other manager has taken over leadership: {}", refused.toString());
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isReady(@Nullable Node node) {
    return node != null
        && node.status().state() == Node.NodeState.READY
        && !BrokenNotice.isIn(node.description());
  }

  /**
   * Records the Raft address of a manager, and returns whether the address has changed. The manager
   * may recently have reported a different address through {@link #suggest}. Connections keep using
   * that reported address until it expires. This method does not block.
   */
  public synchronized boolean learn(NodeId manager, String address) {
    if (address.isEmpty()) {
      return false;
    }
    String id = manager.toString();
    HostPort there = HostPort.parse(address);
    Suggestion other = suggested.get(id);
    if (other == null || other.address().equals(there) || time.now().isAfter(other.until())) {
      suggested.remove(id);
      if (!there.equals(own) && !id.equals(log.id())) {
        callAt(manager, there);
      }
    }
    return !address.equals(known.put(id, address));
  }

  private void callAt(NodeId manager, HostPort address) {
    misplaced.expectAt(manager, address.toString());
    addresses.put(manager.toString(), address.unresolved());
  }

  /**
   * Temporarily overrides the Raft address of another manager with the address that it has reported
   * for itself. The override ends after a timeout, or when the swarm's state contains the same
   * address. The address is ignored if the other manager is unknown, or if the address belongs to
   * the local manager.
   */
  public synchronized void suggest(NodeId manager, HostPort address) {
    String id = manager.toString();
    if ((addresses.find(id).isPresent() || voters().contains(id))
        && !address.equals(own)
        && !id.equals(log.id())) {
      suggested.put(id, new Suggestion(address, time.now().plus(SUGGESTED_FOR)));
      callAt(manager, address);
    }
  }

  /**
   * Returns a message for each member of the Raft group at whose address another node answers. The
   * names of the nodes are taken from {@code state}.
   */
  public List<String> misplacedPeers(State state) {
    try {
      misplaced.retain(log.members().stream().map(member -> NodeId.parse(member.id())).toList());
      return misplaced.describe(state);
    } catch (UnavailableException closed) {
      return List.of();
    }
  }

  /** Logs each wrong answer at another manager's address that has not been logged yet. */
  void logMisplacedPeers(State state) {
    misplaced.takeUnreported(state, voters()).forEach(LOG::warn);
  }

  /**
   * Returns whether this manager currently uses {@code address} to reach the Raft log of the given
   * manager.
   */
  public boolean isAt(NodeId manager, String address) {
    return addresses
        .find(manager.toString())
        .equals(Optional.of(HostPort.parse(address).unresolved()));
  }

  /** Saves the known Raft addresses in the data directory, so that they survive a restart. */
  public void saveAddresses() {
    directory.update(memory -> memory.withRaft(own.toString(), known));
  }

  /**
   * Adds a manager to the Raft group, unless it is already a member. Only the leader can do this.
   */
  public CompletionStage<Void> add(NodeId manager) {
    boolean there = log.members().stream().map(RaftMember::id).anyMatch(manager.toString()::equals);
    return there ? CompletableFuture.completedFuture(null) : log.add(manager.toString());
  }

  /** Removes a manager from the Raft group, if it is a member. Only the leader can do this. */
  public CompletionStage<Void> remove(NodeId manager) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    log.remove(manager.toString())
        .whenComplete((_, failure) -> {
          if (failure == null || Failures.cause(failure) instanceof NotFoundException) {
            done.complete(null);
          } else {
            done.completeExceptionally(Failures.cause(failure));
          }
        });
    return done;
  }
}

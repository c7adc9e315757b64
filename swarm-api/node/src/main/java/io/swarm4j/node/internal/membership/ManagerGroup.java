package io.swarm4j.node.internal.membership;

import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.Check;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.Advertised;
import io.swarm4j.node.internal.NodeDirectory;
import io.swarm4j.node.internal.NodeDirectory.Memory;
import io.swarm4j.node.internal.NodeSettings;
import io.swarm4j.node.internal.pki.MissingKeys;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.pki.RaftPeerAuthorizer;
import io.swarm4j.node.internal.rpc.HostPort;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.NodeProtocol.Group;
import io.swarm4j.raft.AddressBook;
import io.swarm4j.raft.RaftLog;
import io.swarm4j.raft.RaftMember;
import io.swarm4j.raft.RaftOptionsBuilder;
import io.swarm4j.raft.RaftTiming;
import io.swarm4j.raft.RaftTransport;
import io.swarm4j.store.Log;
import io.swarm4j.store.State;
import io.swarm4j.store.seal.KeyRing;
import io.swarm4j.store.seal.KeyVault;
import io.swarm4j.store.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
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

/** A manager's membership in the Raft group, and the addresses of its peers. */
public final class ManagerGroup {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerGroup.class);
  private static final int FIRST_PORT = 20_000;
  private static final int PORTS = 10_000;
  private static final int TRIES = 100;

  /** Enough for an election, and for the new leader to record the address. */
  private static final Duration SUGGESTED_FOR = Duration.ofSeconds(30);

  private final NodeDirectory directory;
  private final KeyVault keys;
  private final MissingKeys missing;
  private final RaftLog log;
  private final AddressBook addresses;
  private final RaftPeerAuthorizer authorizer;
  private final Map<String, String> known = new ConcurrentHashMap<>();
  private final Map<String, Suggestion> suggested = new HashMap<>();
  private final Time time;
  private volatile HostPort own;

  /** Where a manager has said that it is, against what the state says. */
  private record Suggestion(HostPort address, Instant until) {}

  private ManagerGroup(
      NodeDirectory directory,
      KeyVault keys,
      MissingKeys missing,
      RaftLog log,
      AddressBook addresses,
      HostPort own,
      RaftPeerAuthorizer authorizer,
      Time time) {
    this.time = time;
    this.authorizer = authorizer;
    this.directory = directory;
    this.keys = keys;
    this.missing = missing;
    this.log = log;
    this.addresses = addresses;
    this.own = own;
  }

  /** A group with this manager as its only one. */
  public static ManagerGroup found(
      NodeSettings settings, OwnCredentials own, NodeDirectory directory) {
    Chance chance = Chance.secure();
    UUID group = new UUID(chance.nextLong(), chance.nextLong());
    KeyVault keys = KeyVault.create(directory.log(), KeyRing.create(chance));
    Memory nothing = new Memory(settings.hostname(), "", List.of());
    return of(settings, own, directory, nothing, group, keys, List.of(id(own)));
  }

  /** A group that has to add this manager yet. */
  public static ManagerGroup enter(
      NodeSettings settings, OwnCredentials own, NodeDirectory directory, Group group) {
    KeyVault keys = KeyVault.create(directory.log(), KeyRing.parse(group.keys().bytes()));
    Memory nothing = new Memory(settings.hostname(), "", List.of());
    return of(settings, own, directory, nothing, UUID.fromString(group.id()), keys, List.of());
  }

  /** The group that this manager was part of before it was restarted; null if of none. */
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
    memory.peers().forEach((id, peer) -> addresses.put(id, HostPort.parse(peer).unresolved()));
    addresses.put(id(own), address.unresolved());
    MissingKeys missing = new MissingKeys();
    RaftPeerAuthorizer authorizer = new RaftPeerAuthorizer();
    RaftTiming usual = isAlone(own, memory, founders) ? RaftTiming.ALONE : RaftTiming.LAN;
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
                        NodeTls.raft(own, settings.time(), authorizer)))
                .timing(new RaftTiming(settings.electionTimeout(), usual.firstElectionAfter()))
                .keys(keys)
                .missingKeys(missing)
                .time(settings.time())
                .build());
    return new ManagerGroup(
        directory, keys, missing, log, addresses, address, authorizer, settings.time());
  }

  /** Whether this manager knows of no other; if there is one all the same, they vote. */
  private static boolean isAlone(OwnCredentials own, Memory memory, List<String> founders) {
    return founders.isEmpty()
        ? !memory.peers().isEmpty() && Set.of(id(own)).containsAll(memory.peers().keySet())
        : founders.equals(List.of(id(own)));
  }

  private static String id(OwnCredentials own) {
    return own.credentials().identity().node().toString();
  }

  /** The port of the last time, else the one after the node API's. */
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
            "a port below " + HostPort.HIGHEST + ", since a manager's log takes the next one")
        .orThrow();
    return Advertised.address(settings, port).withPort(port);
  }

  /** None that a system gives away by itself: another program could get it before the log does. */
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

  public Log log() {
    return log;
  }

  /** Why this manager cannot write its log for the time being. */
  public Optional<String> trouble() {
    return log.trouble();
  }

  /** Asks through {@code calls} for data keys that this manager has missed. */
  public void askForKeysBy(LeaderCalls calls) {
    missing.askBy(calls);
  }

  /** Lets only those take part in the log who are managers by the state of {@code manager}. */
  public void admitBy(Manager manager) {
    authorizer.judgeBy(manager);
  }

  /** Locks this manager's files with a key, or opens them for good; whether that is news. */
  public boolean lock(@Nullable UnlockKey key) {
    return directory.lock(keys, key);
  }

  /** Completes once this manager has all that was committed when this was called. */
  public CompletionStage<Void> barrier() {
    try {
      return log.barrier();
    } catch (UnavailableException closed) {
      return CompletableFuture.failedFuture(closed);
    }
  }

  /** Whether the log has no other member, who could lead. */
  public boolean isOnlyMember() {
    try {
      return log.members().size() == 1;
    } catch (UnavailableException closed) {
      return false;
    }
  }

  /** Encrypts with a new data key from now on. On the leader. */
  public CompletionStage<Void> rotateKeys() {
    return log.rotateKeys();
  }

  /** Where other managers find this one's share. */
  public HostPort address() {
    return own;
  }

  /** Its host has another address; the port stays. */
  public void moveTo(String host) {
    own = new HostPort(host, own.port());
  }

  /** What a new manager is told. */
  public Group invitation() {
    return new Group(log.group().toString(), new Payload(log.keys().toBytes()));
  }

  /** Which manager leads, as far as this one knows; null while its log is not open. */
  public @Nullable NodeId leader() {
    try {
      return log.leader().map(NodeId::parse).orElse(null);
    } catch (UnavailableException notOpen) {
      return null;
    }
  }

  /** Managers whose share in the log answers this one's. On the leader. */
  public Set<NodeId> answering() {
    return log.members().stream()
        .filter(RaftMember::reachable)
        .map(member -> NodeId.parse(member.id()))
        .collect(Collectors.toSet());
  }

  /**
   * Hands leadership to a manager that answers and is not closing itself, if there is one.
   * Otherwise the others elect a leader once this one's port has closed. Blocks for a second at
   * most.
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
    return node != null && node.status().state() == Node.NodeState.READY;
  }

  /** Learns where a manager's share is found; returns whether that is news. Does not block. */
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
        addresses.put(id, there.unresolved());
      }
    }
    return !address.equals(known.put(id, address));
  }

  /**
   * Calls a manager where it says that it is, for a while or until the state agrees.
   *
   * @return whether it is one of the group
   */
  synchronized boolean suggest(NodeId manager, HostPort address) {
    String id = manager.toString();
    if (addresses.find(id).isEmpty() || address.equals(own)) {
      return false;
    }
    if (!address.toString().equals(known.get(id))) {
      suggested.put(id, new Suggestion(address, time.now().plus(SUGGESTED_FOR)));
      addresses.put(id, address.unresolved());
    }
    return true;
  }

  /** Whether a manager's share is called at an address. */
  public boolean isAt(NodeId manager, String address) {
    return addresses
        .find(manager.toString())
        .equals(Optional.of(HostPort.parse(address).unresolved()));
  }

  /** Keeps what was learnt over a restart. */
  public void remember() {
    directory.update(memory -> memory.withRaft(own.toString(), known));
  }

  /** Adds a manager, unless it is there. On the leader. */
  public CompletionStage<Void> add(NodeId manager) {
    boolean there = log.members().stream().map(RaftMember::id).anyMatch(manager.toString()::equals);
    return there ? CompletableFuture.completedFuture(null) : log.add(manager.toString());
  }

  /** Removes a manager, if it is there. On the leader. */
  public CompletionStage<Void> remove(NodeId manager) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    log.remove(manager.toString())
        .whenComplete(
            (gone, failure) -> {
              if (failure == null || Waiting.cause(failure) instanceof NotFoundException) {
                done.complete(null);
              } else {
                done.completeExceptionally(Waiting.cause(failure));
              }
            });
    return done;
  }
}

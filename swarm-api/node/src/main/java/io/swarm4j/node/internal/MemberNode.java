package io.swarm4j.node.internal;

import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.agent.Agent;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.internal.SoleProcess;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.agent.protocol.Managers;
import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.assembly.internal.ElectionNotice;
import io.swarm4j.dispatcher.LocalManagers;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.SwarmOptions;
import io.swarm4j.internal.assembly.NodeRuntimes;
import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.internal.network.NodeNetworks;
import io.swarm4j.model.Network;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.network.dataplane.UserSpacePlane;
import io.swarm4j.network.dns.Discovery;
import io.swarm4j.node.internal.NodeDirectory.Memory;
import io.swarm4j.node.internal.membership.DataPlanes;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.membership.ManagerGroup;
import io.swarm4j.node.internal.networkstate.NetworkStateReceiver;
import io.swarm4j.node.internal.networkstate.SavedNetworkState;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.pki.Renewal;
import io.swarm4j.node.internal.relay.HostDataPlane;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.HostPort;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.MeetService;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Certified;
import io.swarm4j.node.internal.rpc.NodeProtocol.DrainRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Drained;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.Group;
import io.swarm4j.node.internal.rpc.NodeProtocol.LeaveRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Question;
import io.swarm4j.node.internal.rpc.NodeProtocol.RenewRequest;
import io.swarm4j.node.internal.rpc.RemoteManagers;
import io.swarm4j.security.Certificates;
import io.swarm4j.security.NodeCredentials;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.Trust;
import io.swarm4j.store.FollowedState;
import io.swarm4j.store.Store;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node process while it is a member of a swarm: its agent, its credentials, and the manager that
 * it starts and stops as its role changes.
 */
public final class MemberNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberNode.class);
  private static final Duration LEAVE_LIMIT = Duration.ofSeconds(5);
  private static final Duration RESOLVE_LIMIT = Duration.ofSeconds(5);
  private static final Duration RENEW_LIMIT = Duration.ofSeconds(30);

  /** How long tasks may take to end once they are ended by force. */
  private static final Duration LAST_STEPS = Duration.ofSeconds(2);

  /** How long the only manager may take to lead before it looks for others. */
  private static final Duration ALONE_LIMIT = Duration.ofSeconds(1);

  private final Closeables resources = new Closeables();
  private final NodeDirectory directory;
  private final OwnCredentials own;
  private final GrpcEventLoops connections;
  private final Loop roles;
  private final Loop agentLoop;
  private final Loop watchLoop;
  private final KnownManagers known;
  private final ManagerClient client;
  private final LeaderCalls calls;
  private final String incarnation;
  private final ManagerSupervisor supervisor;
  private final Renewal renewal;
  private final Runtime runtime;
  private final @Nullable HostDataPlane dataPlane;
  private final Agent agent;
  private final WorkerPart worker;
  private final FollowedState state = resources.own(new FollowedState());
  private final NetworkStateReceiver networkState = new NetworkStateReceiver(state);
  private final AddressWatch addresses;
  private final OwnTasks tasks;
  private volatile NodeSettings settings;
  private volatile AuditTrail audit;
  private @Nullable MeetService members;

  /** Completes when the agent may start. */
  private volatile CompletableFuture<@Nullable Void> inUse =
      CompletableFuture.completedFuture(null);

  private Consumer<@Nullable Host> hostListener = any -> {};
  private @Nullable AutoCloseable following;
  private volatile @Nullable ManagerPart manager;
  private volatile @Nullable Host host;
  private volatile boolean closed;

  /**
   * Puts the parts together; {@link #start} lets them begin.
   *
   * @param memory what the node remembers of the swarm
   */
  public MemberNode(
      NodeSettings settings, NodeDirectory directory, OwnCredentials own, Memory memory) {
    this.settings = settings;
    this.directory = directory;
    this.own = own;
    NodeNetwork network = settings.runtime().network();
    String address = address(network, memory); // refuses before anything is open
    Time time = settings.time();
    String name = "swarm-" + settings.hostname();
    Chance chance = time.newChance();
    audit = new AuditTrail(time.now());
    connections = resources.own(new GrpcEventLoops(name + "-net", time));
    roles = resources.own(time.newLoop(name + "-role"));
    agentLoop = resources.own(time.newLoop(name + "-agent"));
    watchLoop = resources.own(time.newLoop(name + "-watch"));
    known =
        new KnownManagers(
            memory.managers(),
            addresses -> directory.update(present -> present.withManagers(addresses)));
    incarnation = Long.toHexString(chance.nextLong());
    client = resources.own(new ManagerClient(NodeTls.client(own, time), connections, incarnation));
    calls = resources.own(new LeaderCalls(client, known, agentLoop, chance));
    supervisor = new ManagerSupervisor(this, directory, calls, roles, agentLoop);
    renewal =
        resources.own(new Renewal(own, this::askForCertificate, agentLoop, chance, this::renewed));
    RemoteManagers remote = new RemoteManagers(client, known, chance, this::handle);
    runtime = newRuntime();
    if (network != null) {
      network.begin(own.credentials().identity().node(), state::view, state.feed());
    }
    dataPlane =
        network == null ? HostDataPlane.of(settings, own, state, this::managerNetwork) : null;
    if (dataPlane != null) {
      resources.own(dataPlane);
    }
    agent =
        new AgentAssembly(identity().node(), address, runtime, this::describe)
            .agent(
                agentLoop,
                resources.own(time.newLoop(name + "-lease")),
                time.newChance(),
                overheard(orLocalLeader(remote)),
                names());
    tasks =
        resources.own(
            new OwnTasks(agent.node(), address, time, () -> roles.execute(this::forgetSwarm)));
    agent.tell(tasks);
    agent.countConnectionsOf(this::takeConnections);
    NodeNetworks plane = new NodeNetworks(agentLoop, state::view, Duration.ZERO);
    if (network != null) {
      plane.add(settings.hostname(), network);
    }
    WorkerBackend local =
        new WorkerBackend(
            tasks.state(), agent.ownStreams(), Map.of(identity().node(), runtime), peerCheck());
    worker =
        resources.own(
            new WorkerPart(
                () -> new Host(engineOptions(), watchLoop, local, local, plane), agentLoop, calls));
    AddressSelection places = Objects.requireNonNull(directory.places());
    addresses =
        new AddressWatch(
            settings.hostname(),
            places,
            roles,
            HostAddresses::read,
            HostAddresses::isOwnSource,
            this::moveTo);
  }

  /** Looks for managers at these addresses, too. */
  public void alsoTry(List<String> managers) {
    known.alsoTry(managers);
  }

  /** Tells all parts, and through them the swarm, that this node has other addresses. */
  private void moveTo(AddressSelection places) {
    directory.save(places);
    settings = settings.with(places.inUse(), settings.cluster());
    if (dataPlane != null) {
      dataPlane.moveTo(settings);
    }
    String address =
        address(settings.runtime().network(), Objects.requireNonNull(directory.memory()));
    agentLoop.execute(() -> tasks.moveTo(address));
    agent.moveTo(address);
    ManagerPart part = manager;
    if (part != null) {
      part.moveTo(Advertised.address(settings, 0).host());
      supervisor.announceUntilHeard(part);
    }
  }

  /** Adds the node's name, labels, credentials and relay to what its runtime says. */
  private NodeDescription describe(NodeDescription said) {
    Map<String, String> labels = new TreeMap<>(said.engineLabels());
    labels.putAll(settings.engineLabels());
    NodeDescription all =
        said.withHostname(settings.hostname())
            .withEngineLabels(labels)
            .withTrust(own.describe())
            .withReservedPorts(reservedPorts());
    String trouble =
        Stream.concat(Stream.of(said.trouble()), addressTroubles().stream())
            .filter(each -> !each.isEmpty())
            .collect(Collectors.joining("; "));
    return (dataPlane == null ? all : all.withRelay(dataPlane.relay())).withTrouble(trouble);
  }

  /** Those of a manager also on a worker, which may be promoted. */
  private List<Integer> reservedPorts() {
    Set<Integer> ports = new TreeSet<>(settings.reservedPorts());
    int listen = settings.listen().port();
    if (listen != 0) {
      ports.addAll(List.of(listen, listen + 1)); // the node API, and the managers' log
    }
    return List.copyOf(ports);
  }

  /** This node's manager learns the swarm's time from what the leader tells its agent. */
  private Managers overheard(Managers way) {
    return (receiver, onClose) ->
        way.connect(
            message -> {
              ManagerPart part = manager;
              if (part != null) {
                part.assembly().overhear(message);
              }
              receiver.accept(message);
            },
            onClose);
  }

  /** Leads to the manager of this process if it leads, else over the network. */
  private Managers orLocalLeader(RemoteManagers remote) {
    return (receiver, onClose) -> {
      ManagerPart part = manager;
      if (part == null || !part.manager().isLeading()) {
        return remote.connect(receiver, onClose);
      }
      Managers local = new LocalManagers(part.manager().dispatcher());
      return (part.isOnlyManager() ? SoleProcess.over(local) : local).connect(receiver, onClose);
    };
  }

  /** The runtime may not be fit for this machine: what is open by then is closed again. */
  private Runtime newRuntime() {
    try {
      return settings
          .runtime()
          .create(
              new NodeOptions(settings.hostname(), own.credentials().identity().role(), Map.of()),
              settings.time(),
              agentLoop);
    } catch (RuntimeException unfit) {
      resources.close();
      throw unfit;
    }
  }

  private PeerCheck peerCheck() {
    return new PeerCheck(identity().node(), state::view, settings.time());
  }

  /** Of the balancer in this process; a manager's network stands for that of its machine, too. */
  private List<Sample> takeConnections(boolean all) {
    ManagerNetwork ofManager = managerNetwork();
    if (ofManager != null) {
      return ofManager.takeConnections(all);
    }
    UserSpacePlane plane = dataPlane == null ? null : dataPlane.plane();
    return plane == null ? List.of() : plane.takeConnections(all);
  }

  private @Nullable ManagerNetwork managerNetwork() {
    ManagerPart part = manager;
    return part == null ? null : part.network();
  }

  /** Where the tasks of this node are reached. */
  private String address(@Nullable NodeNetwork network, Memory memory) {
    if (network != null) {
      return DataPlanes.place(network, settings);
    }
    if (!memory.address().isEmpty()) {
      return memory.address();
    }
    String named = settings.dataAddress();
    return named != null ? named : Advertised.address(settings, 0).host();
  }

  /** A worker asks the leader; without one it goes by what its data plane knows, if anything. */
  private NameResolver names() {
    NameResolver lastKnown = new Discovery(state::view, AddressPlan::isLoopback);
    return (name, networks) -> {
      ManagerPart part = manager;
      if (part == null && !agent.hasSession() && state.view().revision() != 0) {
        return lastKnown.resolve(name, networks);
      }
      return part == null
          ? Joining.awaitForTask(
                  calls.call(NodeProtocol.RESOLVE, new Question(name, networks), RESOLVE_LIMIT))
              .addresses()
          : part.names().resolve(name, networks);
    };
  }

  public NodeIdentity identity() {
    return own.credentials().identity();
  }

  /** Makes this node one of a configured cluster, which has a facade already; before all else. */
  public synchronized void shareWith(MeetService others, AuditTrail ofFacade) {
    members = others;
    audit = ofFacade;
    inUse = new CompletableFuture<>();
  }

  /**
   * The configured cluster is formed. Only now does the agent start, because what it declares would
   * run, and a swarm that is still forming may be given up.
   *
   * @param listener told what the facade stands on, now and at each change; null on a worker
   */
  public synchronized void formed(Consumer<@Nullable Host> listener) {
    hostListener = listener;
    listener.accept(host);
    inUse.complete(null);
  }

  /** Continues as a manager, or begins to be one. Blocks while files are read. */
  public synchronized ManagerPart manage(ManagerGroup group) {
    if (closed) {
      throw new UnavailableException("this node is closed");
    }
    ManagerPart part =
        new ManagerPart(settings, own, group, incarnation, audit, calls, dataPlane, this::handle);
    group.askForKeysBy(calls);
    Store store = part.manager().store();
    store.onLeadership(new ElectionNotice(store, agent::leaderElected, agent::keepsUsage));
    try {
      part.listen(connections, client, known, members);
      part.open();
      directory.update(memory -> memory.withRaft(group.address().toString(), memory.peers()));
    } catch (RuntimeException failed) {
      Closeables.quietly(part);
      throw failed;
    }
    manager = part;
    ManagerBackend backend = part.backend(runtime, client, () -> agent.hasSession(), peerCheck());
    host = new Host(engineOptions(), watchLoop, backend, backend, part.network());
    hostListener.accept(host);
    followOnceCaughtUp(part);
    return part;
  }

  /**
   * Has the node's data plane go by the manager's state once that is the current one. Before, a
   * manager reads in its log what was: networks that containers have would be taken from them.
   */
  private void followOnceCaughtUp(ManagerPart part) {
    part.caughtUp()
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                roles.execute(() -> follow(part));
              } else if (manager == part) {
                roles.schedule(ManagerSupervisor.ANNOUNCE_RETRY, () -> followOnceCaughtUp(part));
              }
            });
  }

  private synchronized void follow(ManagerPart part) {
    if (manager == part) {
      following = state.follow(part.manager().store(), watchLoop);
    }
  }

  /** A node that was removed closes its published ports and overlays. */
  private synchronized void forgetSwarm() {
    if (closed || !isRemoved()) {
      return;
    }
    ManagerPart part = manager;
    if (part != null && following != null) {
      Closeables.quietly(following);
      following = null;
      followOnceCaughtUp(part);
    }
    state.restart(Math.max(1, state.view().revision()), List.of()); // 0 means: not known yet
    if (dataPlane != null) {
      dataPlane.release();
    }
  }

  /** Whether the leader has said that this node is no member any more. */
  public boolean isRemoved() {
    return agent.isRemoved();
  }

  /**
   * Waits until this manager has a vote.
   *
   * @throws UnavailableException if the leader does not let it take part, or does not reach it
   */
  public void takePart(ManagerPart part) {
    supervisor.takePart(part);
  }

  private SwarmOptions engineOptions() {
    return engineOptions(settings, audit);
  }

  /** The options of a node's facade. */
  public static SwarmOptions engineOptions(NodeSettings settings, AuditTrail audit) {
    return SwarmOptions.named(settings.hostname(), settings.time())
        .cluster(settings.cluster())
        .addedRuntimes(NodeRuntimes.added(settings.runtime()))
        .placement(settings.placement())
        .dataDirectory(settings.directory())
        .network(true)
        .localhost(settings.publishOnLocalhost())
        .access(settings.access())
        .admission(settings.admission())
        .audit(audit)
        .build();
  }

  /** Lets the agent look for a manager, and watches the certificate. */
  public void start() {
    renewal.start();
    addresses.start();
    if (!(runtime instanceof JvmRuntime)) { // whose tasks end with this process
      resources
          .own(
              new SavedNetworkState(directory.networkState(), own, state, roles, this::needsOthers))
          .start();
    }
    if (dataPlane != null) {
      dataPlane.start();
    }
    ManagerPart part = manager;
    if (part == null || !part.isOnlyManager() || part.manager().isLeading()) {
      meet(part);
      return;
    }
    CompletableFuture<@Nullable Void> first = new CompletableFuture<>();
    first.thenRun(() -> meet(part));
    part.leads().thenRun(() -> agentLoop.execute(() -> first.complete(null)));
    agentLoop.schedule(ALONE_LIMIT, () -> first.complete(null));
  }

  private boolean needsOthers() {
    ManagerPart part = manager;
    return part == null || !part.isOnlyManager();
  }

  /** Looks for the leader, which the only manager is about to be itself. */
  private void meet(@Nullable ManagerPart part) {
    if (closed) {
      return;
    }
    var unused = inUse.thenRun(agent::start);
    endDrain();
    if (part != null) {
      supervisor.announceUntilHeard(part);
    }
  }

  /** Asks for a certificate once more, and for what goes with the role. */
  public void renewSoon() {
    renewal.soon();
  }

  /** The networks that this node's tasks are on, and the one of published ports. */
  public List<Network> networks() {
    List<Network> known = new ArrayList<>(agent.networks());
    Network ingress = NetworkLookup.ingress(state.view());
    if (ingress != null && known.stream().noneMatch(each -> each.id().equals(ingress.id()))) {
      known.add(ingress);
    }
    return known;
  }

  /** What keeps this node from doing its part; empty if nothing does. */
  public List<String> troubles() {
    if (isRemoved()) {
      return List.of(OwnTasks.REMOVED);
    }
    List<String> found = new ArrayList<>(addressTroubles());
    ManagerPart part = manager;
    if (part != null) {
      part.logTrouble().ifPresent(found::add);
      if (part.leader() == null) {
        found.add("no manager leads the swarm, as far as this one knows");
      }
    }
    if (!agent.hasSession()) {
      found.add("this node has no session with the manager that leads");
    }
    return found;
  }

  private List<String> addressTroubles() {
    List<String> lost = addresses.troubles();
    return lost.isEmpty() && dataPlane != null ? dataPlane.troubles() : lost;
  }

  /** The part that makes this node a manager; null if it is a worker. */
  public @Nullable ManagerPart manager() {
    return manager;
  }

  /**
   * What the facade stands on.
   *
   * @throws UnavailableException on a worker
   */
  public Host host() {
    Host present = host;
    if (present == null) {
      throw WorkerBackend.noManager();
    }
    return present;
  }

  /** The same as far as this node goes by itself: on a worker or without a leader, its tasks. */
  public Host local() {
    Host present = host;
    ManagerPart part = manager;
    return present == null || part == null || part.isLeaderless() ? worker.host() : present;
  }

  /** What it does for its own clients in any role. */
  public WorkerPart worker() {
    return worker;
  }

  /** Where managers are found, as far as this node knows. */
  public List<String> managers() {
    return known.all().stream().map(HostPort::toString).toList();
  }

  /** Takes in what a manager says beside the dispatcher, be it this process's own. */
  private void handle(FromManager news) {
    if (news instanceof FromManager.ManagersAre managers) {
      agentLoop.execute(() -> known.set(managers.addresses()));
    } else if (news instanceof FromManager.Trusts trusts) {
      agentLoop.execute(() -> trust(trusts));
    } else {
      watchLoop.execute(() -> networkState.handle(news));
    }
  }

  private void trust(FromManager.Trusts news) {
    own.trust(new Trust(Certificates.parse(news.roots())));
    if (news.renew()) {
      renewal.soon();
    }
  }

  /** What this node asks of the leader. */
  public LeaderCalls calls() {
    return calls;
  }

  private CompletionStage<Certified> askForCertificate(RenewRequest request) {
    return calls.call(NodeProtocol.RENEW, request, RENEW_LIMIT);
  }

  private void renewed(NodeCredentials fresh, @Nullable Group group) {
    roles.execute(
        () -> {
          if (group != null) {
            supervisor.promote(group);
          } else if (manager != null) {
            supervisor.demote();
          }
        });
    agent.disconnect(); // it comes back under the new certificate, and describes itself anew
  }

  boolean isClosed() {
    return closed;
  }

  /** Starts a manager that enters the group of the others. */
  ManagerPart enter(Group group) {
    return manage(ManagerGroup.enter(settings, own, directory, group));
  }

  /** Ends the manager, and follows the network state as a worker does. */
  void becomeWorker() {
    stopManaging();
    watchLoop.execute(networkState::takeOver);
  }

  /** Ends this node's tasks gracefully, and its agent with them. */
  public void endTasks(Duration limit) {
    Duration most = limit.plus(LAST_STEPS);
    try {
      agent.shutDown(limit).toCompletableFuture().get(most.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException stubborn) {
      LOG.warn("not all tasks have ended within {}", most);
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
    Closeables.quietly(agent);
  }

  synchronized void stopManaging() {
    ManagerPart part = manager;
    Host facade = host;
    manager = null;
    host = null;
    hostListener.accept(null);
    Closeables.quietly(following);
    following = null;
    Closeables.quietly(facade);
    Closeables.quietly(part);
  }

  /**
   * Has this node's tasks moved to other nodes, and waits for that.
   *
   * @throws UnavailableException if no manager that leads is reached
   */
  public void drain(Duration limit) {
    directory.saveDrained(true); // also if the answer is lost
    Drained drained =
        Joining.await(calls.call(NodeProtocol.DRAIN, new DrainRequest(true), LEAVE_LIMIT));
    if (!drained.forItsStop()) {
      directory.saveDrained(false);
    }
    if (drained.drained()) {
      agent.idle(limit, Set.copyOf(drained.staying())).toCompletableFuture().join();
    }
  }

  /** Asks for tasks again if this node was drained for its stop, until a manager hears it. */
  private void endDrain() {
    if (closed || !directory.isDrained()) {
      return;
    }
    calls
        .call(NodeProtocol.DRAIN, new DrainRequest(false), ManagerSupervisor.ANNOUNCE_LIMIT)
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                directory.saveDrained(false);
              } else {
                agentLoop.schedule(ManagerSupervisor.ANNOUNCE_RETRY, this::endDrain);
              }
            });
  }

  /** Tells the managers that this node will not come back. */
  public CompletionStage<?> notifyLeave() {
    return calls.call(NodeProtocol.LEAVE, new LeaveRequest("node has left the swarm"), LEAVE_LIMIT);
  }

  /** Stops tasks and connections, gracefully. */
  @Override
  public void close() {
    close(Host.CLOSE_LIMIT);
  }

  /**
   * The same with a say in how long tasks may take to end.
   *
   * @param limit longest grace period of a task
   */
  public void close(Duration limit) {
    closed = true;
    endTasks(limit);
    ManagerPart part = manager;
    if (part != null) {
      part.handOver();
    }
    stopManaging();
    resources.close();
  }
}

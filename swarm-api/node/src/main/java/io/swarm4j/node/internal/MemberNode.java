package io.swarm4j.node.internal;

import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.Agent;
import io.swarm4j.agent.internal.NodeFiles;
import io.swarm4j.agent.internal.RecordedVolumes;
import io.swarm4j.agent.internal.RuntimeWithRecords;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.internal.SoleProcess;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.assembly.internal.ElectionNotice;
import io.swarm4j.dispatcher.internal.LocalManagers;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.internal.assembly.NodeRuntimes;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.network.LeaderNetwork;
import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.internal.network.NodeNetworks;
import io.swarm4j.internal.network.PortCheck;
import io.swarm4j.internal.network.UserSpaceNetwork;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.network.internal.dataplane.UserSpacePlane;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.node.internal.ManagerSupervisor.Loops;
import io.swarm4j.node.internal.ManagerSupervisor.RunningManager;
import io.swarm4j.node.internal.config.AddressSelection;
import io.swarm4j.node.internal.config.AddressWatch;
import io.swarm4j.node.internal.config.Advertised;
import io.swarm4j.node.internal.config.HostAddresses;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.node.internal.config.NodeDirectory.Memory;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.membership.DataPlanes;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.node.internal.membership.ManagerGroup;
import io.swarm4j.node.internal.membership.Renewal;
import io.swarm4j.node.internal.networkstate.NetworkStateReceiver;
import io.swarm4j.node.internal.networkstate.SavedNetworkState;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.relay.HostDataPlane;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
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
import io.swarm4j.node.internal.rpc.NodeProtocol.Leadership;
import io.swarm4j.node.internal.rpc.NodeProtocol.LeadershipRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.LeaveRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.Question;
import io.swarm4j.node.internal.rpc.NodeProtocol.RenewRequest;
import io.swarm4j.node.internal.rpc.RemoteManagers;
import io.swarm4j.node.internal.rpc.WorkerGroup;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.VitalLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
 * The running parts of a node process while the node is a member of a swarm. This class owns the
 * node's agent, runtime, data plane, certificate renewal and connections to the managers. Its
 * {@link ManagerSupervisor} starts and stops a {@link ManagerPart} as the node is promoted and
 * demoted.
 *
 * <p>The agent has the same lifetime as this object, so tasks keep running during a role change. In
 * return, every part that uses the manager must expect it to appear or disappear at any time.
 *
 * <p>The work is divided among several loops. The {@code -role} loop performs role changes and
 * other work that may block. The {@code -agent} loop runs the agent, and the {@code -watch} loop
 * applies the network state. The node is started and closed within a transition of its {@link
 * NodeLifecycle}, so neither step overlaps with a role change.
 */
public final class MemberNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberNode.class);
  private static final Duration LEAVE_LIMIT = Duration.ofSeconds(5);
  private static final Duration RESOLVE_LIMIT = Duration.ofSeconds(5);
  private static final Duration RENEW_LIMIT = Duration.ofSeconds(30);

  /** How long a closing node waits for the leader to withdraw a task that has ended. */
  private static final Duration WITHDRAWAL_DELAY = Duration.ofMillis(500);

  /** How long to wait for tasks to exit after they have been killed. */
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

  /**
   * How long a node that is its swarm's only manager waits to elect itself leader. After this time,
   * the node starts looking for other managers anyway.
   */
  private static final Duration ALONE_LIMIT = Duration.ofSeconds(1);

  private final Closeables resources = new Closeables();
  private final NodeDirectory directory;
  private final OwnCredentials own;
  private final GrpcEventLoops connections;
  private final MemberTroubles troubles;
  private final Loop roles;
  private final Loop agentLoop;
  private final Loop watchLoop;
  private final KnownManagers known;
  private final ManagerClient client;
  private final LeaderCalls calls;
  private final String incarnation;
  private final Incarnations incarnations;
  private final RemoteManagers remote;
  private final WorkerGroup workerGroup;
  private final ManagerSupervisor supervisor;
  private final Renewal renewal;
  private final Runtime runtime;
  private final Runtime withRecords;
  private final @Nullable HostDataPlane dataPlane;
  private final Agent agent;
  private final WorkerPart worker;
  private final FollowedState state = resources.own(new FollowedState());
  private final NetworkStateReceiver networkState = new NetworkStateReceiver(state);
  private final AddressWatch addresses;
  private final DiskReserve reserve;
  private final OwnTasks tasks;
  private final RestartAnnouncement restart;
  private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();
  private volatile NodeSettings settings;
  private volatile AuditTrail audit;
  private volatile @Nullable MeetService members;

  /** The host behind the application's {@code Swarm} in a cluster with a list of members. */
  private volatile @Nullable Host facade;

  private volatile Runnable beforeListening = () -> {};

  /** Whether this node belongs to a cluster that has not finished forming. */
  private volatile boolean awaitsFormation;

  private volatile boolean closed;
  private volatile boolean endsTasks;
  private volatile boolean agentStarted;
  private volatile @Nullable SavedNetworkState savedState;

  /**
   * Assembles the node, which does not start until {@link #start} is called.
   *
   * @param memory the node's saved membership data
   * @param lifecycle the lifecycle through which the node changes its role
   */
  public MemberNode(
      NodeSettings settings,
      NodeDirectory directory,
      OwnCredentials own,
      Memory memory,
      NodeLifecycle<?> lifecycle) {
    this.settings = settings;
    this.directory = directory;
    this.own = own;
    NodeNetwork network = settings.runtime().network();
    // This call rejects an invalid address before any resource is opened.
    String address = address(network, memory);
    if (identity().role() == NodeRole.WORKER) {
      DataPlanes.requireAsBefore(settings, identity().node());
    }
    Time time = settings.time();
    String name = "swarm-" + settings.hostname();
    Chance chance = time.newChance();
    VitalLoops vitalLoops = new VitalLoops(time);
    troubles = new MemberTroubles(this, vitalLoops);
    audit = new AuditTrail(time.now());
    reserve = new DiskReserve(settings.directory(), time.newChance());
    // Makes room for the log if the disk has filled while the node was stopped.
    reserve.check(false);

    // Holds the runtime until the node is complete, from when on the agent closes the runtime.
    Closeables untilAssembled = new Closeables();
    try {
      connections = resources.own(new GrpcEventLoops(name + "-net", time));
      roles = resources.own(time.newLoop(name + "-role"));
      restart = new RestartAnnouncement(directory.restartDeadline(time), roles);
      agentLoop = resources.own(vitalLoops.newLoop(name + "-agent"));
      watchLoop = resources.own(time.newLoop(name + "-watch"));
      known =
          new KnownManagers(
              memory.managers(),
              addresses -> directory.update(present -> present.withManagers(addresses)));
      incarnations = new Incarnations(settings.directory(), chance.nextLong());
      incarnation = incarnations.own();
      client =
          resources.own(new ManagerClient(NodeTls.client(own, time), connections, incarnation));
      calls = resources.own(new LeaderCalls(client, known, agentLoop, chance));
      supervisor =
          new ManagerSupervisor(
              lifecycle,
              directory,
              own,
              calls,
              state,
              new Loops(roles, agentLoop, watchLoop),
              new Assembly());
      renewal =
          resources.own(
              new Renewal(own, this::askForCertificate, agentLoop, chance, this::renewed));
      known.locateLocalFollower(this::localFollower);
      remote = new RemoteManagers(client, known, chance, this::handle);
      String stored =
          identity().role() == NodeRole.WORKER ? StoredGroup.read(directory, known) : null;
      workerGroup = new WorkerGroup(stored, known, agentLoop, new GroupAccess());
      remote.reportTo(workerGroup);
      client.requireAsWorker(workerGroup::requiredFor);
      if (Rehearsal.isOf(settings)) {
        client.close(); // All calls to other nodes need this client.
      }
      runtime = untilAssembled.own(newRuntime());
      runtime.locate(settings.directory());
      withRecords = new RuntimeWithRecords(runtime, new RecordedVolumes());
      if (network != null) {
        network.begin(own.credentials().identity().node(), state::view, state.feed());
        DataPlanes.rememberKernel(settings, identity().node());
      }
      dataPlane =
          network == null ? HostDataPlane.of(settings, own, state, this::managerNetwork) : null;
      if (dataPlane != null) {
        resources.own(dataPlane);
      }
      agent =
          new AgentAssembly(
                  identity().node(),
                  address,
                  withRecords,
                  said -> troubles.withBrokenNotice(describe(said)))
              .agent(
                  agentLoop,
                  resources.own(vitalLoops.newLoop(name + "-lease")),
                  time.newChance(),
                  withClockSync(orLocalLeader(remote)),
                  names());
      tasks = resources.own(new OwnTasks(agent.node(), address, time, new TaskEvents()));
      agent.tell(tasks);
      agent.countConnectionsOf(this::takeConnections);
      NodeNetworks plane = new NodeNetworks(agentLoop, state::view, Duration.ZERO);
      if (network != null) {
        plane.add(settings.hostname(), network);
      }
      agent.checkPortsWith(
          new PortCheck(
              agent.node(),
              agentLoop,
              state::view,
              () -> network == null ? userSpacePlane() : plane));
      WorkerBackend local =
          new WorkerBackend(
              tasks.state(),
              agent.ownStreams(),
              Map.of(identity().node(), withRecords),
              peerCheck(),
              workerGroup);
      worker =
          resources.own(
              new WorkerPart(
                  () -> new Host(engineOptions(), watchLoop, local, local, plane),
                  agentLoop,
                  calls));
      AddressSelection places = Objects.requireNonNull(directory.addressSelection());
      addresses =
          new AddressWatch(
              settings.hostname(),
              places,
              roles,
              HostAddresses::read,
              HostAddresses::isOwnSource,
              this::moveTo);
    } catch (Throwable failed) {
      Closeables.undoAfter(failed, untilAssembled::close, resources::close);
      throw failed;
    }
  }

  /** Makes this worker change to a Raft group that an operator has named. */
  public void follow(String group) {
    workerGroup.request(group);
  }

  /** Adds addresses at which to look for a manager when the known managers do not respond. */
  public void alsoTry(List<String> managers) {
    known.alsoTry(managers);
  }

  /**
   * Saves the node's new addresses and passes them to the agent, the data plane and the manager,
   * which report them to the swarm.
   */
  private void moveTo(AddressSelection places) {
    directory.save(places);
    settings = settings.with(places.inUse(), settings.cluster());
    if (dataPlane != null) {
      dataPlane.moveTo(settings);
    }
    String address =
        address(settings.runtime().network(), Objects.requireNonNull(directory.savedMembership()));
    agentLoop.execute(() -> tasks.moveTo(address));
    agent.moveTo(address);
    ManagerPart part = manager();
    if (part != null) {
      part.moveTo(Advertised.address(settings, 0).host());
      supervisor.announceUntilAccepted(part);
    }
  }

  /**
   * Adds the node's host name, engine labels, certificate details, reserved ports, relay address
   * and address problems to the description from the runtime.
   */
  private NodeDescription describe(NodeDescription said) {
    Map<String, String> labels = new TreeMap<>(said.engineLabels());
    labels.putAll(settings.engineLabels());
    if (settings.fenceCommand() != null) {
      labels.put(FenceLabels.COMMAND, "true");
    }
    if (dataPlane != null && settings.dataAddress() != null) {
      labels.put(FenceLabels.ADVERTISED, Advertised.address(settings, 0).host());
    }
    labels.putAll(incarnations.labels());
    NodeDescription all =
        said.withHostname(settings.hostname())
            .withEngineLabels(labels)
            .withTrust(own.describe())
            .withReservedPorts(reservedPorts());
    ManagerPart part = manager();
    List<String> copies = part == null ? List.of() : part.nodeCopies();
    String trouble =
        Stream.of(List.of(said.trouble(), reserve.warning()), addressTroubles(), copies)
            .flatMap(List::stream)
            .filter(each -> !each.isEmpty())
            .collect(Collectors.joining("; "));
    return (dataPlane == null ? all : all.withRelay(dataPlane.relay())).withTrouble(trouble);
  }

  /**
   * Returns the ports that services must not publish. A worker also reserves the ports of a
   * manager, because it may be promoted.
   */
  private List<Integer> reservedPorts() {
    Set<Integer> ports = new TreeSet<>(settings.reservedPorts());
    int listen = settings.listen().port();
    if (listen != 0) {
      ports.addAll(List.of(listen, listen + 1)); // These ports serve the node API and the Raft log.
    }
    return List.copyOf(ports);
  }

  /**
   * Wraps the agent's connection to the leader so that this node's manager also receives the
   * leader's messages. The manager synchronizes its clock with the swarm-wide time in the leader's
   * heartbeat responses.
   */
  private Managers withClockSync(Managers way) {
    return (receiver, onClose) ->
        way.connect(
            message -> {
              ManagerPart part = manager();
              if (part != null) {
                part.assembly().syncClockFrom(message);
              }
              receiver.accept(message);
            },
            onClose);
  }

  /**
   * Returns a transport that connects the agent directly to the manager in this process if that
   * manager is the leader, and over the network otherwise.
   */
  private Managers orLocalLeader(RemoteManagers remote) {
    ElectionPause pause = new ElectionPause();
    return (receiver, onClose) -> {
      ManagerPart part = manager();
      if (part != null
          && part.view().revision() > 0
          && pause.skipsAttempt(
              part.leader() != null,
              NodeTiming.of(part.view().cluster().spec()),
              MonotonicTime.now(agentLoop))) {
        throw new UnavailableException("the managers are electing a leader");
      }
      if (part == null || !part.manager().isLeading()) {
        return remote.connect(receiver, onClose);
      }
      Managers local = new LocalManagers(part.manager().dispatcher());
      return (part.isOnlyManager() ? SoleProcess.over(local) : local).connect(receiver, onClose);
    };
  }

  private KnownManagers.@Nullable LocalFollower localFollower() {
    ManagerPart part = manager();
    return part == null || part.manager().isLeading()
        ? null
        : new KnownManagers.LocalFollower(part.address(), part.leader());
  }

  private Runtime newRuntime() {
    NodeOptions node = new NodeOptions(settings.hostname(), identity().role(), Map.of());
    return NodeFiles.with(
        settings.directory().resolve("pulled-images.json"),
        () ->
            settings
                .builders()
                .collect(() -> settings.runtime().create(node, settings.time(), agentLoop)));
  }

  private PeerCheck peerCheck() {
    return new PeerCheck(identity().node(), state::view, settings.time());
  }

  /**
   * Collects the connection counts of tasks from the load balancer in this process. A manager reads
   * them through its {@code ManagerNetwork}, which includes this machine's data plane. A worker
   * reads them from its data plane directly.
   */
  private List<Sample> takeConnections(boolean all) {
    ManagerNetwork ofManager = managerNetwork();
    if (ofManager != null) {
      return ofManager.takeConnections(all);
    }
    UserSpacePlane plane = dataPlane == null ? null : dataPlane.plane();
    return plane == null ? List.of() : plane.takeConnections(all);
  }

  private @Nullable ManagerNetwork managerNetwork() {
    ManagerPart part = manager();
    return part == null ? null : part.network();
  }

  private @Nullable NetworkAccess userSpacePlane() {
    if (managerNetwork() instanceof LeaderNetwork own && own.isCarrying()) {
      return own;
    }
    UserSpacePlane plane = dataPlane == null ? null : dataPlane.plane();
    return plane == null ? null : UserSpaceNetwork.of(plane);
  }

  /** Returns the address at which the tasks of this node are reached. */
  private String address(@Nullable NodeNetwork network, Memory memory) {
    if (network != null) {
      return DataPlanes.configureDataPath(network, settings);
    }
    if (!memory.address().isEmpty()) {
      return memory.address();
    }
    String named = settings.dataAddress();
    return named != null ? named : Advertised.address(settings, 0).host();
  }

  /**
   * Returns the name resolver for this node's tasks. A manager answers from its own replica. A
   * worker queries the leader, or uses its last known network state, if any, while it has no
   * session.
   */
  private NameResolver names() {
    NameResolver lastKnown = new Discovery(state::view, AddressPlan::isLoopback);
    return (name, networks) -> {
      ManagerPart part = manager();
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

  /**
   * Prepares this node for a cluster that is formed from a configured list of members. The node
   * then delays the start of its agent until {@link #formed} is called. Call this method before any
   * other.
   *
   * @param others the service that answers the other members, which this node serves on its manager
   *     port
   * @param ofCluster the host of the already created {@code Swarm} object, in whose audit trail
   *     this node records requests
   * @param freePort closes the server that answers on the manager port while no manager runs
   */
  public void shareWith(MeetService others, Host ofCluster, Runnable freePort) {
    beforeListening = freePort;
    members = others;
    facade = ofCluster;
    audit = ofCluster.options().audit();
    awaitsFormation = true;
  }

  /**
   * Notifies this node that cluster formation has finished, and starts the node's agent. The agent
   * must not start earlier, because it would run the application's singletons and jobs in a swarm
   * that may still be discarded.
   *
   * @param listener receives the {@link Host} that implements the {@code Swarm} API, or null while
   *     the node is a worker. It is called immediately and after each change of the node's role
   */
  public void formed(Consumer<@Nullable Host> listener) {
    supervisor.onHostChange(listener);
    awaitsFormation = false;
    afterOwnElection(this::startAgent);
  }

  /** Returns whether {@link #formed} has yet to be called for this member of a cluster. */
  public boolean awaitsFormation() {
    return awaitsFormation;
  }

  /**
   * Starts this node's manager with the given new or existing Raft membership. Blocks while the log
   * is read.
   */
  public ManagerPart manage(ManagerGroup group) {
    return supervisor.start(group);
  }

  /**
   * Clears the network state of a node that was removed from the swarm, which closes the node's
   * published ports and overlay networks.
   */
  private void forgetSwarm() {
    if (closed || !isRemoved()) {
      return;
    }
    supervisor.suspendFollowing();
    // Empties the node's copy of the state, because the node was removed from the swarm. The
    // revision must be at least 1, because revision 0 means that the state has not been received
    // yet.
    state.restart(Math.max(1, state.view().revision()), List.of());
    if (dataPlane != null) {
      dataPlane.release();
    }
  }

  /** Returns whether the leader has reported that this node was removed from the swarm. */
  public boolean isRemoved() {
    return agent.isRemoved();
  }

  /**
   * Blocks until the given manager is a voting member of the Raft group.
   *
   * @throws UnavailableException if the leader does not admit the manager, or cannot reach it
   */
  public void awaitGroupMembership(ManagerPart part) {
    supervisor.awaitGroupMembership(part);
  }

  /** Makes {@link #awaitGroupMembership} fail. This has no effect if the manager has been added. */
  public void abandonJoin(String reason) {
    supervisor.abandonJoin(reason);
  }

  private SwarmOptions engineOptions() {
    return engineOptions(settings, audit);
  }

  /** Builds the options for a node's {@code Swarm} API from the node's settings. */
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
        .registry(settings.imageResolver())
        .builders(settings.builders())
        .audit(audit)
        .build();
  }

  /**
   * Starts certificate renewal, the address watch and the data plane, and lets the agent connect to
   * the leader.
   */
  public void start() {
    renewal.start();
    addresses.start();
    // Save the network state to disk if tasks can outlive this process, so that a restarted node
    // can keep serving them. Tasks that run inside this JVM end with the process.
    if (!(runtime instanceof JvmRuntime)) {
      SavedNetworkState saved =
          new SavedNetworkState(directory.networkState(), own, state, roles, this::needsOthers);
      savedState = saved;
      saved.start();
    }
    // The member of an application keeps no reserve, because its tasks are its own code.
    if (!runtime.describe().engineVersion().equals("swarm4j-jvm")) {
      roles.execute(() -> reserve.watch(roles, () -> identity().role() == NodeRole.MANAGER));
    }
    if (dataPlane != null) {
      dataPlane.start();
    }
    if (!awaitsFormation) {
      afterOwnElection(this::startAgent);
    }
    afterOwnElection(this::reportToLeader);
  }

  /** Starts the agent, unless the node has begun to close without it. */
  private synchronized void startAgent() {
    if (!closed) {
      agent.start();
      agentStarted = true;
    }
  }

  /** Keeps the agent from starting from now on, and returns whether it has started. */
  private synchronized boolean markClosed() {
    closed = true;
    return agentStarted;
  }

  /**
   * Runs a step that contacts the leader, unless the node is closed first. The only manager of a
   * swarm briefly waits until it leads, because the step would otherwise fail and back off.
   */
  private void afterOwnElection(Runnable step) {
    CompletableFuture<@Nullable Void> first = new CompletableFuture<>();
    ManagerPart part = manager();
    if (part == null || !part.isOnlyManager() || part.manager().isLeading()) {
      step.run();
      return;
    }
    Callbacks.thenRun(
        first,
        () -> {
          if (!closed) {
            step.run();
          }
        });
    part.leads().thenRun(() -> agentLoop.execute(() -> first.complete(null)));
    agentLoop.schedule(ALONE_LIMIT, () -> first.complete(null));
  }

  private boolean needsOthers() {
    ManagerPart part = manager();
    return part == null || !part.isOnlyManager();
  }

  /**
   * If the node was drained for its previous shutdown, asks the leader to make it active again. If
   * the node is a manager, also reports the manager's address to the leader.
   */
  private void reportToLeader() {
    endDrain();
    ManagerPart part = manager();
    if (part != null && !Rehearsal.isOf(settings)) {
      supervisor.announceUntilAccepted(part);
    }
  }

  /**
   * Requests a new certificate soon. The response also contains the Raft credentials that the node
   * needs if its role is manager.
   */
  public void renewSoon() {
    renewal.soon();
  }

  /** Returns the networks that this node's tasks are attached to, and the ingress network. */
  public List<Network> networks() {
    List<Network> known = new ArrayList<>(agent.networks());
    Network ingress = NetworkLookup.ingress(state.view());
    if (ingress != null && known.stream().noneMatch(each -> each.id().equals(ingress.id()))) {
      known.add(ingress);
    }
    return known;
  }

  public MemberTroubles troubles() {
    return troubles;
  }

  boolean isClosed() {
    return closed;
  }

  boolean hasSession() {
    return agent.hasSession();
  }

  /** Returns a message if this worker has recently met a manager of another Raft group. */
  Optional<String> groupConflict() {
    return workerGroup.conflict().map(Object::toString);
  }

  /** Returns the reason why the leader has refused a session, or an empty string. */
  String refusal() {
    return remote.refusal();
  }

  /** Returns the warning of a nearly full disk, or an empty string. */
  String diskWarning() {
    return reserve.warning();
  }

  /** Returns the hosts through which the application's calls reach this node's manager. */
  List<Host> hosts() {
    return Stream.concat(Stream.ofNullable(facade), Stream.ofNullable(supervisor.host())).toList();
  }

  List<String> addressTroubles() {
    Optional<String> loopback = DataPlanes.loopbackProblem(settings);
    // An application's own data plane reports no data path, and may serve several nodes of one
    // host.
    if (loopback.isPresent()
        && !runtime.describe().dataPathAddress().isEmpty()
        && (identity().role() == NodeRole.WORKER || state.view().nodes().size() > 1)) {
      return List.of(loopback.get());
    }
    List<String> lost = addresses.troubles();
    return lost.isEmpty() && dataPlane != null ? dataPlane.troubles() : lost;
  }

  /** Returns this node's manager, or null if the node is a worker. */
  public @Nullable ManagerPart manager() {
    return supervisor.manager();
  }

  /**
   * Returns the {@link Host} that backs the {@code Swarm} API of this node's manager.
   *
   * @throws UnavailableException if the node is a worker
   */
  public Host host() {
    Host present = supervisor.host();
    if (present == null) {
      throw WorkerBackend.noManager();
    }
    return present;
  }

  /**
   * Returns a backend for the public API that works even if the swarm has no leader. On a manager
   * that has a leader, this is {@link #host()}. On a worker, or a manager without a leader, the
   * backend sees only this node's own tasks.
   */
  public Host local() {
    Host present = supervisor.host();
    ManagerPart part = manager();
    return present == null || part == null || part.isLeaderless() ? worker.host() : present;
  }

  /**
   * Returns the local API that this node offers to its own clients, both as a worker and as a
   * manager.
   */
  public WorkerPart worker() {
    return worker;
  }

  /** Returns the swarm's feature level, or 0 if this node has not received it yet. */
  public int featureLevel() {
    View view = state.view();
    return view.revision() > 0 ? view.cluster().featureLevel() : 0;
  }

  /** Returns the manager addresses that this node knows. */
  public List<String> managers() {
    return known.all().stream().map(HostPort::toString).toList();
  }

  /**
   * Handles a session message that is not addressed to the agent: manager addresses, trusted roots
   * or network state. The message may also come from the manager in this process.
   */
  private void handle(FromManager news) {
    if (news instanceof FromManager.ManagersAre managers) {
      agentLoop.execute(() -> workerGroup.managersAre(managers.addresses()));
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

  /** Returns the client through which this node calls the leader. */
  public LeaderCalls calls() {
    return calls;
  }

  private CompletionStage<Certified> askForCertificate(RenewRequest request) {
    return calls.call(NodeProtocol.RENEW, request, RENEW_LIMIT);
  }

  private void renewed(NodeCredentials fresh, @Nullable Group group) {
    roles.execute(group == null ? supervisor::demote : () -> supervisor.promote(group));
    // Drops the connection, so that the agent reconnects with the new certificate and sends the
    // node's description again.
    agent.disconnect();
  }

  /**
   * Stops this node's tasks gracefully, with a grace period of at most {@code limit}, and then
   * closes the agent.
   */
  public void endTasks(Duration limit) {
    endsTasks = true;
    Closeables.runAll(() -> awaitEndOfTasks(limit), () -> Closeables.quietly(agent));
  }

  /**
   * Takes a task that has ended during the node's shutdown out of the node's own data plane, unless
   * the leader does so first. A node that is shutting down may get no further state.
   */
  private void withdraw(TaskId id, TaskStatus end) {
    Task known = state.view().task(id);
    if (known != null && !known.state().isTerminal()) {
      supervisor.suspendFollowing();
      state.change(state.view().revision() + 1, List.of(known.withStatus(end)), List.of());
    }
  }

  private void awaitEndOfTasks(Duration limit) {
    Duration most = limit.plus(KILL_TIMEOUT);
    try {
      agent.shutDown(limit).toCompletableFuture().get(most.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException stubborn) {
      LOG.warn("some tasks of this node did not stop within {}", most);
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Asks the leader to move this node's tasks to other nodes, and waits up to {@code limit} for the
   * tasks to leave.
   *
   * @throws UnavailableException if the leader cannot be reached
   */
  public void drain(Duration limit) {
    // Writes the drain marker to disk before asking the leader. Even if the leader's response is
    // lost, the node then knows after a restart that it must end the drain.
    directory.saveDrained(true);
    Drained drained =
        Joining.await(calls.call(NodeProtocol.DRAIN, new DrainRequest(true), LEAVE_LIMIT));
    if (!drained.forItsStop()) {
      directory.saveDrained(false);
    }
    if (drained.drained()) {
      // A closed agent never answers, so the wait also ends when the node has stopped.
      CompletionStage<Void> idle = agent.idle(limit, Set.copyOf(drained.staying()));
      CompletableFuture.anyOf(idle.toCompletableFuture(), stopped).join();
    }
  }

  /** Prepares the agent for a restart in place, and then hands over this node's leadership. */
  public void prepareRestart(Duration wait) {
    beginRestart(wait);
    try {
      // A closed agent never answers, so the wait also ends when the node has stopped.
      Joining.await(
          CompletableFuture.anyOf(agent.prepareRestart(wait).toCompletableFuture(), stopped));
    } catch (RuntimeException unconfirmed) {
      restart.refused(agent.hasSession());
      throw unconfirmed;
    }
    if (!closed) {
      restart.storeDeadline(wait);
      restart.expectEndWithin(wait);
      prepareNetwork();
    }
    giveUpLeadership();
  }

  private void prepareNetwork() {
    NodeNetwork network = settings.runtime().network();
    if (network != null) {
      network.prepareRestart();
    }
  }

  /** Checks whether the tasks of an earlier process no longer depend on other nodes. */
  boolean hasTakenOver() {
    NodeNetwork network = settings.runtime().network();
    return network == null || network.hasTakenOver();
  }

  private void beginRestart(Duration wait) {
    if (agent.hasSession()) {
      restart.sessionOpened();
      if (!wait.isZero()) {
        incarnations.countRestart();
      }
    }
    restart.begin();
  }

  private void giveUpLeadership() {
    ManagerPart part = manager();
    if (part != null && part.manager().isLeading() && !part.isOnlyManager()) {
      part.giveUpLeadership();
    }
  }

  Optional<Trouble> restartTrouble() {
    return restart.trouble();
  }

  /**
   * Asks the managers to wait, stops the tasks that cannot outlast this process, and releases the
   * node's resources. The other containers and their networks stay.
   *
   * @param caller see {@link #close(Duration, Host)}
   */
  public void detach(Duration wait, Duration limit, @Nullable Host caller) {
    Closeables.runAll(
        () -> announceDetachment(wait, limit),
        this::prepareNetwork,
        this::markClosed,
        () -> Closeables.quietly(agent::detach),
        this::giveUpLeadership,
        () -> release(caller, true));
  }

  private void announceDetachment(Duration wanted, Duration limit) {
    beginRestart(wanted);
    Duration wait = restart.limit(wanted);
    // A member whose cluster has not formed has no agent that could ask the leader.
    boolean confirmed = !awaitsFormation && Joining.await(agent.prepareToDetach(wait, limit));
    if (confirmed || !wait.isZero()) {
      // Without a confirmation too, the next process must leave the containers alone until then.
      restart.storeDeadline(wait);
    }
    if (!confirmed && !wait.isZero()) {
      LOG.warn(
          "no leader has confirmed that it will wait for this node, which detaches all the same; the"
              + " managers may replace its tasks if it does not return in time");
    }
  }

  /**
   * Asks the leader to make this node active again, if the node drained itself before its last
   * shutdown. The request is retried until it succeeds.
   */
  private void endDrain() {
    if (closed || !directory.isDrained()) {
      return;
    }
    calls
        .call(NodeProtocol.DRAIN, new DrainRequest(false), ManagerSupervisor.ANNOUNCE_LIMIT)
        .whenComplete((_, failure) -> {
          if (failure == null) {
            directory.saveDrained(false);
          } else {
            agentLoop.schedule(ManagerSupervisor.ANNOUNCE_RETRY, this::endDrain);
          }
        });
  }

  /** Notifies the leader that this node is leaving the swarm permanently. */
  public CompletionStage<?> notifyLeave() {
    return calls.call(NodeProtocol.LEAVE, new LeaveRequest("node has left the swarm"), LEAVE_LIMIT);
  }

  /**
   * Stops the node's tasks gracefully within the default time limit, and closes its manager and
   * connections.
   */
  @Override
  public void close() {
    close(Host.CLOSE_LIMIT);
  }

  /**
   * Stops the node's tasks gracefully, and closes its manager and connections. In a swarm with a
   * failover time, a leader first hands over leadership.
   *
   * @param limit the longest grace period that a task gets
   */
  public void close(Duration limit) {
    close(limit, null);
  }

  /**
   * Closes the node as {@link #close(Duration)} does, and also withdraws the job requests that
   * {@code caller} still has queued.
   *
   * @param caller the object behind the application's {@code Swarm}, which sends its calls through
   *     this node. It exists in a cluster that is formed from a list of members, and is null
   *     otherwise
   */
  public void close(Duration limit, @Nullable Host caller) {
    boolean adopts = markClosed();
    if (agent.hasSession()) {
      restart.sessionOpened();
    }
    if (!endsTasks && restart.isAwaitedFromEarlierProcess()) {
      LOG.warn(
          "this node is closed before it has returned from its announced restart, so its containers keep"
              + " running; to stop them, start the node, wait until it is ready, and close it again");
      Closeables.runAll(
          this::prepareNetwork,
          () -> Closeables.quietly(agent::detach),
          () -> release(caller, true));
      return;
    }
    boolean leavesSwarm = endsTasks;
    Closeables.runAll(
        () -> endTasks(limit),
        () -> {
          boolean leavesContainers =
              !leavesSwarm && (!adopts || !runtime.detachableTasks().isEmpty());
          if (!leavesContainers) {
            restart.clear();
          }
          release(caller, leavesContainers);
        });
  }

  private void release(@Nullable Host caller, boolean leavesContainers) {
    SavedNetworkState saved = savedState;
    Closeables.runAll(
        () -> withdrawCalls(caller),
        () -> withdrawCalls(supervisor.host()),
        this::handOverLeadership,
        () -> Closeables.quietly(saved == null ? null : leavesContainers ? saved::keep : saved),
        supervisor::close,
        resources::close,
        () -> stopped.complete(null));
  }

  private static void withdrawCalls(@Nullable Host host) {
    if (host != null) {
      host.withdrawCalls();
    }
  }

  private void handOverLeadership() {
    ManagerPart part = manager();
    if (part != null) {
      part.handOver();
    }
  }

  private final class GroupAccess implements WorkerGroup.Node {
    @Override
    public CompletionStage<Leadership> ask(HostPort manager) {
      return client.call(
          manager, NodeProtocol.LEADERSHIP, new LeadershipRequest(), WorkerGroup.TIMEOUT);
    }

    @Override
    public boolean hasSession() {
      return agent.hasSession();
    }

    @Override
    public void store(@Nullable String group) {
      roles.execute(() -> StoredGroup.write(directory, group, known));
    }

    @Override
    public void reconnect() {
      agent.disconnect();
    }
  }

  private final class TaskEvents implements OwnTasks.Events {
    @Override
    public void reachedLeader() {
      roles.execute(restart::sessionOpened);
    }

    @Override
    public void ended(TaskId task, TaskStatus status) {
      if (endsTasks) {
        boolean follows = agent.hasSession() || manager() != null;
        watchLoop.schedule(
            follows ? WITHDRAWAL_DELAY : Duration.ZERO, () -> withdraw(task, status));
      }
    }

    @Override
    public void vacated() {
      roles.execute(MemberNode.this::forgetSwarm);
    }
  }

  /** Builds a manager from this node's connections, runtime and data plane. */
  private final class Assembly implements ManagerSupervisor.Assembly {
    @Override
    public ManagerGroup enter(Group invitation) {
      return ManagerGroup.enter(settings, own, directory, invitation);
    }

    @Override
    public RunningManager start(ManagerGroup group) {
      ManagerPart part =
          new ManagerPart(
              MemberNode.this,
              settings,
              own,
              group,
              incarnation,
              audit,
              calls,
              client,
              dataPlane,
              MemberNode.this::handle);
      try {
        group.askForKeysBy(calls);
        Store store = part.manager().store();
        store.onLeadership(new ElectionNotice(store, agent::leaderElected, agent::keepsUsage));
        client.require(part.rivals()::requiredFor);
        beforeListening.run();
        part.listen(connections, client, known, members);
        part.open();
        directory.update(memory -> memory.withRaft(group.address().toString(), memory.peers()));
        ManagerBackend backend = part.backend(withRecords, client, agent::hasSession, peerCheck());
        return new RunningManager(
            part, new Host(engineOptions(), watchLoop, backend, backend, part.network()));
      } catch (Throwable failed) {
        Closeables.undoAfter(failed, part::close, () -> client.require(null));
        throw failed;
      }
    }

    @Override
    public void followLeader() {
      client.require(null);
      watchLoop.execute(networkState::takeOver);
    }
  }
}

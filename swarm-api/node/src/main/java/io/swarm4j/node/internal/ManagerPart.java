package io.swarm4j.node.internal;

import io.swarm4j.Diagnosis;
import io.swarm4j.NodeNetwork;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.assembly.internal.ManagerRoster;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.internal.admission.AdmissionChain;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.leader.Components;
import io.swarm4j.internal.network.LeaderNetwork;
import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.internal.network.NodeNetworks;
import io.swarm4j.internal.nodes.StateComparison;
import io.swarm4j.model.Authority;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.network.internal.dataplane.Neighbours;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.node.internal.config.Advertised;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.forwarding.GrpcLeaderLink;
import io.swarm4j.node.internal.forwarding.LeaderStreams;
import io.swarm4j.node.internal.membership.FailoverSettings;
import io.swarm4j.node.internal.membership.JoinService;
import io.swarm4j.node.internal.membership.ManagerGroup;
import io.swarm4j.node.internal.membership.PeerSearch;
import io.swarm4j.node.internal.membership.RivalGroups;
import io.swarm4j.node.internal.networkstate.NetworkStatePublisher;
import io.swarm4j.node.internal.pki.AutolockReconciler;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.pki.RootChange;
import io.swarm4j.node.internal.pki.SwarmAuthority;
import io.swarm4j.node.internal.relay.HostDataPlane;
import io.swarm4j.node.internal.rpc.AuditCalls;
import io.swarm4j.node.internal.rpc.AuthInterceptor;
import io.swarm4j.node.internal.rpc.Denial;
import io.swarm4j.node.internal.rpc.EarlyCalls;
import io.swarm4j.node.internal.rpc.GrpcErrors;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.MeetService;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.ManageRequest;
import io.swarm4j.node.internal.rpc.NodeServer;
import io.swarm4j.orchestrator.internal.Capacity;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.RoleChanges;
import io.swarm4j.orchestrator.internal.StorageFencing;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StateDigest;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.SwarmClock;
import io.swarm4j.write.internal.ReadBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The manager role of a node process. This class assembles and owns the manager's replica of the
 * state, its reconcilers, its certificate issuer and the gRPC server that other nodes call. It also
 * keeps the nodes informed about the manager addresses and the trusted root certificates.
 *
 * <p>{@link MemberNode} creates an instance whenever the node becomes a manager, and calls {@link
 * #listen} and then {@link #open}. Listening first makes the manager's address known before the log
 * starts, at the cost that early callers are told to retry.
 *
 * <p>Commits and leadership changes are handled on the manager's loop. Certificate signing and key
 * files use a separate executor, because the loop must not block. The accessors can be called from
 * any thread.
 */
public final class ManagerPart implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerPart.class);

  /**
   * How often the manager addresses are read from the state. Polling is needed because a snapshot
   * replaces the state without producing commits.
   */
  private static final Duration LEARN_PERIOD = Duration.ofSeconds(2);

  private final Closeables resources = new Closeables();
  private final NodeSettings settings;
  private final OwnCredentials own;
  private final NodeId self;
  private final ManagerGroup group;
  private final AuditTrail audit;
  private final ManagerNetwork network;
  private final BlockingWork work;
  private final Manager manager;
  private final ManagerAssembly assembly;
  private final ReadBarrier reads;
  private final ManagerHealth health;
  private final ProgressWatch progress;
  private final RivalGroups rivals;
  private final StateComparison comparison;
  private final PositionCheck positions;
  private final LeaderCalls calls;
  private final EarlyCalls early;
  private final AutoCloseable peerAuthorization;
  private final JoinService joins;
  private final SessionCalls sessions;
  private final NetworkStatePublisher networkState;
  private final AutolockReconciler autolock;
  private final Consumer<FromManager> toSelf;
  private final CompletableFuture<@Nullable Void> leads = new CompletableFuture<>();
  private final Discovery names = new Discovery(this::view, AddressPlan::isLoopback);

  private volatile HostPort address;
  private volatile FromManager managers = new FromManager.ManagersAre(List.of());
  private volatile List<Node> managerNodes = List.of();
  private long learned = -1; // Accessed only on the manager's loop.
  private String warned = ""; // Accessed only on the manager's loop.

  /**
   * Assembles the manager, which does not start until {@link #open} is called.
   *
   * @param group this manager's membership in the Raft group
   * @param incarnation distinguishes this process from other processes with the same node identity
   * @param audit records the requests that are made through this manager
   * @param dataPlane the data plane of this machine if the swarm can span several machines, or null
   *     otherwise
   * @param toSelf delivers changes of the manager addresses and trusted root certificates to this
   *     manager's own node. Other nodes receive these messages over the network
   */
  ManagerPart(
      MemberNode node,
      NodeSettings settings,
      OwnCredentials own,
      ManagerGroup group,
      String incarnation,
      AuditTrail audit,
      LeaderCalls calls,
      ManagerClient client,
      @Nullable HostDataPlane dataPlane,
      Consumer<FromManager> toSelf) {
    this.settings = settings;
    this.health = new ManagerHealth(this, node);
    this.audit = audit;
    this.calls = calls;
    this.own = own;
    this.group = group;
    this.toSelf = toSelf;
    this.address = settings.listen();
    this.self = own.credentials().identity().node();
    String name = settings.hostname();
    String thread = "swarm-" + name + "-manager";
    try {
      network = resources.own(newNetwork(dataPlane));
      List<Reconciler> first =
          new ArrayList<>(
              List.of(
                  new ManagerRoster(this::observe),
                  new RoleChanges(group::remove),
                  new FailoverSettings(),
                  new RootChange(this::askToRenew)));

      Loop loop = new SwarmClock(group.loops().newLoop(thread));
      if (settings.fenceCommand() != null) {
        FenceCommand command =
            new FenceCommand(settings.fenceCommand(), FenceCommand.TIMEOUT, settings.time());
        first.add(new StorageFencing(loop, command::fence));
      }
      assembly =
          resources.own(
              Rehearsal.isOf(settings)
                  ? Rehearsal.manager(
                      settings, loop, group.log(), network, new ManagerRoster(this::observe))
                  : Components.manager(
                      thread,
                      settings.time(),
                      loop,
                      group.log(),
                      network,
                      settings.placement(),
                      Capacity.ofNode(settings.time()),
                      first,
                      () -> node.isClosed() && group.isOnlyMember()));
      manager = assembly.manager();

      rivals = new RivalGroups(group.groupId(), manager.loop());
      reads = new ReadBarrier(manager, this::barrier);
      early = new EarlyCalls(manager, () -> self.equals(group.leader()));
      peerAuthorization = group.authorizePeersWith(manager);

      manager.store().onLeadership(new LeadershipChanges());

      manager.store().onCommit(this::committed);
      work =
          resources.own(
              new BlockingWork(settings.time(), "swarm-" + name + "-authority", manager.loop()));
      joins =
          new JoinService(
              manager,
              new SwarmAuthority(
                  () -> manager.store().view().cluster().authority(),
                  settings.externalAuthority(),
                  work,
                  settings.time()),
              group::invitation);
      networkState = new NetworkStatePublisher(manager.loop(), this::view);
      sessions =
          new SessionCalls(
              manager, networkState, self, group.groupId(), incarnation, this::sendInitialState);
      autolock =
          new AutolockReconciler(
              manager, key -> work.call(() -> group.lock(key)), group::barrier, this::renewDataKey);
      Loop checks = resources.own(group.loops().newLoop("swarm-" + name + "-health"));
      health.start(checks);
      progress = new ProgressWatch(this, node, checks);
      positions = new PositionCheck(this, name, client, checks);
      comparison =
          resources.own(
              new StateComparison(
                  name,
                  manager.store(),
                  manager.loop(),
                  work,
                  peer -> peer.id().equals(self),
                  peer -> digestOf(peer, client)));
    } catch (Throwable failed) {
      Closeables.undoAfter(failed, resources::close);
      throw failed;
    }
  }

  private static CompletionStage<StateDigest> digestOf(Node peer, ManagerClient client) {
    HostPort address = HostPort.parse(Objects.requireNonNull(peer.manager()).address());
    return client.call(
        peer.id(),
        address,
        NodeProtocol.DIGEST,
        new NodeProtocol.DigestRequest(),
        StateComparison.TIMEOUT);
  }

  private ManagerNetwork newNetwork(@Nullable HostDataPlane dataPlane) {
    String name = settings.hostname();
    NodeNetwork ofRuntime = settings.runtime().network();
    if (ofRuntime == null) {
      return new LeaderNetwork(
          name,
          settings.time(),
          settings.publishOnLocalhost(),
          dataPlane == null ? Neighbours.NONE : dataPlane.neighbours(),
          dataPlane == null ? () -> null : dataPlane::plane);
    }
    Loop loop = resources.own(settings.time().newLoop("swarm-" + name + "-withdrawals"));
    NodeNetworks planes = new NodeNetworks(loop, this::view, ManagerNetwork.PROPAGATION_DELAY);
    planes.add(name, ofRuntime);
    return planes.survey();
  }

  /**
   * Starts the gRPC server for other nodes. Until {@link #open} is called, callers are told to
   * retry later.
   */
  void listen(
      GrpcEventLoops loops,
      ManagerClient client,
      KnownManagers known,
      @Nullable MeetService members) {
    PeerSearch peers =
        new PeerSearch(
            client, known, group, rivals, this::ownAddresses, this::isLeaderless, this::view);
    AdmissionChain chain =
        resources.own(
            new AdmissionChain(MemberNode.engineOptions(settings, audit), network, manager.loop()));
    NodeServer server =
        resources.own(
            NodeServer.start(
                settings.listen().resolve(),
                NodeTls.server(own),
                loops,
                new AuthInterceptor(own, settings.time(), new Standing()),
                new ManagerRpcService(
                    manager,
                    group,
                    peers,
                    early,
                    assembly,
                    chain,
                    joins,
                    sessions,
                    names,
                    () -> audit.part(settings.hostname()),
                    comparison,
                    this::learnPeer,
                    this::leader),
                members));
    resources.own((AutoCloseable) sessions::closeAll);
    address = Advertised.address(settings, server.port());
    peers.start(manager.loop(), work);
  }

  /** Changes the advertised host of this manager, and keeps its ports. */
  void moveTo(String host) {
    address = new HostPort(host, address.port());
    group.moveTo(host);
  }

  /**
   * Returns whether this manager's replica of the state contains the manager's current addresses.
   */
  boolean isRecorded() {
    Node node = view().node(self);
    Node.ManagerStatus status = node == null ? null : node.manager();
    return status != null
        && ownAddresses().equals(new ManageRequest(status.address(), status.raft()));
  }

  /** Replays the log and starts following it. Call this method after {@link #listen}. */
  void open() {
    manager.open();
    comparison.start();
    positions.start();
    manager.loop().execute(this::learnPeers);
  }

  /**
   * Returns the address at which other nodes reach this manager. The address is valid after {@link
   * #listen}.
   */
  public HostPort address() {
    return address;
  }

  /**
   * Returns this manager's node API address and Raft address. The addresses are valid after {@link
   * #listen}.
   */
  public ManageRequest ownAddresses() {
    return new ManageRequest(address.toString(), group.address().toString());
  }

  /**
   * Returns whether this manager currently knows of a Raft leader. If it does, the leader can reach
   * this manager.
   */
  boolean hasKnownLeader() {
    return group.leader() != null;
  }

  /**
   * Returns whether an up-to-date read would have to wait for other managers, because no leader is
   * known or this manager's store has failed.
   */
  public boolean isLeaderless() {
    // Ignores Raft's answer if it names this manager, because a leader that is stepping down
    // briefly still reports itself as the leader.
    NodeId named = group.leader();
    boolean led = manager.isLeading() || (named != null && !named.equals(self));
    return manager.store().failure().isPresent() || (!led && !isOnlyManager());
  }

  ManagerHealth health() {
    return health;
  }

  ProgressWatch progress() {
    return progress;
  }

  /** Returns the Raft address of the last leader to which this manager could not connect. */
  String unreachableLeader() {
    return health.unreachableLeader();
  }

  Eligibility eligibility() {
    return new Eligibility(settings.placement().filters());
  }

  /** Returns the nodes that were managers when the state was last scanned. */
  List<Node> managerNodes() {
    return managerNodes;
  }

  /** Returns a message for each manager at whose address this manager has found another node. */
  public List<String> misplacedPeers() {
    return group.misplacedPeers(view());
  }

  /** Returns whether this manager is the only member of the Raft group. */
  boolean isOnlyManager() {
    return group.isOnlyMember();
  }

  /**
   * Returns a stage that completes when this manager becomes the leader for the first time, or
   * fails if its log fails before that.
   */
  public CompletionStage<@Nullable Void> leads() {
    return leads;
  }

  public Manager manager() {
    return manager;
  }

  public ManagerGroup group() {
    return group;
  }

  public StateComparison comparison() {
    return comparison;
  }

  /**
   * Returns the doctor's findings about the log positions of managers, and about foreign workers.
   */
  CompletionStage<List<Diagnosis>> diagnoseGroup() {
    View view = view();
    Diagnosis workers =
        new Diagnosis(
            settings.hostname(),
            view.revision(),
            view.revision(),
            rivals.workersOfOthers(view),
            "");
    return positions.diagnose().thenApply(states -> List.of(states, workers));
  }

  public RivalGroups rivals() {
    return rivals;
  }

  ManagerAssembly assembly() {
    return assembly;
  }

  /** Returns the service that admits new nodes while this manager is the leader. */
  public JoinService joins() {
    return joins;
  }

  public NodeId id() {
    return self;
  }

  public ManagerNetwork network() {
    return network;
  }

  /** Returns the resolver that answers the name lookups of tasks from this manager's replica. */
  NameResolver names() {
    return names;
  }

  /**
   * Returns this manager's replica of the state. The replica stays readable after the log has
   * failed.
   */
  public View view() {
    return manager.store().view();
  }

  /**
   * Returns the reason why scheduled jobs are not being started, if this manager is the leader and
   * the managers' clocks disagree.
   */
  public Optional<String> clockTrouble() {
    return assembly.clockTrouble();
  }

  /**
   * Creates the backend through which the {@code Swarm} API accesses this manager. Call this method
   * once, after {@link #listen}.
   */
  ManagerBackend backend(
      Runtime runtime, ManagerClient client, BooleanSupplier connected, PeerCheck peers) {
    // Registers the read barrier last, so that it is closed first. The reads that are pending in
    // the barrier wait for the manager's loop.
    resources.own(reads);
    return new ManagerBackend(
        this,
        runtime,
        assembly.forwardOver(
            new GrpcLeaderLink(calls), this::caughtUp, settings.time().newChance()),
        new LeaderStreams(client, this::leader),
        new AuditCalls(client, self, () -> audit.part(settings.hostname())),
        connected,
        peers,
        settings.time(),
        new Waiting(settings.time()));
  }

  /**
   * Returns a stage that completes once this manager's replica has every change that was confirmed
   * before the call.
   */
  public CompletionStage<Void> caughtUp() {
    if (group.health().progress().isBehind()) {
      return CompletableFuture.failedFuture(
          new UnavailableException(
              "this manager answers no reads, because its state lacks confirmed writes; use another manager, and see docs/recovery.md#the-states-of-managers-differ"));
    }
    return manager.isLeading() && isOnlyManager()
        ? CompletableFuture.completedFuture(null)
        : reads.caughtUp();
  }

  /**
   * Returns the current status of a manager, as seen by this leader. A follower is reachable if its
   * agent has a session and its Raft member responds.
   */
  private Node.ManagerStatus observe(Node node) {
    if (node.id().equals(self)) {
      return new Node.ManagerStatus(true, true, address.toString(), group.address().toString());
    }
    Node.ManagerStatus known = Objects.requireNonNull(node.manager());
    boolean reachable =
        node.status().state() == Node.NodeState.READY
            && group.reachableManagers().contains(node.id());
    return new Node.ManagerStatus(false, reachable, known.address(), known.raft());
  }

  /**
   * Returns a stage that completes once this manager has applied all committed entries.
   *
   * <p>The method waits for the log's read barrier, and then fails the stage if no manager is the
   * leader. The barrier alone is not enough. In a swarm with a single manager, it completes even
   * while that manager is still replaying its log.
   */
  private CompletionStage<Void> barrier() {
    return health
        .track(group.barrier())
        .thenCompose(_ -> {
          NodeId leading = group.leader();
          boolean other = leading != null && !leading.equals(self);
          return other || manager.isLeading()
              ? CompletableFuture.completedFuture(null)
              : CompletableFuture.failedFuture(
                  new UnavailableException("this manager is still replaying its log; try again"));
        });
  }

  /** Returns the node API address of the leader, or null if it is unknown. */
  @Nullable String leader() {
    if (manager.isLeading()) {
      return address.toString();
    }
    NodeId leading = group.leader();
    Node node = leading == null || leading.equals(self) ? null : view().node(leading);
    Node.ManagerStatus status = node == null ? null : node.manager();
    return status == null || status.address().isEmpty() ? null : status.address();
  }

  /**
   * Sends the current manager addresses and trusted roots to a node that has opened a session,
   * because the node may have missed changes. A node whose role has changed is also asked to renew
   * its certificate.
   */
  private void sendInitialState(SessionCalls.Call call) {
    View view = view();
    call.send(managers);
    Node node = view.node(call.node().node());
    boolean changedRole = node != null && node.role() != call.node().role();
    Authority authority = view.cluster().authority();
    if (authority != null) {
      call.send(new FromManager.Trusts(roots(authority), changedRole));
    }
  }

  private static String roots(Authority authority) {
    Authority.Rotation rotation = authority.rotation();
    return rotation == null ? authority.root() : authority.root() + rotation.root();
  }

  private static boolean concernsManagers(Change change) {
    return (change.before() instanceof Node before && before.manager() != null)
        || (change.after() instanceof Node after && after.manager() != null);
  }

  private void askToRenew(NodeId node) {
    Authority authority = view().cluster().authority();
    if (authority != null) {
      FromManager.Trusts news = new FromManager.Trusts(roots(authority), true);
      sessions.sendTo(node, news);
      if (node.equals(self)) {
        toSelf.accept(news);
      }
    }
  }

  /**
   * Updates the known addresses of the other managers by scanning all nodes in the state, and
   * schedules the next scan. Between scans, {@link #committed} handles the changes of individual
   * commits.
   */
  private void learnPeers() {
    View view = view();
    if (view.revision() != learned) {
      learned = view.revision();
      learnManagers(view);
      warnOfSettings();
    }
    // Passes the managers' stored addresses to the Raft group even if the state is unchanged. A
    // manager can temporarily override its stored address by reporting another one. The stored
    // address must take effect again when that override expires.
    managerNodes.forEach(this::learnPeer);
    autolock.poll();
    manager.store().failure().ifPresent(leads::completeExceptionally);
    manager.loop().schedule(LEARN_PERIOD, this::learnPeers);
  }

  private void learnManagers(View view) {
    managerNodes = view.nodes().stream().filter(node -> node.manager() != null).toList();
    managerNodes.forEach(this::learnPeer);
    FromManager news = new FromManager.ManagersAre(JoinService.managers(view));
    toSelf.accept(news);
    if (!news.equals(managers)) {
      managers = news;
      sessions.sendToAll(news);
    }
  }

  private void warnOfSettings() {
    String warning = FailoverSettings.warning(view());
    if (!warning.isEmpty() && !warning.equals(warned)) {
      LOG.warn("{}", warning);
    }
    warned = warning;
  }

  /**
   * Transfers leadership to another manager, if this manager is the leader and the swarm has a
   * failover time configured. Blocks for at most one second.
   */
  void handOver() {
    if (manager.isLeading()
        && view().revision() > 0
        && view().cluster().spec().failover() != null) {
      giveUpLeadership();
    }
  }

  /** Makes one attempt to transfer leadership to another manager. Blocks for at most one second. */
  public void giveUpLeadership() {
    group.handOver(view());
  }

  private void learnPeer(Node node) {
    Node.ManagerStatus status = node.manager();
    if (status != null) {
      learnPeer(node.id(), status.raft());
    }
  }

  private void learnPeer(NodeId id, String raft) {
    if (group.learn(id, raft)) {
      try {
        work.execute(group::saveAddresses);
      } catch (RejectedExecutionException closing) {
        LOG.debug(
            "the address of manager {} was not saved, because this manager is shutting down", id);
      }
    }
  }

  /**
   * Replaces the key that encrypts the Raft log, if this manager is the leader. Called after the
   * swarm's autolock key has changed. Until that change, the log's key could be read from the disk,
   * so it may have been exposed.
   */
  private CompletionStage<?> renewDataKey() {
    return manager.isLeading() ? rotateKeys() : CompletableFuture.completedFuture(null);
  }

  /** Blocks until an unlock key opens this manager's files, but for five seconds at most. */
  public void awaitUnlockKey(Payload key) {
    autolock.awaitKey(key);
  }

  /** Replaces the data key that encrypts new log entries. Only the leader can do this. */
  public CompletionStage<Void> rotateKeys() {
    return group
        .rotateKeys()
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.warn("the data key was not rotated: {}", failure.getMessage());
          }
        });
  }

  private void committed(Commit commit) {
    autolock.follow();
    if (commit.changes().stream().anyMatch(ManagerPart::concernsManagers)) {
      learnManagers(commit.after());
    }
    networkState.follow(commit);
    if (!manager.isLeading()) {
      return;
    }
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Node node) {
        Node before = (Node) change.before();
        Node after = (Node) change.after();
        if (before != null && after != null && before.role() != after.role()) {
          askToRenew(node.id());
        }
      } else if (change.after() instanceof Cluster after
          && after.authority() != null
          && change.before() instanceof Cluster before
          && !rootsEqual(before.authority(), after.authority())) {
        FromManager.Trusts news = new FromManager.Trusts(roots(after.authority()), false);
        sessions.sendToAll(news);
        toSelf.accept(news);
      }
    }
  }

  private static boolean rootsEqual(@Nullable Authority one, Authority other) {
    return one != null && roots(one).equals(roots(other));
  }

  /** Fails all waiting and later reads with the given message, before this manager is closed. */
  void rejectReads(String reason) {
    reads.close(reason);
  }

  @Override
  public void close() {
    Closeables.runAll(
        autolock::finish, resources::close, () -> Closeables.quietly(peerAuthorization));
  }

  private final class LeadershipChanges implements Store.Leadership {
    @Override
    public void gained() {
      learnManagers(view());
      leads.complete(null);
      early.poll();
      autolock.caughtUp();
    }

    @Override
    public void lost() {
      networkState.reset();
    }

    @Override
    public void termBegan() {
      String address = leader();
      reads.retry();
      if (address != null) {
        calls.ledBy(address);
        progress.hurry();
      }
      // Applies the current autolock setting, which a Raft snapshot may have changed. Installing a
      // snapshot produces no commit notification, but it always triggers this callback.
      autolock.follow();
      early.poll();
    }
  }

  /**
   * Decides whether the node that makes an incoming call is authorized, by looking the node up in
   * this manager's copy of the state. Also reports whether this manager can serve calls.
   */
  private final class Standing implements AuthInterceptor.Membership {

    /**
     * Returns the swarm's feature level, which is the version of its stored data and protocol.
     * Until the state has been loaded, this method returns the lowest level that this version
     * supports.
     */
    @Override
    public int featureLevel() {
      View view = view();
      return view.revision() == 0 ? FeatureLevel.OLDEST : view.cluster().featureLevel();
    }

    @Override
    public @Nullable Status judge(NodeIdentity caller, boolean asManager) {
      Node node = view().node(caller.node());
      if (node == null) {
        return manager.isLeading()
            ? Denial.REMOVED.status("Permission denied: node " + caller.node())
            : Status.UNAVAILABLE.withDescription(
                "this manager does not know the calling node yet; try again");
      }
      boolean manages = caller.role() == NodeRole.MANAGER && node.role() == NodeRole.MANAGER;
      return asManager && !manages
          ? Status.PERMISSION_DENIED.withDescription(
              "node " + caller.node() + " is a worker; only managers may do this")
          : null;
    }

    @Override
    public @Nullable Status judgeGroup(NodeIdentity caller, String groupOfCaller) {
      health.calledBy(caller.node());
      return rivals.rejection(caller.node(), groupOfCaller);
    }

    @Override
    public String group() {
      return group.groupId();
    }

    @Override
    public void calledFromOtherGroup(NodeIdentity worker) {
      rivals.calledByWorker(worker.node());
      manager.dispatcher().calledFromOtherGroup(worker.node());
    }

    @Override
    public @Nullable Metadata redirect() {
      return manager.isLeading() ? null : GrpcErrors.redirectTo(leader());
    }

    @Override
    public @Nullable Status broken() {
      if (Rehearsal.isOf(settings)) {
        return Status.RESOURCE_EXHAUSTED.withDescription(Rehearsal.NOTICE);
      }
      return manager
          .store()
          .failure()
          .map(why -> Status.RESOURCE_EXHAUSTED.withDescription(why.getMessage()))
          .orElse(null);
    }
  }

  /** Returns a warning for each copy of a node that keeps trying to connect to this manager. */
  List<String> nodeCopies() {
    return sessions.copies();
  }
}

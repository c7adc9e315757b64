package io.swarm4j.node.internal;

import io.swarm4j.NodeNetwork;
import io.swarm4j.agent.BlockingWork;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.Runtime;
import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.assembly.internal.ManagerRoster;
import io.swarm4j.assembly.internal.ReadBarrier;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.Waiting;
import io.swarm4j.internal.admission.AdmissionChain;
import io.swarm4j.internal.assembly.Components;
import io.swarm4j.internal.network.LeaderNetwork;
import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.internal.network.NodeNetworks;
import io.swarm4j.model.Authority;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.network.dataplane.Neighbours;
import io.swarm4j.network.dns.Discovery;
import io.swarm4j.node.internal.forwarding.GrpcLeaderLink;
import io.swarm4j.node.internal.forwarding.LeaderStreams;
import io.swarm4j.node.internal.membership.FailoverSettings;
import io.swarm4j.node.internal.membership.JoinService;
import io.swarm4j.node.internal.membership.ManagerGroup;
import io.swarm4j.node.internal.membership.PeerSearch;
import io.swarm4j.node.internal.networkstate.NetworkStatePublisher;
import io.swarm4j.node.internal.pki.AutolockReconciler;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.pki.RootChange;
import io.swarm4j.node.internal.pki.SwarmAuthority;
import io.swarm4j.node.internal.relay.HostDataPlane;
import io.swarm4j.node.internal.rpc.AuditCalls;
import io.swarm4j.node.internal.rpc.AuthInterceptor;
import io.swarm4j.node.internal.rpc.EarlyCalls;
import io.swarm4j.node.internal.rpc.GrpcErrors;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.HostPort;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.ManagerRpcService;
import io.swarm4j.node.internal.rpc.MeetService;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.ManageRequest;
import io.swarm4j.node.internal.rpc.NodeServer;
import io.swarm4j.node.internal.rpc.SessionCalls;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.orchestrator.RoleChanges;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.Store;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.SwarmClock;
import java.time.Duration;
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
 * The manager role of a node process: its replica of the state, and the server of the node
 * protocol.
 */
public final class ManagerPart implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerPart.class);

  /** How often to look for managers in a state that came as a whole. */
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
  private final LeaderCalls calls;
  private final EarlyCalls early;
  private final JoinService joins;
  private final SessionCalls sessions;
  private final NetworkStatePublisher networkState;
  private final AutolockReconciler autolock;
  private final Consumer<FromManager> toSelf;
  private final CompletableFuture<@Nullable Void> leads = new CompletableFuture<>();
  private final Discovery names = new Discovery(this::view, AddressPlan::isLoopback);

  private volatile HostPort address;
  private volatile FromManager managers = new FromManager.ManagersAre(List.of());
  private List<Node> managerNodes = List.of(); // of the manager's loop
  private long learned = -1; // of the manager's loop
  private String warned = ""; // of the manager's loop

  /**
   * Puts the parts together; {@link #open} lets them begin.
   *
   * @param group its share in the managers' log
   * @param incarnation tells this process from others with the same identity
   * @param audit what is done through this manager
   * @param dataPlane that of its machine, if the swarm has several; else null
   * @param toSelf gets what other nodes would be told
   */
  ManagerPart(
      NodeSettings settings,
      OwnCredentials own,
      ManagerGroup group,
      String incarnation,
      AuditTrail audit,
      LeaderCalls calls,
      @Nullable HostDataPlane dataPlane,
      Consumer<FromManager> toSelf) {
    this.settings = settings;
    this.audit = audit;
    this.calls = calls;
    this.own = own;
    this.group = group;
    this.toSelf = toSelf;
    this.address = settings.listen();
    this.self = own.credentials().identity().node();
    String name = settings.hostname();
    String thread = "swarm-" + name + "-manager";
    network = resources.own(newNetwork(dataPlane));
    List<Reconciler> first =
        List.of(
            new ManagerRoster(this::observe),
            new RoleChanges(group::remove),
            new FailoverSettings(),
            new RootChange(this::askToRenew));
    assembly =
        resources.own(
            Components.manager(
                thread,
                settings.time(),
                new SwarmClock(settings.time().newLoop(thread)),
                group.log(),
                network,
                settings.placement(),
                first));
    manager = assembly.manager();
    reads = new ReadBarrier(manager, this::barrier);
    early = new EarlyCalls(manager, () -> self.equals(group.leader()));
    group.admitBy(manager);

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
    sessions = new SessionCalls(manager, networkState, self, incarnation, this::welcome);
    autolock =
        new AutolockReconciler(
            manager, key -> work.call(() -> group.lock(key)), group::barrier, this::renewDataKey);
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
    NodeNetworks planes = new NodeNetworks(loop, this::view, ManagerNetwork.FOLLOWED_AFTER);
    planes.add(name, ofRuntime);
    return planes.survey();
  }

  /** Listens for other nodes; they are told to wait until {@link #open}. */
  void listen(
      GrpcEventLoops loops,
      ManagerClient client,
      KnownManagers known,
      @Nullable MeetService members) {
    PeerSearch peers = new PeerSearch(client, known, group, this::whereabouts, this::isLeaderless);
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
                    this::learnPeer,
                    this::leader),
                members));
    resources.own((AutoCloseable) sessions::closeAll);
    address = Advertised.address(settings, server.port());
    peers.start(manager.loop(), work);
  }

  /** Its host has another address; the ports stay. */
  void moveTo(String host) {
    address = new HostPort(host, address.port());
    group.moveTo(host);
  }

  /** Whether its copy of the state says where it is now. */
  boolean isRecorded() {
    Node node = view().node(self);
    Node.ManagerStatus status = node == null ? null : node.manager();
    return status != null
        && whereabouts().equals(new ManageRequest(status.address(), status.raft()));
  }

  /** Reads the log and follows it; after {@link #listen}. */
  void open() {
    manager.open();
    manager.loop().execute(this::learnPeers);
  }

  /** Where other nodes call; after {@link #listen}. */
  public HostPort address() {
    return address;
  }

  /** Where this manager is found; after {@link #listen}. */
  public ManageRequest whereabouts() {
    return new ManageRequest(address.toString(), group.address().toString());
  }

  /** Whether any leader has sent this manager something for its log. */
  boolean isSpokenTo() {
    return group.leader() != null;
  }

  /** Whether a reader of the current state would have to wait for other managers. */
  public boolean isLeaderless() {
    NodeId named = group.leader(); // a leader that steps down still names itself for a moment
    boolean led = manager.isLeading() || (named != null && !named.equals(self));
    return manager.store().failure().isPresent() || (!led && !isOnlyManager());
  }

  /** Why this manager cannot write its log, for good or for the time being. */
  Optional<String> logTrouble() {
    return manager.store().failure().map(Throwable::getMessage).or(group::trouble);
  }

  /** Whether no other manager could lead. */
  boolean isOnlyManager() {
    return group.isOnlyMember();
  }

  /** Completes when this manager leads for the first time. */
  public CompletionStage<@Nullable Void> leads() {
    return leads;
  }

  public Manager manager() {
    return manager;
  }

  ManagerAssembly assembly() {
    return assembly;
  }

  /** Admits nodes while this manager leads. */
  public JoinService joins() {
    return joins;
  }

  public NodeId id() {
    return self;
  }

  public ManagerNetwork network() {
    return network;
  }

  /** What tasks find by name. */
  NameResolver names() {
    return names;
  }

  /** This manager's copy of the state, also when it can write no more. */
  public View view() {
    return manager.store().view();
  }

  /** The facade's access to this manager; once, after {@link #listen}. */
  ManagerBackend backend(
      Runtime runtime, ManagerClient client, BooleanSupplier connected, PeerCheck peers) {
    resources.own(reads); // closed first: its readers wait for the manager's loop
    return new ManagerBackend(
        this,
        runtime,
        assembly.forwardOver(
            new GrpcLeaderLink(calls), this::caughtUp, settings.time().newChance()),
        new LeaderStreams(client, this::leader),
        new AuditCalls(client, self, () -> audit.part(settings.hostname())),
        connected,
        peers,
        new Waiting(settings.time()));
  }

  /** Completes once this manager has every change that was confirmed before the call. */
  public CompletionStage<Void> caughtUp() {
    return manager.isLeading() && isOnlyManager()
        ? CompletableFuture.completedFuture(null)
        : reads.caughtUp();
  }

  /** A follower is reachable if it has a session and its copy of the log answers. */
  private Node.ManagerStatus observe(Node node) {
    if (node.id().equals(self)) {
      return new Node.ManagerStatus(true, true, address.toString(), group.address().toString());
    }
    Node.ManagerStatus known = Objects.requireNonNull(node.manager());
    boolean reachable =
        node.status().state() == Node.NodeState.READY && group.answering().contains(node.id());
    return new Node.ManagerStatus(false, reachable, known.address(), known.raft());
  }

  /** The only manager is answered by itself, even while it still reads its own log. */
  private CompletionStage<Void> barrier() {
    return group
        .barrier()
        .thenCompose(
            read -> {
              NodeId leading = group.leader();
              boolean other = leading != null && !leading.equals(self);
              return other || manager.isLeading()
                  ? CompletableFuture.completedFuture(null)
                  : CompletableFuture.failedFuture(
                      new UnavailableException("this manager still reads its log"));
            });
  }

  /** Where the leader is found; null if unknown. */
  @Nullable String leader() {
    if (manager.isLeading()) {
      return address.toString();
    }
    NodeId leading = group.leader();
    Node node = leading == null || leading.equals(self) ? null : view().node(leading);
    Node.ManagerStatus status = node == null ? null : node.manager();
    return status == null || status.address().isEmpty() ? null : status.address();
  }

  /** Tells a node what it may have missed. */
  private void welcome(SessionCalls.Call call) {
    View view = view();
    call.say(managers);
    Node node = view.node(call.node().node());
    boolean changedRole = node != null && node.role() != call.node().role();
    Authority authority = view.cluster().authority();
    if (authority != null) {
      call.say(new FromManager.Trusts(roots(authority), changedRole));
    }
  }

  private static String roots(Authority authority) {
    Authority.Rotation rotation = authority.rotation();
    return rotation == null ? authority.root() : authority.root() + rotation.root();
  }

  private static boolean concernsManagers(Change change) {
    return change.before() instanceof Node before && before.manager() != null
        || change.after() instanceof Node after && after.manager() != null;
  }

  private void askToRenew(NodeId node) {
    Authority authority = view().cluster().authority();
    if (authority != null) {
      FromManager.Trusts news = new FromManager.Trusts(roots(authority), true);
      sessions.tell(node, news);
      if (node.equals(self)) {
        toSelf.accept(news);
      }
    }
  }

  /** Learns where the other managers are from the whole state; what commits change comes after. */
  private void learnPeers() {
    View view = view();
    if (view.revision() != learned) {
      learned = view.revision();
      learnManagers(view);
      warnOfSettings();
    }
    managerNodes.forEach(this::learnPeer); // what they have said themselves expires
    autolock.poll();
    manager.loop().schedule(LEARN_PERIOD, this::learnPeers);
  }

  private void learnManagers(View view) {
    managerNodes = view.nodes().stream().filter(node -> node.manager() != null).toList();
    managerNodes.forEach(this::learnPeer);
    FromManager news = new FromManager.ManagersAre(JoinService.managers(view));
    toSelf.accept(news);
    if (!news.equals(managers)) {
      managers = news;
      sessions.tellAll(news);
    }
  }

  private void warnOfSettings() {
    String warning = FailoverSettings.warning(view());
    if (!warning.isEmpty() && !warning.equals(warned)) {
      LOG.warn("{}", warning);
    }
    warned = warning;
  }

  /** Has another manager lead, in a swarm with a failover time. Blocks, within bounds. */
  void handOver() {
    if (manager.isLeading()
        && view().revision() > 0
        && view().cluster().spec().failover() != null) {
      giveUpLeadership();
    }
  }

  /** Tries once to have another manager lead. Blocks for a second at most. */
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
        work.execute(group::remember);
      } catch (RejectedExecutionException closing) {
        LOG.debug("not remembered, for this manager ends: {}", id);
      }
    }
  }

  /** The data key was readable on the disk until now. */
  private void renewDataKey() {
    if (manager.isLeading()) {
      var unused = rotateKeys();
    }
  }

  /** Encrypts with a new data key from now on. On the leader. */
  public CompletionStage<Void> rotateKeys() {
    return group
        .rotateKeys()
        .whenComplete(
            (done, failure) -> {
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
        sessions.tellAll(news);
        toSelf.accept(news);
      }
    }
  }

  private static boolean rootsEqual(@Nullable Authority one, Authority other) {
    return one != null && roots(one).equals(roots(other));
  }

  @Override
  public void close() {
    autolock.finish();
    resources.close();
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
      }
      autolock.follow(); // a snapshot changes the state without a commit, and is followed by this
      early.poll();
    }
  }

  /** What the state says of callers, and this manager of itself. */
  private final class Standing implements AuthInterceptor.Membership {

    /** Until the state was read, every level is accepted. */
    @Override
    public int featureLevel() {
      View view = view();
      return view.revision() == 0 ? FeatureLevel.FIRST : view.cluster().featureLevel();
    }

    @Override
    public @Nullable Status judge(NodeIdentity caller, boolean asManager) {
      Node node = view().node(caller.node());
      if (node == null) {
        return manager.isLeading()
            ? Status.PERMISSION_DENIED.withDescription(
                "Permission denied: node " + caller.node() + NodeProtocol.REMOVED)
            : Status.UNAVAILABLE.withDescription("this manager does not know the caller yet");
      }
      boolean manages = caller.role() == NodeRole.MANAGER && node.role() == NodeRole.MANAGER;
      return asManager && !manages
          ? Status.PERMISSION_DENIED.withDescription(
              "node " + caller.node() + " is a worker; only managers may do this")
          : null;
    }

    @Override
    public @Nullable Metadata redirect() {
      return manager.isLeading() ? null : GrpcErrors.leadTo(leader());
    }

    @Override
    public @Nullable Status broken() {
      return manager
          .store()
          .failure()
          .map(why -> Status.RESOURCE_EXHAUSTED.withDescription(why.getMessage()))
          .orElse(null);
    }
  }
}

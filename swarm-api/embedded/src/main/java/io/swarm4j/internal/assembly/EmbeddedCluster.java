package io.swarm4j.internal.assembly;

import io.swarm4j.Diagnosis;
import io.swarm4j.Faults;
import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.Workers;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.Agent;
import io.swarm4j.agent.internal.NodeFiles;
import io.swarm4j.agent.internal.RecordedVolumes;
import io.swarm4j.agent.internal.RuntimeWithRecords;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.assembly.internal.ManagerRoster;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.internal.calls.Uninterruptibly;
import io.swarm4j.internal.faults.FaultInjection;
import io.swarm4j.internal.faults.NodePower;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.leader.Components;
import io.swarm4j.internal.network.EmbeddedNetwork;
import io.swarm4j.internal.network.PortCheck;
import io.swarm4j.internal.nodes.ClusterApi;
import io.swarm4j.internal.nodes.UsageApi;
import io.swarm4j.internal.runtime.ContainerRuntimes;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.ProgramImages;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.network.internal.dataplane.LoopbackHome;
import io.swarm4j.network.internal.dataplane.LoopbackLease;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.os.internal.ArtifactVersions;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreCounts;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.ReplicatedLog;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.write.internal.RequestContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a whole swarm in one JVM. It starts the managers, the data plane and the nodes in that
 * order, and stops them when the swarm is closed.
 *
 * <p>The cluster owns the managers, the agent and runtime of each node, and two event loops, one
 * shared by all agents and one for watchers. Because everything is in one process, requests go
 * directly to the current leader and agents connect without a network. The nodes are therefore
 * cheap, but they do not survive a crash of the JVM.
 *
 * <p>This class is thread-safe. Starting and closing block the calling thread.
 */
public final class EmbeddedCluster implements StateAccess, NodeAccess {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCluster.class);

  /**
   * The additional time that closing waits for tasks to exit after their grace period has expired
   * and they are killed.
   */
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

  /** The maximum time that closing waits for the final resource usage of tasks to be stored. */
  private static final Duration USAGE_CHECKPOINT_TIMEOUT = Duration.ofSeconds(3);

  /** The maximum time that a request waits for a leader to be elected. */
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);

  /** The maximum time for which the sockets of a halted node stay open without responding. */
  private static final Duration MAX_SILENCE = Duration.ofHours(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final SwarmOptions options;
  private final Closeables resources = new Closeables();
  private final @Nullable FaultInjection faults;
  private final Members members;
  private final FinishedRuns finishedRuns;
  private final Map<NodeId, LocalNode> localNodes = new ConcurrentHashMap<>();
  private final Map<String, RecordedVolumes> volumeRecords = new ConcurrentHashMap<>();
  private final Map<NodeId, HaltedNode> haltedNodes = new ConcurrentHashMap<>();

  /** The nodes that are halted or whose agent was killed, keyed by host name. */
  private final Map<String, LocalNode> stopped = new ConcurrentHashMap<>();

  private final Loop agentLoop;
  private final Loop watchLoop;
  private final EmbeddedNetwork network;
  private final Host host;
  private final LocalComparisons comparisons;
  private volatile PreviousRun previousRun = new PreviousRun(null);
  private int lastAddress;
  private volatile boolean started;
  private volatile boolean closing;
  private volatile boolean closed;

  private EmbeddedCluster(SwarmOptions options) {
    this.options = options;
    try {
      options.containers().forEach(containers -> resources.own(containers).connect());
      this.faults =
          options.faults()
              ? resources.own(
                  new FaultInjection(
                      options.name(),
                      options.time(),
                      options.managers(),
                      this::view,
                      new Power(),
                      options.losses()))
              : null;
      this.members = new Members(options.managers(), faults);
      this.finishedRuns = new FinishedRuns(members);
      for (RuntimeFactory added : options.addedRuntimes()) {
        if (added instanceof ProgramImages.Runtimes programs) {
          resources.own(programs);
        }
      }
      this.agentLoop = resources.own(options.time().newLoop("swarm-" + options.name() + "-agents"));
      this.watchLoop = resources.own(options.time().newLoop("swarm-" + options.name() + "-watch"));
      this.comparisons = resources.own(new LocalComparisons(options, watchLoop));
      this.network = new EmbeddedNetwork(options, watchLoop, this::view);
      resources.own(network.lease());
      this.host = new Host(options, watchLoop, this, this, network);
      resources.own(host.taskAccess());
      if (faults != null) {
        host.taskAccess().routeConnectionsThrough(faults::relayed);
      }
    } catch (Throwable failed) {
      Closeables.undoAfter(failed, resources::close);
      throw failed;
    }
  }

  /**
   * Starts a swarm. If the start fails, all parts that were already started are closed, but the
   * containers of {@code docker()} stay for the next attempt.
   */
  public static EmbeddedCluster start(SwarmOptions options) {
    ArtifactVersions.check();
    EmbeddedCluster swarm = new EmbeddedCluster(options);
    return Closeables.startOrUndo(
        () -> {
          swarm.open();
          swarm.started = true;
          return swarm;
        },
        options.usesDocker() && options.dataDirectory() != null
            ? swarm.host::detach
            : swarm.host::close);
  }

  /** Returns the backend on which the public API of this swarm is built. */
  public Host host() {
    return host;
  }

  private void open() {
    List<? extends Log> logs = ManagerLogs.of(options, faults);
    boolean onLoopback =
        options.network()
            && options.block() == null
            && EmbeddedNetwork.ofFirstNodes(options).isEmpty();
    @Nullable LoopbackHome home =
        onLoopback && options.leasesAddresses()
            ? resources.own(new LoopbackHome(options.time()))
            : null;
    for (int i = 0; i < logs.size(); i++) {
      String thread = "swarm-" + options.name() + "-manager" + (i + 1);
      List<Reconciler> first = new ArrayList<>(Stream.ofNullable(home).toList());
      if (logs.get(i) instanceof ReplicatedLog log) {
        first.add(new ManagerRoster(node -> observe(log, node)));
      }
      members.add(
          Components.manager(
              thread,
              options.time(),
              options.time().newLoop(thread),
              logs.get(i),
              network,
              options.placement(),
              options.capacity(),
              first,
              () -> closing));
      if (logs.get(i) instanceof ReplicatedLog) {
        comparisons.add(options.managers().get(i), members.all().get(i).manager());
      }
    }
    CompletableFuture<@Nullable Void> led = new CompletableFuture<>();
    members.onElection(this::announceLeader);
    members.open(() -> led.complete(null));
    host.waiting().join(led, options.startTimeout());
    previousRun = new PreviousRun(options.dataDirectory());
    AddressPlan addresses;
    if (options.network() && options.block() != null) {
      addresses = AddressPlan.of(options.block());
    } else if (home != null) {
      // Waits for an arbitrary request to complete. LoopbackHome chooses the swarm's addresses on
      // the leader's loop, and is known to have done so only after a request has run there.
      host.join(submit(NetworkLookup::ingress));
      addresses = home.plan();
    } else if (onLoopback) {
      addresses = AddressPlan.sharingOne(host.join(submit(NetworkLookup::ingress)));
      if (!LoopbackLease.isSupported()) {
        LOG.info(
            "swarm={} 127.0.0.1 is the only loopback address here: all nodes and tasks share it",
            options.name());
      }
    } else {
      addresses = AddressPlan.none();
    }
    host.join(
        submit(tx -> {
          assignRoles(tx);
          Cluster fresh = new Cluster(ids().cluster(), Meta.NEW, options.cluster());
          return addresses.bootstrap(tx, ids(), ClusterApi.syncUnlockKey(fresh, false));
        }));
    BackendRelays relays =
        faults != null && addresses.isLeased() ? faults.relay(addresses.ports()) : null;
    resources.own(network).start(addresses, members::followedView, members.followedFeed(), relays);
    for (ContainerRuntimes containers : options.containers()) {
      resources
          .own(containers)
          .begin(this::known, addresses.ports(), faults == null ? null : faults.packets());
    }
    if (options.usesDocker()) {
      resources.own(host.firstFailures().followAll());
    }
    // If the application declares singletons, shards or jobs in code, start the agents only after
    // all nodes are registered. The leader then waits until every node has reported before it
    // places the declared tasks. Otherwise all of these tasks would run on the first node.
    boolean declares = options.addedRuntimes().stream().anyMatch(Workers.class::isInstance);
    List<Agent> held = new ArrayList<>();
    for (NodeOptions node : options.nodes()) {
      host.join(startNode(node, declares ? held::add : Agent::start));
    }
    held.forEach(Agent::start);
    awaitNodes();
    options.containers().forEach(ContainerRuntimes::prepareImages);
    if (options.usesDocker()) {
      host.join(
          network.inForce(known().revision())); // The ports of adopted containers are open now.
    }
  }

  /**
   * Notifies the agents that can reach a newly elected leader. This is needed under fault
   * injection, where a partitioned former leader cannot redirect its agents.
   */
  private void announceLeader(String leader, long term) {
    for (LocalNode node : localNodes.values()) {
      if (faults != null && faults.reaches(node.options.name(), leader)) {
        node.agent.leaderElected(term);
      }
    }
  }

  /**
   * Returns a manager's status according to the replicated log, or null if the node is not a member
   * of the log.
   */
  private static Node.@Nullable ManagerStatus observe(ReplicatedLog log, Node node) {
    return log.members().stream()
        .filter(member -> member.id().equals(node.hostname()))
        .map(member ->
            new Node.ManagerStatus(
                member.leader(),
                member.reachable(),
                Objects.requireNonNull(node.manager()).address()))
        .findFirst()
        .orElse(null);
  }

  /**
   * Updates the roles of the nodes stored by an earlier run of the swarm to match the current
   * options. A stored node that is no longer configured becomes a worker.
   */
  private void assignRoles(Transaction tx) {
    Map<String, NodeRole> roles = new TreeMap<>();
    options.nodes().forEach(node -> roles.put(node.name(), node.role()));
    for (Node node : List.copyOf(tx.nodes())) {
      NodeRole role = roles.getOrDefault(node.hostname(), NodeRole.WORKER);
      if (role != node.role()) {
        boolean manages = role == NodeRole.MANAGER;
        tx.put(
            node.withSpec(node.spec().withRole(role))
                .withRole(role)
                .withManager(
                    manages ? new Node.ManagerStatus(false, true, node.status().address()) : null));
      }
    }
  }

  @Override
  public CompletionStage<NodeId> startNode(NodeOptions node) {
    return startNode(node, Agent::start);
  }

  private CompletionStage<NodeId> startNode(NodeOptions node, Consumer<Agent> start) {
    NodeNetwork plane = network.add(node);
    String address = plane == null ? nodeAddress() : plane.address();
    return host.submit(tx -> identity(tx, node, address))
        .thenApply(id -> {
          start.accept(assemble(id, node, address, plane));
          return id;
        });
  }

  /** Creates the runtime and the agent of a node, and returns the agent without starting it. */
  private Agent assemble(NodeId id, NodeOptions node, String address, @Nullable NodeNetwork plane) {
    Runtime own = newRuntime(node);
    Optional.ofNullable(options.dataDirectory()).ifPresent(own::locate);
    Runtime runtime = faults == null ? own : faults.observe(node.name(), own);
    LocalNode local = withAgent(id, node, address, runtime);
    endSilence(id);
    if (plane != null) {
      plane.begin(id, this::view, members.followedFeed());
    }
    return local.agent;
  }

  private Runtime withRecords(NodeOptions node, Runtime runtime) {
    return new RuntimeWithRecords(
        runtime, volumeRecords.computeIfAbsent(node.name(), _ -> new RecordedVolumes()));
  }

  /** Creates and registers a new agent for a node, without starting the agent. */
  private LocalNode withAgent(NodeId id, NodeOptions node, String address, Runtime runtime) {
    NameResolver names = faults == null ? network.names() : faults.names(network.names());
    Agent agent =
        new AgentAssembly(
                id, address, withRecords(node, runtime), said -> said.withHostname(node.name()))
            .agent(
                agentLoop,
                watchLoop,
                options.time().newChance(),
                previousRun.forAgentOf(
                    node.name(), finishedRuns.filter(members.seenFrom(node.name()))),
                names);
    agent.tell(finishedRuns);
    agent.countConnectionsOf(all -> takeConnections(id, all));
    agent.checkPortsWith(new PortCheck(id, agentLoop, this::view, () -> network));
    LocalNode local = new LocalNode(id, node, address, runtime, agent);
    localNodes.put(id, local);
    stopped.remove(node.name());
    return local;
  }

  /**
   * Takes the connection counts from the load balancer, for a node to include in its usage report.
   * All nodes of an embedded swarm share one load balancer. The result has the newly accepted
   * connections of all tasks, but the open connections of only this node's tasks.
   */
  private List<Sample> takeConnections(NodeId node, boolean all) {
    List<Sample> taken = new ArrayList<>();
    for (Sample sample : network.takeConnections(all)) {
      Task task = members.known().task(sample.task());
      if (task != null && node.equals(task.nodeId())) {
        taken.add(sample);
      } else if (sample.newConnections() > 0) {
        taken.add(Sample.ofConnections(sample.task(), 0, sample.newConnections()));
      }
    }
    return taken;
  }

  private Runtime newRuntime(NodeOptions node) {
    RuntimeFactory factory = options.runtimeFor(node);
    if (factory == null) {
      factory = NodeRuntimes.inJvm(options.images(), "swarm-" + options.name() + "-");
    }
    RuntimeFactory all = NodeRuntimes.of(factory, options.addedRuntimes());
    Path data = options.dataDirectory();
    return NodeFiles.with(
        data == null ? null : data.resolve("pulled-images." + node.name() + ".json"),
        () -> options.builders().collect(() -> all.create(node, options.time(), agentLoop)));
  }

  private void endSilence(NodeId id) {
    HaltedNode halted = haltedNodes.remove(id);
    if (halted != null) {
      halted.close();
      network.setHalted(id, false);
    }
  }

  private NodeId identity(Transaction tx, NodeOptions node, String address) {
    for (Node known : tx.nodes()) {
      if (known.hostname().equals(node.name())) {
        if (localNodes.containsKey(known.id())) {
          throw new ConflictException(
              "a node named "
                  + node.name()
                  + " is already part of this swarm; choose another name");
        }
        return known.id();
      }
    }
    NodeSpec spec = NodeSpec.of(node.role()).withLabels(SpecValidator.nodeLabels(node.labels()));
    Node.ManagerStatus status = new Node.ManagerStatus(localNodes.isEmpty(), true, address);
    return tx.put(
            AgentAssembly.newNode(
                ids().node(), node.name(), spec, address, options.time().now(), status))
        .id();
  }

  private synchronized String nodeAddress() {
    return network.plan().nodeAddress(++lastAddress);
  }

  private void awaitNodes() {
    boolean ready =
        host.watches()
            .await(
                view ->
                    localNodes.keySet().stream()
                        .allMatch(id -> {
                          Node node = view.node(id);
                          return node != null && node.status().state() == NodeState.READY;
                        }),
                options.startTimeout());
    if (!ready) {
      throw new UnavailableException(
          "nodes did not become ready within "
              + Durations.rounded(options.startTimeout())
              + ": "
              + localNodes.keySet().stream()
                  .map(this::notReadyReason)
                  .filter(text -> !text.isEmpty())
                  .collect(Collectors.joining(", ")));
    }
  }

  /**
   * Returns the reason why a node is not ready, for an error message, or an empty string if the
   * node is ready.
   */
  private String notReadyReason(NodeId id) {
    Node node = view().node(id);
    if (node == null) {
      return "node " + id + " has not joined";
    }
    return node.status().state() == NodeState.READY
        ? ""
        : (node.hostname() + " " + node.trouble()).strip();
  }

  <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return submit(host.context(), request);
  }

  /**
   * Submits a request to the leader. During a leader election, the request waits a limited time for
   * the new leader.
   */
  @Override
  public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
    if (closed) {
      return CompletableFuture.failedFuture(new UnavailableException(StateAccess.CLOSED));
    }
    if (!members.isBetweenLeaders()) {
      return context.submitTo(manager().control(), request);
    }
    CompletableFuture<@Nullable Void> led = new CompletableFuture<>();
    host.watches().untilClosed(led);
    awaitLeader(led, MonotonicTime.now(options.time()).plus(LEADER_TIMEOUT));
    return led.thenCompose(_ -> context.submitTo(manager().control(), request));
  }

  private void awaitLeader(CompletableFuture<@Nullable Void> led, MonotonicTime deadline) {
    if (!members.isBetweenLeaders() || MonotonicTime.now(options.time()).isAfter(deadline)) {
      led.complete(null);
    } else {
      agentLoop.schedule(POLL_INTERVAL, () -> awaitLeader(led, deadline));
    }
  }

  @Override
  public CompletionStage<List<Diagnosis>> tryPeers() {
    return comparisons.compare();
  }

  @Override
  public StoreCounts counts() {
    StoreCounts own = manager().store().counts();
    return new StoreCounts(
        own.commits(),
        own.commitTime(),
        own.elections(),
        Map.of(),
        comparisons.differingManagers());
  }

  @Override
  public List<UnavailableException> logFailures() {
    return members.logFailures();
  }

  @Override
  public boolean isLed() {
    return manager().isEstablished();
  }

  @Override
  public Manager manager() {
    return members.leader();
  }

  /**
   * Checks whether any node can execute the container's health probes. If one can, returns an empty
   * list and leaves the choice of the node to the scheduler. Otherwise, returns the errors that the
   * first node in name order reports.
   */
  @Override
  public List<Fault> unanswerable(State state, ContainerSpec spec) {
    List<List<Fault>> byNode =
        localNodes.values().stream()
            .sorted(Comparator.comparing(node -> node.options.name()))
            .map(node -> node.runtime.unanswerable(spec))
            .toList();
    return byNode.stream().anyMatch(List::isEmpty)
        ? List.of()
        : byNode.stream().findFirst().orElse(List.of());
  }

  @Override
  public View known() {
    return members.known();
  }

  @Override
  public ChangeFeed feed() {
    return members.feed();
  }

  @Override
  public Optional<Faults> faults() {
    return Optional.ofNullable(faults).map(FaultInjection::api);
  }

  @Override
  public boolean areProcesses() {
    return false;
  }

  @Override
  public NodeStreams streams() {
    return manager().dispatcher().streams();
  }

  @Override
  public Map<NodeId, Runtime> runtimes() {
    return localNodes.entrySet().stream()
        .collect(
            Collectors.toMap(
                Map.Entry::getKey,
                node -> withRecords(node.getValue().options, node.getValue().runtime)));
  }

  @Override
  public boolean haltNode(NodeId id) {
    LocalNode node = localNodes.remove(id);
    if (node == null) {
      return false;
    }
    stopped.put(node.options.name(), node);
    HaltedNode halted = new HaltedNode(id, node.runtime.silence());
    haltedNodes.put(id, halted);
    CompletableFuture<Boolean> portsFree = network.setHalted(id, true).toCompletableFuture();
    node.agent.halt();
    if (portsFree.isDone() ? portsFree.join() : !closed && host.join(portsFree)) {
      halted.occupyPublishedPorts(known(), node.address);
    }
    host.watches().awaitAsync(halted::release, MAX_SILENCE).whenComplete((_, _) -> halted.close());
    network.forget(node.options);
    return true;
  }

  @Override
  public Map<String, String> nodeAddresses() {
    Map<String, String> byName = new TreeMap<>();
    View view = view();
    localNodes.forEach((id, node) -> {
      if (view.node(id) != null) {
        byName.put(node.options.name(), node.address);
      }
    });
    return new LinkedHashMap<>(byName);
  }

  @Override
  public void close(Facade facade, Duration limit) {
    Duration bounded = Host.boundedCloseLimit(limit);
    Uninterruptibly.run(options.time(), "swarm-" + options.name() + "-", () -> end(bounded, false));
  }

  @Override
  public void detach(Duration limit) {
    if (options.dataDirectory() == null) {
      throw new ConflictException(
          "swarm "
              + options.name()
              + " has no data directory, so no later swarm could adopt its containers; set one with"
              + " Swarm.Builder.dataDirectory, or call close");
    }
    Uninterruptibly.run(options.time(), "swarm-" + options.name() + "-", () -> end(limit, true));
  }

  /**
   * Shuts the swarm down. The reconcilers stop before the tasks do, so that they do not record the
   * tasks as stopped. At the next start, the stored state therefore still says that the tasks
   * should run. The stores stay open until the tasks have ended, for {@link FinishedRuns}.
   *
   * @param detaches whether the tasks that can outlast this process keep running
   */
  private synchronized void end(Duration limit, boolean detaches) {
    if (closed) {
      return;
    }
    Closeables.runAll(
        () -> closing = true,
        finishedRuns::withholdFailures,
        host::withdrawCalls,
        () -> closed = true,
        host.chain()::close,
        host.watches()::close,
        () -> Closeables.quietly(faults == null ? null : faults::prepareToClose),
        () -> options.containers().forEach(ContainerRuntimes::prepareToClose),
        this::storeUsage,
        // Deletes the marker file whose presence at the next start would indicate a crash. This
        // must happen while the managers still hold the lock on the data directory.
        () -> Closeables.quietly(previousRun),
        finishedRuns::begin,
        () -> retireAgents(limit, detaches),
        finishedRuns::flush,
        () -> Closeables.quietly(new MemberGroup(options, members.all())),
        () -> closeNodes(detaches),
        resources::close,
        host.ending()::signal);
  }

  private void storeUsage() {
    if (options.dataDirectory() != null && started) {
      Closeables.quietly(
          () -> host.waiting().join(new UsageApi(host).checkpoint(), USAGE_CHECKPOINT_TIMEOUT));
    }
  }

  private void retireAgents(Duration limit, boolean detaches) {
    CompletableFuture<?>[] ends =
        localNodes.values().stream()
            .map(node -> detaches ? node.agent.retireToDetach(limit) : node.agent.retire(limit))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new);
    Closeables.quietly(
        () -> host.waiting().join(CompletableFuture.allOf(ends), limit.plus(KILL_TIMEOUT)));
  }

  private void closeNodes(boolean detaches) {
    Stream<Runnable> agents =
        localNodes.values().stream()
            .map(node -> () -> Closeables.quietly(detaches ? node.agent::detach : node.agent));
    Stream<Runnable> halted = haltedNodes.values().stream().map(node -> node::close);
    Runnable[] steps = Stream.concat(agents, halted).toArray(Runnable[]::new);
    localNodes.clear();
    Closeables.runAll(steps);
  }

  private record LocalNode(
      NodeId id, NodeOptions options, String address, Runtime runtime, Agent agent) {}

  private final class Power implements NodePower {
    private Optional<LocalNode> on(String name) {
      return localNodes.values().stream()
          .filter(node -> node.options.name().equals(name))
          .findAny();
    }

    @Override
    public boolean powerOff(String name) {
      return on(name).map(node -> haltNode(node.id)).orElse(false);
    }

    @Override
    public boolean hasAgent(String name) {
      return on(name).isPresent() && !stopped.containsKey(name);
    }

    @Override
    public boolean await(Predicate<View> condition, Duration limit) {
      return host.watches().await(condition, limit);
    }

    @Override
    public boolean killAgent(String name) {
      LocalNode node = on(name).orElse(null);
      if (node == null || stopped.putIfAbsent(name, node) != null) {
        return false;
      }
      Objects.requireNonNull(faults).killAgent(node.runtime, node.agent::halt);
      return true;
    }

    @Override
    public void powerOn(String name) {
      LocalNode node = stopped.get(name);
      if (node != null && localNodes.containsKey(node.id)) {
        withAgent(node.id, node.options, node.address, node.runtime).agent.start();
      } else if (node != null) {
        assemble(node.id, node.options, node.address, network.add(node.options)).start();
      }
    }
  }
}

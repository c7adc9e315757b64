package io.swarm4j.internal;

import io.swarm4j.Configs;
import io.swarm4j.Counts;
import io.swarm4j.Diagnosis;
import io.swarm4j.Doctor;
import io.swarm4j.History;
import io.swarm4j.Jobs;
import io.swarm4j.Networks;
import io.swarm4j.NodeOptions;
import io.swarm4j.Nodes;
import io.swarm4j.PortProblem;
import io.swarm4j.Rebalance;
import io.swarm4j.Secrets;
import io.swarm4j.Services;
import io.swarm4j.Stacks;
import io.swarm4j.Tasks;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.protocol.FromTask;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.agent.protocol.TaskRequest;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.event.AuditReport;
import io.swarm4j.event.AuditTrail;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.internal.admission.Admission;
import io.swarm4j.internal.admission.NetworkSurroundings;
import io.swarm4j.internal.api.BatchLoop;
import io.swarm4j.internal.api.ConfigsApi;
import io.swarm4j.internal.api.DoctorApi;
import io.swarm4j.internal.api.EndlessWatch;
import io.swarm4j.internal.api.JobsApi;
import io.swarm4j.internal.api.NetworksApi;
import io.swarm4j.internal.api.NodesApi;
import io.swarm4j.internal.api.RebalanceApi;
import io.swarm4j.internal.api.SecretsApi;
import io.swarm4j.internal.api.ServicesApi;
import io.swarm4j.internal.api.StacksApi;
import io.swarm4j.internal.api.TaskAccess;
import io.swarm4j.internal.api.TasksApi;
import io.swarm4j.internal.explain.Convergences;
import io.swarm4j.internal.history.HistoryApi;
import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.FeatureGate;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the facade stands on: a running swarm, be it real or simulated. Thread-safe. */
public abstract class Host implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Host.class);

  /** How long tasks may take to end when a swarm or node is closed, unless its user says. */
  public static final Duration CLOSE_LIMIT = Duration.ofSeconds(15);

  /** What a data directory holds beside the state: the tasks' own files. */
  private static final String TASKS = "runtime";

  public static final String CLOSED = "the swarm is closed";

  private final EngineOptions options;
  private final Waiting waiting;
  private final TaskAccess taskAccess;
  private final BatchLoop batches;
  private final Set<CompletableFuture<?>> waits = ConcurrentHashMap.newKeySet();
  private final Map<String, List<String>> stackWarnings = new ConcurrentHashMap<>();
  private volatile boolean closed;

  public Host(EngineOptions options) {
    this.options = options;
    this.waiting = new Waiting(options.time());
    this.batches = new BatchLoop(options.time(), "swarm-" + options.name() + "-batches");
    this.taskAccess =
        new TaskAccess(
            options.name(),
            waiting,
            this::openStream,
            this::known,
            this::feed,
            options.access(),
            options.audit());
  }

  private NodeStreams.Stream openStream(
      NodeId node, TaskRequest request, long credit, Consumer<FromTask> receiver) {
    return streams().open(node, request, credit, receiver);
  }

  /** The ways that are open now into the tasks of all nodes. */
  public NodeStreams streams() {
    return leader().dispatcher().streams();
  }

  /** The manager that leads or, if none does, any. */
  public abstract Manager leader();

  /** Reports what changes in {@link #known()}. */
  public ChangeFeed feed() {
    return leader().store().feed();
  }

  /** Where watchers are called. */
  public abstract Loop watchLoop();

  /**
   * Starts a node and lets it join; a node of that name that an earlier life of the swarm had keeps
   * its identity.
   */
  public abstract CompletionStage<NodeId> startNode(NodeOptions node);

  /** Takes a node of this JVM away, as a power cut would; returns whether there was one. */
  public abstract boolean haltNode(NodeId id);

  /**
   * The volumes that a node keeps.
   *
   * @throws UnavailableException if the node runs elsewhere
   */
  public Volumes volumes(NodeId node) {
    throw new UnavailableException(
        "node " + node + " does not run in this process: ask it for its volumes itself");
  }

  /** Hands a request to the leader. */
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return forUsers(leader().control().submit(request));
  }

  /** A result whose users may have anything follow on it, even what blocks. */
  public final <T> CompletionStage<T> forUsers(CompletionStage<T> result) {
    return taskAccess.results().of(result);
  }

  /**
   * The probes of a container that no node could answer, as far as all nodes can be asked here;
   * else each task finds out for itself.
   */
  public List<Fault> unanswerable(State state, ContainerSpec spec) {
    return List.of();
  }

  /** Decides on services that are created or changed one at a time. */
  public Admission admission(State state) {
    return admission(state, List.of());
  }

  /** Decides on services that are created or changed together. */
  public Admission admission(State state, Collection<ServiceSpec> together) {
    return new Admission(state, spec -> unanswerable(state, spec), together);
  }

  /** What the last deployment of each stack was warned of, by stack. */
  public Map<String, List<String>> stackWarnings() {
    return stackWarnings;
  }

  /** Completes once what is committed now is in force in the data plane, too. */
  public CompletionStage<@Nullable Void> networkInForce() {
    return CompletableFuture.completedFuture(null);
  }

  /** What the data plane of this process has carried. */
  public TrafficCounts traffic() {
    return TrafficCounts.NONE;
  }

  /** What this manager has done since it was started, and how large its files are. */
  public Counts counts() {
    Manager manager = leader();
    Path directory = options.dataDirectory();
    return new Counts(
        manager.isLeading(),
        manager.store().counts(),
        traffic(),
        directory == null ? 0 : Folders.size(directory, TASKS));
  }

  /** Addresses at which published ports answer, by host name. */
  public Map<String, String> nodeAddresses() {
    return Map.of();
  }

  /** Where the names of each network are answered, by name of the network. */
  public Map<String, InetSocketAddress> nameServers() {
    return Map.of();
  }

  /** Ports that could not be opened, and why. */
  public List<PortProblem> portProblems() {
    return List.of();
  }

  /** Published ports of one service that are not open where they shall be. */
  public List<PortProblem> portProblems(Service service) {
    return service.spec().endpoint().ports().isEmpty()
        ? List.of()
        : portProblems().stream()
            .filter(problem -> problem.service().equals(service.name()))
            .toList();
  }

  /**
   * What is to be judged of a service now.
   *
   * @param service null if it is gone
   * @param steady how long a task has to run before it counts
   */
  public Convergences present(View view, @Nullable Service service, Duration steady) {
    List<PortProblem> ports = service == null ? List.of() : portProblems(service);
    return new Convergences(view, ports, options.placement(), options.time().now(), steady);
  }

  /** What networks have to fit into. */
  public NetworkSurroundings surroundings() {
    return NetworkSurroundings.NONE;
  }

  /** Compares what carries the traffic with what it shall be. */
  public CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    return CompletableFuture.completedFuture(List.of());
  }

  /**
   * Ends all that the host has started; tasks in good order.
   *
   * @param limit longest grace period of a task
   */
  public abstract void close(Duration limit);

  /** The same within the time that {@link #CLOSE_LIMIT} leaves to tasks. */
  @Override
  public void close() {
    close(CLOSE_LIMIT);
  }

  public EngineOptions options() {
    return options;
  }

  public Waiting waiting() {
    return waiting;
  }

  /** The ways into the swarm's tasks; to be closed with the swarm. */
  public TaskAccess taskAccess() {
    return taskAccess;
  }

  public AuditTrail audit() {
    return options.audit();
  }

  /** Blocking version of {@link #auditReportAsync}. */
  public AuditReport auditReport(Duration limit) {
    return waiting.join(auditReportAsync(limit), limit.plusSeconds(5));
  }

  /**
   * What all managers have on record.
   *
   * @param limit how long to wait for their answers
   */
  public CompletionStage<AuditReport> auditReportAsync(Duration limit) {
    return CompletableFuture.completedFuture(
        new AuditReport(List.of(audit().part(options.name())), List.of()));
  }

  /** Waits for what was asked of the swarm, for a bounded time. */
  public <T> T join(CompletionStage<T> stage) {
    return waiting.join(stage);
  }

  /** New ids; only inside a request, where the leader's loop is the caller. */
  public Ids ids() {
    return leader().control().ids();
  }

  /** Replaces the swarm's settings, if they are still at the given version. */
  public CompletionStage<Cluster> updateCluster(long version, ClusterSpec spec) {
    return updateCluster(version, spec, UnaryOperator.identity());
  }

  /** The same together with another change of the swarm: both, or neither. */
  public CompletionStage<Cluster> updateCluster(
      long version, ClusterSpec spec, UnaryOperator<Cluster> change) {
    return submit(
        tx -> {
          Cluster present = tx.cluster();
          if (present.meta().version() != version) {
            throw ConflictException.outOfSequence(
                "cluster", present.spec().name(), version, present.meta().version());
          }
          Check.of("ClusterSpec")
              .that(
                  spec.dataPathPort() == present.spec().dataPathPort(),
                  "dataPathPort",
                  spec.effectiveDataPathPort(),
                  present.spec().effectiveDataPathPort() + ", with which the swarm began")
              .orThrow();
          Cluster next =
              change.apply(spec.equals(present.spec()) ? present : locked(present.withSpec(spec)));
          return next.equals(present) ? present : tx.put(next);
        });
  }

  /** Raises the swarm's feature level to that of this version, once all nodes know it. */
  public CompletionStage<Cluster> finishUpgrade() {
    return submit(
        tx -> {
          FeatureGate.finishUpgrade(tx);
          return tx.cluster();
        });
  }

  /**
   * Refuses to promote and demote where that has no effect.
   *
   * @throws ConflictException on an embedded swarm
   */
  public void requireChangeOfRoles() {
    throw new ConflictException(
        "nodes of an embedded swarm keep the role that they were started with; nodes that are"
            + " processes are promoted and demoted while they run");
  }

  /**
   * The same with an unlock key if its spec asks for one, and only then.
   *
   * @throws ConflictException where managers are not processes
   */
  public Cluster locked(Cluster cluster) {
    if (cluster.spec().autoLock()) {
      throw new ConflictException(
          "autoLock is for managers that are processes of their own: those of an embedded swarm"
              + " start and end with their program");
    }
    return cluster;
  }

  /**
   * The state with all that was confirmed to anybody before the call; may wait for it.
   *
   * @throws UnavailableException if nobody leads
   */
  public View view() {
    return known();
  }

  /** Completes once what is known here holds all that was confirmed before the call. */
  public CompletionStage<?> caughtUp() {
    return CompletableFuture.completedFuture(null);
  }

  /** The newest state that is known here; does not wait. */
  public View known() {
    return leader().store().view();
  }

  /** Watches committed changes on the swarm's own thread for watchers. */
  public AutoCloseable watch(long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return feed().watch(after, filter, watchLoop(), listener);
  }

  /** The same for all changes, which pile up for a while. */
  public AutoCloseable watchInBatches(long after, Duration delay, ChangeFeed.Listener listener) {
    return follow(after, batches.delaying(delay), listener);
  }

  /** Watches all changes for a listener that starts afresh whenever it is lost. */
  public AutoCloseable follow(long after, Executor executor, ChangeFeed.Listener listener) {
    return feed().follow(after, executor, listener);
  }

  /** Watches what happens from now on. */
  public AutoCloseable watch(BiConsumer<SwarmEvent, View> listener) {
    return EndlessWatch.begin(
        this,
        known().revision(),
        commit ->
            commit
                .changes()
                .forEach(change -> listener.accept(SwarmEvent.of(commit, change), commit.after())),
        revision ->
            LOG.warn(
                "a watcher misses events after revision {}: it was too slow, or this manager has"
                    + " caught up from a snapshot",
                revision));
  }

  /** Has {@code wait} fail if the swarm is closed before it is done. */
  public final void untilClosed(CompletableFuture<?> wait) {
    waits.add(wait);
    wait.whenComplete((value, failure) -> waits.remove(wait));
    if (closed) {
      giveUp(wait);
    }
  }

  /**
   * Refuses whoever wants to wait for what will not come any more.
   *
   * @throws UnavailableException if the swarm is closed
   */
  public final void requireOpen() {
    if (closed) {
      throw new UnavailableException(CLOSED);
    }
  }

  /** Tells all who wait, and all who will, that the swarm is closed; calls no more batches. */
  public final void endWaits() {
    closed = true;
    waits.forEach(Host::giveUp);
    batches.close();
  }

  private static void giveUp(CompletableFuture<?> wait) {
    wait.completeExceptionally(new UnavailableException(CLOSED));
  }

  /** Waits for a condition on the committed state. */
  public boolean await(Predicate<View> condition, Duration timeout) {
    if (options.time() instanceof VirtualTime virtual) {
      return virtual.runUntil(() -> condition.test(known()), timeout);
    }
    return waiting.join(awaitAsync(condition, timeout), timeout.plusSeconds(5));
  }

  /** Completes with whether the condition came to hold in time. */
  public CompletionStage<Boolean> awaitAsync(Predicate<View> condition, Duration timeout) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    untilClosed(result);
    if (!result.isDone()) {
      look(condition, timeout, result);
    }
    return forUsers(result);
  }

  private void look(
      Predicate<View> condition, Duration timeout, CompletableFuture<Boolean> result) {
    CompletableFuture<?> current = caughtUp().toCompletableFuture();
    View start = known();
    Runnable look =
        () -> {
          if (!result.isDone() && current.isDone() && condition.test(known())) {
            result.complete(true);
          }
        };
    look.run();
    if (result.isDone()) {
      return;
    }
    AutoCloseable watch =
        EndlessWatch.begin(this, start.revision(), commit -> look.run(), gap -> look.run());
    if (!current.isDone()) {
      current.whenComplete((done, failure) -> watchLoop().execute(look));
    }
    watchLoop().schedule(timeout, () -> result.complete(condition.test(known())));
    result.whenComplete((done, failure) -> closeQuietly(watch));
  }

  public static void closeQuietly(AutoCloseable resource) {
    try {
      resource.close();
    } catch (Exception failed) {
      LOG.warn("{} could not be closed in good order", resource, failed);
    }
  }

  public Services services() {
    return new ServicesApi(this, options.registry(), false);
  }

  public Nodes nodes() {
    return new NodesApi(this);
  }

  public History history() {
    return new HistoryApi(this::view);
  }

  /** The history of {@link #known()}; does not wait. */
  public History knownHistory() {
    return new HistoryApi(this::known);
  }

  public Rebalance rebalance() {
    return new RebalanceApi(this);
  }

  public Tasks tasks() {
    return new TasksApi(this);
  }

  public Jobs jobs() {
    return new JobsApi(this);
  }

  public Doctor doctor() {
    return new DoctorApi(this);
  }

  public Networks networks() {
    return new NetworksApi(this);
  }

  public Secrets secrets() {
    return new SecretsApi(this);
  }

  public Configs configs() {
    return new ConfigsApi(this);
  }

  public Stacks stacks() {
    return new StacksApi(this);
  }
}

package io.swarm4j.internal.assembly;

import io.swarm4j.Diagnosis;
import io.swarm4j.NodeOptions;
import io.swarm4j.PortProblem;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.event.AuditReport;
import io.swarm4j.internal.EngineOptions;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.admission.NetworkSurroundings;
import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.store.Actor;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The facade on one manager of many: reads its own copy of the state, and hands writes to the
 * leader, wherever that is.
 */
public final class ProcessHost extends Host {
  private final NodeId self;
  private final Manager manager;
  private final Loop watchLoop;
  private final Runtime runtime;
  private final Elsewhere elsewhere;
  private final ManagerNetwork network;

  /** Takes requests to a leader in another process. */
  public interface Elsewhere extends AutoCloseable {

    /**
     * Runs a request on the newest state and has the leader commit what it did.
     *
     * @return what the request returned, objects as they are stored now
     */
    <T> CompletionStage<T> submit(Function<Transaction, T> request);

    /** Completes once this manager has all that was confirmed to anybody before the call. */
    CompletionStage<Void> caughtUp();

    /** Ways into the tasks of the nodes, which have their sessions with the leader. */
    NodeStreams streams();

    /**
     * What managers have on record.
     *
     * @param limit how long to wait for their answers
     */
    CompletionStage<AuditReport> auditReport(Collection<Node> managers, Duration limit);

    @Override
    void close();
  }

  /**
   * Stands on {@code manager}.
   *
   * @param self the manager's own node
   * @param runtime of that node
   * @param elsewhere for requests while another manager leads
   */
  public ProcessHost(
      EngineOptions options,
      NodeId self,
      Manager manager,
      Loop watchLoop,
      Runtime runtime,
      Elsewhere elsewhere,
      ManagerNetwork network) {
    super(options);
    this.self = self;
    this.manager = manager;
    this.watchLoop = watchLoop;
    this.runtime = runtime;
    this.elsewhere = elsewhere;
    this.network = network;
  }

  @Override
  public Manager leader() {
    return manager;
  }

  @Override
  public View view() {
    join(caughtUp());
    return known();
  }

  @Override
  public CompletionStage<?> caughtUp() {
    return elsewhere.caughtUp(); // a leader may have been replaced without knowing it yet
  }

  @Override
  public Loop watchLoop() {
    return watchLoop;
  }

  @Override
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return forUsers(manager.isLeading() ? asLeader(request) : elsewhere.submit(request));
  }

  /** What has not begun when this manager stops leading goes to the next leader. */
  private <T> CompletionStage<T> asLeader(Function<Transaction, T> request) {
    AtomicBoolean begun = new AtomicBoolean();
    Function<Transaction, T> noted =
        tx -> {
          begun.set(true);
          return request.apply(tx);
        };
    Function<Throwable, CompletionStage<T>> otherwise =
        failure ->
            begun.get() ? CompletableFuture.failedFuture(failure) : elsewhere.submit(request);
    return manager.control().submit(noted).exceptionallyCompose(Actor.keep(otherwise));
  }

  /** Of other nodes nobody knows here what commands they have. */
  @Override
  public List<Fault> unanswerable(State state, ContainerSpec spec) {
    return state.nodes().size() == 1 ? runtime.unanswerable(spec) : List.of();
  }

  @Override
  public NodeStreams streams() {
    return manager.isLeading() ? super.streams() : elsewhere.streams();
  }

  @Override
  public CompletionStage<AuditReport> auditReportAsync(Duration limit) {
    List<Node> managers =
        known().nodes().stream().filter(node -> node.role() == Node.NodeRole.MANAGER).toList();
    return elsewhere.auditReport(managers, limit);
  }

  @Override
  public void requireChangeOfRoles() {
    // each node gets a certificate for its new role
  }

  @Override
  public Cluster locked(Cluster cluster) {
    if (cluster.spec().autoLock() == (cluster.unlockKey() != null)) {
      return cluster;
    }
    return cluster.withUnlockKey(
        cluster.spec().autoLock() ? UnlockKey.create(Chance.secure()).payload() : null);
  }

  /** Waits for a stage that the swarm completes soon. */
  @Override
  public <T> T join(CompletionStage<T> stage) {
    return super.join(stage);
  }

  @Override
  public CompletionStage<NodeId> startNode(NodeOptions node) {
    return CompletableFuture.failedFuture(
        new ConflictException(
            "nodes of this swarm are processes: start one, and let it join with a token"));
  }

  @Override
  public Volumes volumes(NodeId id) {
    return id.equals(self) ? runtime.volumes() : super.volumes(id);
  }

  @Override
  public boolean haltNode(NodeId id) {
    return false; // a process is halted from outside
  }

  @Override
  public CompletionStage<@Nullable Void> networkInForce() {
    return network.inForce(known().revision());
  }

  @Override
  public NetworkSurroundings surroundings() {
    return network.surroundings(manager.isLeading() ? known() : view());
  }

  @Override
  public CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    return network.diagnose(repair);
  }

  @Override
  public TrafficCounts traffic() {
    return network.counts();
  }

  @Override
  public List<PortProblem> portProblems() {
    return network.problems();
  }

  /** Ends what was opened through the facade; the node owns all else. */
  @Override
  public void close(Duration limit) {
    endWaits();
    closeQuietly(taskAccess());
    elsewhere.close();
  }
}

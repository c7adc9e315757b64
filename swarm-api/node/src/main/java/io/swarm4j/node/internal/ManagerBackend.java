package io.swarm4j.node.internal;

import io.swarm4j.Diagnosis;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.event.AuditReport;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.forwarding.LeaderStreams;
import io.swarm4j.node.internal.rpc.AuditCalls;
import io.swarm4j.orchestrator.internal.Migrations;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreCounts;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Connects the public {@code Swarm} API to the manager of a node process. Reads use this manager's
 * replica of the state, and writes and task streams are forwarded to the leader.
 *
 * <p>This record has no state of its own and can be called from any thread. {@link #view} first
 * waits until the replica has caught up. That costs a round trip if there are other managers, but
 * guarantees that a read sees every confirmed write.
 */
record ManagerBackend(
    ManagerPart part,
    Runtime runtime,
    Forwarder forwarder,
    LeaderStreams leaderStreams,
    AuditCalls audits,
    BooleanSupplier connected,
    PeerCheck peers,
    Time time,
    Waiting waiting)
    implements StateAccess, NodeAccess {
  @Override
  public Manager manager() {
    return part.manager();
  }

  @Override
  public Optional<Instant> swarmTime() {
    return Optional.of(part.assembly().now());
  }

  @Override
  public View view() {
    waiting.join(caughtUp());
    return known();
  }

  @Override
  public CompletionStage<?> caughtUp() {
    // Waits even on the leader, because a leader may have been replaced without knowing it.
    return part.caughtUp().thenCompose(_ -> migrated());
  }

  /** Waits until the state has been migrated, by means of a request that writes nothing. */
  private CompletionStage<Boolean> migrated() {
    return Migrations.arePending(known())
        ? forwarder.submit(RequestContext.capture(time), _ -> true)
        : CompletableFuture.completedFuture(true);
  }

  /**
   * Returns whether the swarm has an established leader, so that the node statuses in this
   * manager's copy of the state can be trusted.
   *
   * <p>A follower checks its own node's status. If its copy lists the node as ready although the
   * node's agent has no session with a leader, the copy is stale and the result is false.
   */
  @Override
  public boolean isLed() {
    if (manager().isLeading()) {
      return manager().isEstablished();
    }
    Node self = known().node(part.id());
    return connected.getAsBoolean()
        || self == null
        || self.status().state() != Node.NodeState.READY;
  }

  @Override
  public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
    return forwarder.submit(context, request);
  }

  /**
   * Returns a validation error for each health probe of the spec that can never succeed on this
   * node, for example because its command does not exist. Returns an empty list if the swarm has
   * several nodes, because this manager does not know which commands the other nodes have.
   */
  @Override
  public List<Fault> unanswerable(State state, ContainerSpec spec) {
    return state.nodes().size() == 1 ? runtime.unanswerable(spec) : List.of();
  }

  @Override
  public CompletionStage<List<Diagnosis>> tryPeers() {
    return peers
        .run()
        .thenCombine(part.comparison().compare(), ManagerBackend::concat)
        .thenCombine(part.diagnoseGroup(), ManagerBackend::concat);
  }

  private static List<Diagnosis> concat(List<Diagnosis> first, List<Diagnosis> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  @Override
  public StoreCounts counts() {
    StoreCounts own = manager().store().counts();
    return new StoreCounts(
        own.commits(),
        own.commitTime(),
        own.elections(),
        forwarder.refusals(),
        part.comparison().differences().size());
  }

  @Override
  public List<UnavailableException> logFailures() {
    return manager().store().failure().stream().toList();
  }

  @Override
  public NodeStreams streams() {
    return manager().isLeading() ? manager().dispatcher().streams() : leaderStreams;
  }

  @Override
  public Optional<CompletionStage<AuditReport>> auditReport(Duration limit) {
    List<Node> managers =
        known().nodes().stream().filter(node -> node.role() == Node.NodeRole.MANAGER).toList();
    return Optional.of(audits.ask(managers, limit));
  }

  @Override
  public Map<NodeId, Runtime> runtimes() {
    return Map.of(part.id(), runtime);
  }

  /**
   * Closes the resources that were opened through the {@code Swarm} API. The node owns and closes
   * everything else, including the manager.
   */
  @Override
  public void close(Facade facade, Duration limit) {
    facade.release();
    forwarder.close();
    leaderStreams.close();
  }
}

package io.swarm4j.internal.assembly;

import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.event.AuditReport;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.NodeAccess;
import io.swarm4j.internal.StateAccess;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.store.Actor;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * The facade's access to one manager of many: reads its own copy of the state, and hands writes to
 * the leader, wherever that is.
 */
public record ManagerBackend(
    NodeId self, Manager manager, Runtime runtime, Elsewhere elsewhere, Waiting waiting)
    implements StateAccess, NodeAccess {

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

  @Override
  public View view() {
    waiting.join(caughtUp());
    return known();
  }

  @Override
  public CompletionStage<?> caughtUp() {
    return elsewhere.caughtUp(); // a leader may have been replaced without knowing it yet
  }

  @Override
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return manager.isLeading() ? asLeader(request) : elsewhere.submit(request);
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
    return manager.isLeading() ? manager.dispatcher().streams() : elsewhere.streams();
  }

  @Override
  public Optional<CompletionStage<AuditReport>> auditReport(Duration limit) {
    List<Node> managers =
        known().nodes().stream().filter(node -> node.role() == Node.NodeRole.MANAGER).toList();
    return Optional.of(elsewhere.auditReport(managers, limit));
  }

  @Override
  public Map<NodeId, Runtime> runtimes() {
    return Map.of(self, runtime);
  }

  /** Ends what was opened through the facade; the node owns all else. */
  @Override
  public void close(Host facade, Duration limit) {
    facade.release();
    elsewhere.close();
  }
}

package io.swarm4j.sim;

import io.swarm4j.NodeOptions;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.internal.assembly.FailoverWatches;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Connects the public API to a simulated swarm. Reads and requests go to the {@link
 * SimulatedCluster}, and watches move to each new leader.
 *
 * <p>The backend owns the cluster, the open watches and the loop on which they run. Closing the
 * backend closes the cluster. This class is not thread-safe, and may only be used by the thread
 * that drives the simulation.
 */
final class SimulatedBackend implements StateAccess, NodeAccess {
  private final SimulatedCluster cluster;
  private final Loop watchLoop;
  private final FailoverWatches watches = new FailoverWatches();

  /**
   * Returns the backend of the public API for a running simulated cluster. Closing the backend
   * closes the cluster.
   */
  static Host host(SimulatedCluster cluster) {
    SimulatedBackend backend = new SimulatedBackend(cluster);
    SwarmOptions options =
        SwarmOptions.named("simulated", cluster.time())
            .admission(cluster.options().admission())
            .placement(cluster.options().placement())
            .startTimeout(Duration.ofMinutes(1))
            .build();
    return new Host(options, backend.watchLoop, backend, backend, NetworkAccess.NONE);
  }

  private SimulatedBackend(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.watchLoop = cluster.time().newLoop("watchers");
    cluster.onLeader(() -> watches.follow(feed()));
  }

  @Override
  public Manager manager() {
    return cluster.anyManager();
  }

  @Override
  public Ids ids() {
    return cluster.ids();
  }

  @Override
  public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
    return Actor.as(context.actor(), () -> cluster.submit(request));
  }

  @Override
  public boolean isLed() {
    Manager leader = cluster.leader();
    return leader != null && leader.isEstablished();
  }

  @Override
  public View known() {
    return cluster.view();
  }

  @Override
  public AutoCloseable watch(
      long after, Predicate<Change> filter, Executor executor, ChangeFeed.Listener listener) {
    return watches.add(feed(), after, filter, executor, listener);
  }

  @Override
  public AutoCloseable follow(long after, Executor executor, ChangeFeed.Listener listener) {
    return watches.add(feed(), after, _ -> true, executor, listener);
  }

  @Override
  public CompletionStage<NodeId> startNode(NodeOptions node) {
    if (node.role() == NodeRole.MANAGER) {
      return CompletableFuture.failedFuture(
          new ConflictException(
              "managers of a simulated swarm are there from the start; add "
                  + node.name()
                  + " as a worker, or start the swarm with more managers"));
    }
    return cluster.addWorker(node.name(), SpecValidator.nodeLabels(node.labels()));
  }

  @Override
  public boolean haltNode(NodeId id) {
    String machine = cluster.machineOf(id);
    if (machine == null) {
      return false;
    }
    if (cluster.view().node(id) == null) {
      cluster.forget(machine);
    } else {
      cluster.halt(machine);
    }
    return true;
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
    return Map.of();
  }

  @Override
  public void close(Facade facade, Duration limit) {
    facade.release();
    Closeables.runAll(cluster::close, watchLoop::close);
  }
}

package io.swarm4j.node.internal;

import io.swarm4j.Diagnosis;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.rpc.WorkerGroup;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.write.internal.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Connects the public {@code Swarm} API to a node that acts without a manager. Reads see only the
 * node's own tasks and need no connection to the leader, but all writes fail. This record has no
 * state of its own and can be called from any thread.
 *
 * @param tasks the node's own tasks, with their services and networks
 * @param streams opens log, exec and attach streams to the node's own tasks
 */
record WorkerBackend(
    FollowedState tasks,
    NodeStreams streams,
    Map<NodeId, Runtime> runtimes,
    PeerCheck peers,
    WorkerGroup group)
    implements StateAccess, NodeAccess {

  /** Returns the exception, with Docker's wording, for a request that only a manager can serve. */
  public static UnavailableException noManager() {
    return new UnavailableException(
        "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster"
            + " state. Please run this command on a manager node or promote the current node to a"
            + " manager.");
  }

  @Override
  public Manager manager() {
    throw noManager();
  }

  @Override
  public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
    return CompletableFuture.failedFuture(noManager());
  }

  @Override
  public CompletionStage<List<Diagnosis>> tryPeers() {
    View view = known();
    Stream<Diagnosis> conflict =
        group.conflict().stream()
            .map(found ->
                new Diagnosis("this worker", view.revision(), view.revision(), List.of(found), ""));
    return peers.run().thenApply(paths -> Stream.concat(paths.stream(), conflict).toList());
  }

  @Override
  public ChangeFeed feed() {
    return tasks.feed();
  }

  @Override
  public View known() {
    return tasks.view();
  }

  /**
   * Returns a completed stage if this worker node knows which tasks are assigned to it, and a
   * failed stage otherwise. After a restart, the node does not have this information until it has
   * reached a manager.
   */
  @Override
  public CompletionStage<?> caughtUp() {
    boolean knows =
        known().nodes().stream().noneMatch(node -> node.status().state() == NodeState.UNKNOWN);
    return knows
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(
            new UnavailableException(
                "this node does not know yet which tasks it has; try again once it has reached a"
                    + " manager"));
  }
}

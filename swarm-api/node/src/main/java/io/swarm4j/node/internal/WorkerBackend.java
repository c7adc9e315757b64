package io.swarm4j.node.internal;

import io.swarm4j.Diagnosis;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.assembly.internal.RequestContext;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.NodeAccess;
import io.swarm4j.internal.StateAccess;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.FollowedState;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The facade's access to a worker, which knows its own tasks and cannot change the swarm.
 *
 * @param tasks its own ones, with their services and networks
 * @param streams to these tasks
 */
record WorkerBackend(
    FollowedState tasks, NodeStreams streams, Map<NodeId, Runtime> runtimes, PeerCheck peers)
    implements StateAccess, NodeAccess {

  /** Why a worker does not do what it is asked for. */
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
    return peers.run();
  }

  @Override
  public ChangeFeed feed() {
    return tasks.feed();
  }

  @Override
  public View known() {
    return tasks.view();
  }

  /** After a start a worker hears from a manager which tasks it has. */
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

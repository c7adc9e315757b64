package io.swarm4j.internal.assembly;

import io.swarm4j.Diagnosis;
import io.swarm4j.NodeOptions;
import io.swarm4j.PortProblem;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.EngineOptions;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.network.OwnPlane;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.FollowedState;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The facade on a node that is no manager: it knows its own tasks, and cannot change the swarm. */
public final class WorkerHost extends Host {
  private final FollowedState tasks;
  private final NodeStreams streams;
  private final Runtime runtime;
  private final OwnPlane plane;
  private final Loop watchLoop;

  /**
   * Stands on what a node knows by itself.
   *
   * @param tasks its own ones, with their services and networks; not closed with this
   * @param streams ways into them
   * @param runtime what runs them
   * @param plane what carries their networks
   */
  public WorkerHost(
      EngineOptions options,
      FollowedState tasks,
      NodeStreams streams,
      Runtime runtime,
      OwnPlane plane,
      Loop watchLoop) {
    super(options);
    this.tasks = tasks;
    this.streams = streams;
    this.runtime = runtime;
    this.plane = plane;
    this.watchLoop = watchLoop;
  }

  /** Why a worker does not do what it is asked for. */
  public static UnavailableException noManager() {
    return new UnavailableException(
        "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster"
            + " state. Please run this command on a manager node or promote the current node to a"
            + " manager.");
  }

  @Override
  public Manager leader() {
    throw noManager();
  }

  @Override
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return CompletableFuture.failedFuture(noManager());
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

  @Override
  public NodeStreams streams() {
    return streams;
  }

  @Override
  public Loop watchLoop() {
    return watchLoop;
  }

  @Override
  public CompletionStage<NodeId> startNode(NodeOptions node) {
    return CompletableFuture.failedFuture(
        new ConflictException("a worker starts no other nodes: have them join with a token"));
  }

  @Override
  public Volumes volumes(NodeId id) {
    return runtime.volumes(); // of the only node that it knows
  }

  @Override
  public CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    return plane.diagnose(repair);
  }

  @Override
  public List<PortProblem> portProblems() {
    return plane.portProblems();
  }

  @Override
  public boolean haltNode(NodeId id) {
    return false; // a process is halted from outside
  }

  /** Ends what was opened through the facade; the node owns all else. */
  @Override
  public void close(Duration limit) {
    endWaits();
    closeQuietly(taskAccess());
  }
}

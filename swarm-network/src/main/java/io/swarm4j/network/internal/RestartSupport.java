package io.swarm4j.network.internal;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a {@code KernelNode} that keep a swarm serving while a node restarts. They are
 * declared here so that they do not become a part of that class's released API. The methods are
 * thread-safe.
 */
public abstract class RestartSupport {
  private static volatile @Nullable Function<Object, RestartSupport> access;

  /** Is called once by {@code KernelNode}, with the function that {@link #of} applies. */
  public static void grant(Function<Object, RestartSupport> ofNode) {
    access = ofNode;
  }

  /** Returns the operations of a {@code KernelNode}. */
  public static RestartSupport of(Object kernelNode) {
    return Objects.requireNonNull(access).apply(kernelNode);
  }

  /**
   * Delays the first configuration until the node's name server has tried to listen. That
   * configuration takes back the queries that an earlier process has {@linkplain #handOverNames
   * handed over}. Call this method before the node receives its first state.
   *
   * @param listen opens the name server on those of the node's addresses that the host still has
   */
  public abstract void beginAfter(Function<Map<NetworkId, Ip>, CompletionStage<?>> listen);

  /**
   * Redirects the DNS queries of this node's containers to other nodes, because this process is
   * about to end. The next process of the node takes the queries back.
   *
   * @return a stage that completes with the names of the tasks for which no other node can answer
   */
  public abstract CompletionStage<List<String>> handOverNames();

  /**
   * Sets the tasks of other nodes that get no new connections from this node, because they do not
   * answer. A service that has no other ready task keeps them.
   */
  public abstract void avoid(Set<TaskId> silent);
}

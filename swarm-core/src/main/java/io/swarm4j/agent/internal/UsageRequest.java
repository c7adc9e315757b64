package io.swarm4j.agent.internal;

import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests with which managers and nodes collect the resource usage of tasks. */
public sealed interface UsageRequest {

  /** How long the leader waits for the nodes to send their samples. */
  Duration LIMIT = Duration.ofSeconds(2);

  /**
   * Asks the leader to collect the resource usage of tasks from the nodes, and to add it up. Any
   * manager may send this request. {@code scope}, {@code service} and {@code task} restrict which
   * usage is included, and null means no restriction.
   *
   * @param checkpoint whether the leader stores the totals immediately, as it does before the swarm
   *     closes
   */
  record Sum(
      @Nullable String scope,
      @Nullable ServiceId service,
      @Nullable TaskId task,
      boolean checkpoint)
      implements UsageRequest {}

  /**
   * The leader's request that a node sample the given tasks and report the connections that its
   * load balancer has counted.
   */
  record Measure(List<TaskId> tasks) implements UsageRequest {}

  /**
   * Asks the node of a manager to keep a copy of the resource usage totals that the leader has not
   * stored yet. After a leader change, the next leader can recover the totals from that copy.
   */
  record Remember(List<Sample> totals) implements UsageRequest {}
}

package io.swarm4j.agent.internal;

import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests that make up a question for usage. */
public sealed interface UsageRequest {

  /** How long the leader waits for the nodes. */
  Duration LIMIT = Duration.ofSeconds(2);

  /**
   * From any manager to the leader: ask the nodes, and add up. Null stands for all.
   *
   * @param checkpoint whether the figures are stored at once, as before the swarm closes
   */
  record Sum(
      @Nullable String scope,
      @Nullable ServiceId service,
      @Nullable TaskId task,
      boolean checkpoint)
      implements UsageRequest {}

  /** From the leader to a node: sample these tasks, and report what your balancer has counted. */
  record Measure(List<TaskId> tasks) implements UsageRequest {}

  /** From the leader to a manager's node: keep these totals, which are not stored, for the next. */
  record Remember(List<Sample> totals) implements UsageRequest {}
}

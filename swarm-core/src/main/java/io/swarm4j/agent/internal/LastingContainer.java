package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import java.util.concurrent.CompletionStage;

/** A container that can outlive the node's process, and that other programs can change. */
public interface LastingContainer extends Container {
  /**
   * Returns a stage that completes with an explanation if the container still runs, but can no
   * longer serve its task. The agent then stops the task gracefully, and the leader replaces it
   * regardless of its restart policy.
   */
  CompletionStage<String> defect();

  /**
   * Notifies the container that the leader has stored the end of its task. Only then may the
   * container stay when the node stops. Otherwise the node's next process would report the exit
   * that the stop has caused as the task's own result.
   */
  void endRecorded();
}

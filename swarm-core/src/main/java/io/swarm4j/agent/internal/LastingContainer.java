package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A container that can outlive the node's process, and that other programs can change. */
public interface LastingContainer extends Container {
  /**
   * Returns a stage that completes with an explanation if the container still runs, but can no
   * longer serve its task. The agent then stops the task gracefully, and the leader replaces it
   * regardless of its restart policy. The stage also completes if the container is started again
   * after its exit.
   */
  CompletionStage<String> defect();

  /** Checks whether the {@link #defect} is that the container was started again after its exit. */
  default boolean wasStartedAgain() {
    return false;
  }

  /**
   * Passes whether the container is paused to the listener, at once and after each change. The
   * listener is called on any thread.
   */
  default void onPause(Consumer<Boolean> listener) {}

  /**
   * Notifies the container after which exits its task is replaced. This is not called for the task
   * of a job.
   */
  default void restartsOn(RestartCondition condition) {}

  /**
   * Notifies the container that the leader has stored the end of its task. Only then may the
   * container stay when the node stops. Otherwise the node's next process would report the exit
   * that the stop has caused as the task's own result.
   */
  void endRecorded();

  /** Returns the circumstances of the exit, which are valid once the exit stage has completed. */
  default EndFacts endFacts() {
    return EndFacts.NONE;
  }

  /** Passes an adopted container the context of its task, which health callbacks receive. */
  default void resume(TaskContext task) {}

  /**
   * Checks whether the container's runtime has been detached. This process can then neither stop
   * the container nor learn of its end.
   */
  default boolean isDetached() {
    return false;
  }

  /** Checks whether an adopted container belongs to a fenced task. */
  default boolean isFenced() {
    return false;
  }

  /**
   * Checks whether this machine's running kernel is known to have run an adopted container. Only
   * then does the container's exit prove that the task has ended, because a copy of the machine's
   * disk shows the same container as exited.
   */
  default boolean ranOnThisKernel() {
    return false;
  }
}

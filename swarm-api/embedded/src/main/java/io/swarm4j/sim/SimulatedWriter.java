package io.swarm4j.sim;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.internal.FormerTexts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The container of a single writer, whose engine can forget it or start it again. Like the Docker
 * runtime, it reports an end only when its processes are gone.
 */
final class SimulatedWriter extends SimulatedContainer {
  /** How long the node needs to kill the processes of a container that the engine has forgotten. */
  private static final Duration TIME_TO_KILL = Duration.ofMillis(200);

  private final SimulatedRuntime engine;
  private final CompletableFuture<String> defect = new CompletableFuture<>();
  private boolean startedAgain;

  SimulatedWriter(SimulatedRuntime runtime, TaskContext context, SimulatedImage behaviour) {
    super(runtime, context, behaviour);
    this.engine = runtime;
  }

  /** Makes the engine forget the container, whose processes run until the node kills them. */
  void forgottenByEngine() {
    engine
        .loop()
        .schedule(TIME_TO_KILL, () -> end(137, "the container was removed from the engine"));
  }

  /**
   * Makes the engine start the container again. If the task has ended, its guard kills it before it
   * writes.
   */
  void restartedByEngine() {
    if (hasStarted() && !defect.isDone()) {
      startedAgain = !isRunning();
      defect.complete(
          isRunning() ? "the container was restarted at the engine" : FormerTexts.STARTED_AGAIN);
    }
  }

  @Override
  public CompletionStage<String> defect() {
    return defect;
  }

  @Override
  public boolean wasStartedAgain() {
    return startedAgain;
  }

  @Override
  public void endRecorded() {
    // A simulated engine keeps no files.
  }

  /**
   * Returns true, because a machine that loses power, and a copy of a machine, get a runtime
   * without containers.
   */
  @Override
  public boolean ranOnThisKernel() {
    return true;
  }

  @Override
  public boolean isLasting() {
    return true;
  }
}

package io.swarm4j.agent.internal;

import io.swarm4j.model.TaskStatus;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;

/**
 * Keeps one prepared task from starting while its runtime sees an obstacle, such as another writer
 * of its volume. The task stays {@code READY} and shows the obstacle, so it uses no restart
 * attempt.
 *
 * <p>This class is confined to the agent's loop.
 */
final class StartGate {
  private static final Duration POLL = Duration.ofMillis(500);

  private final Loop loop;
  private final TaskRun run;
  private Timer poll = Timer.NONE;
  private boolean asking;

  StartGate(Loop loop, TaskRun run) {
    this.loop = loop;
    this.run = run;
  }

  /** Runs {@code start} if there is no obstacle. Otherwise the task is advanced again later. */
  void pass(ContainerAbilities container, Runnable start) {
    if (asking) {
      return;
    }
    asking = true;
    poll.cancel();
    run.then(
        container.obstacleToStart(),
        obstacle -> {
          asking = false;
          if (!run.isLive() || run.isStopping()) {
            return;
          }
          obstacle.ifPresentOrElse(this::waitFor, () -> run.attempt(start));
        });
  }

  private void waitFor(ContainerAbilities.Obstacle obstacle) {
    TaskStatus waiting = run.status().because(obstacle.reason(), obstacle.message());
    if (!waiting.equals(run.status())) {
      run.report(waiting);
    }
    poll = loop.schedule(POLL, run::advance);
  }
}

package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.WaitResponse;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineStream;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.EngineContainers;
import io.swarm4j.time.internal.Times;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a container of a test and waits for its exit. Only an answer of the engine counts as the
 * end of the container, so a call whose connection breaks or times out is retried. The methods
 * block.
 *
 * @param isClosing returns true once the swarm closes, after which no call is retried
 */
record ContainerRun(ContainerTools tools, String container, BooleanSupplier isClosing) {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerRun.class);
  private static final long RETRY_MILLIS = 250;

  /**
   * Starts the container once, even if the answer to a request is lost.
   *
   * @param formerStart the time of the container's previous start as the engine reports it, or null
   *     if the container is new
   */
  void start(@Nullable String formerStart) throws InterruptedException {
    do {
      try {
        tools.onEngine().start(container);
        return;
      } catch (NotModifiedException running) {
        return;
      } catch (RuntimeException failure) {
        pauseOrThrow(failure, EngineFailures.isOutage(failure));
      }
    } while (!hasStartedSince(formerStart));
  }

  private boolean hasStartedSince(@Nullable String formerStart) throws InterruptedException {
    InspectContainerResponse.ContainerState state = inspect().getState();
    return !"created".equals(state.getStatus())
        && !Objects.equals(state.getStartedAt(), formerStart);
  }

  /**
   * Returns the state of the container once the engine reports that it no longer runs.
   *
   * @throws RuntimeException if the container has been removed, or if the swarm closes while the
   *     engine is unreachable
   */
  InspectContainerResponse awaitExit() throws InterruptedException {
    while (true) {
      awaitEndOfStream();
      InspectContainerResponse found = inspect();
      if (!EngineContainers.runs(found)) {
        return found;
      }
      Times.sleep(RETRY_MILLIS);
    }
  }

  private void awaitEndOfStream() throws InterruptedException {
    try (EngineStream<WaitResponse> waiting =
        new EngineStream<>() {
          @Override
          public void onNext(WaitResponse ignored) {}
        }) {
      tools.engine().calls().waitContainerCmd(container).exec(waiting);
      // A firewall can drop a quiet connection without closing it, so the state is also polled.
      boolean ended = false;
      while (!ended) {
        ended = waiting.await(tools.engine().answerLimit()) || !EngineContainers.runs(inspect());
      }
    } catch (RuntimeException broken) {
      LOG.debug("the wait for container {} has failed", container, broken);
    }
  }

  private InspectContainerResponse inspect() throws InterruptedException {
    while (true) {
      try {
        return tools.onEngine().inspect(container);
      } catch (RuntimeException failure) {
        pauseOrThrow(failure, !EngineFailures.isNotFound(failure));
      }
    }
  }

  /** Repeats an idempotent call until the engine has answered it. */
  void deliver(Runnable call) throws InterruptedException {
    while (true) {
      try {
        call.run();
        return;
      } catch (RuntimeException failure) {
        pauseOrThrow(failure, EngineFailures.isOutage(failure));
      }
    }
  }

  private void pauseOrThrow(RuntimeException failure, boolean retriable)
      throws InterruptedException {
    if (!retriable || isClosing.getAsBoolean()) {
      throw failure;
    }
    LOG.debug("a call for container {} has failed and will be retried", container, failure);
    Times.sleep(RETRY_MILLIS);
  }
}

package io.swarm4j.docker.internal.container;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.TerminalSize;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.HijackedStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An attachment to the main process of a container, as with {@code docker attach}. It receives the
 * output that the process writes from now on, and can send input.
 */
public final class EngineAttachment implements Interaction {
  private static final Logger LOG = LoggerFactory.getLogger(EngineAttachment.class);

  /** How long after the end of its output the exit of a task may become known. */
  private static final long EXIT_LIMIT_SECONDS = 10;

  private final EngineConnection engine;
  private final BlockingWork work;
  private final String container;
  private final boolean terminal;
  private final CompletableFuture<Void> output;
  private final CompletionStage<Integer> exit;

  /**
   * Starts attaching to the container without blocking.
   *
   * @param terminal whether the container has a terminal
   * @param input whether the container's standard input is open
   * @param end the stage that completes when the task exits
   */
  public EngineAttachment(
      EngineConnection engine,
      BlockingWork work,
      String container,
      boolean terminal,
      boolean input,
      ExecStreams streams,
      CompletionStage<Exit> end) {
    this.engine = engine;
    this.work = work;
    this.container = container;
    this.terminal = terminal;
    this.output =
        work.callUntilDone(() -> {
          try (HijackedStream hijacked = HijackedStream.open(engine, path(input), "")) {
            if (input) {
              // Do not signal the end of the input, because the engine would close the whole
              // connection.
              work.execute(() -> hijacked.sendOpenEnded(streams.stdin()));
            }
            hijacked.receive(terminal, streams);
          }
          if (!endsSoon(end)) {
            throw new IOException(
                "the connection to the container engine has ended before the task");
          }
          return null;
        });
    this.exit = output.thenCompose(_ -> end).thenApply(Exit::code);
  }

  private static boolean endsSoon(CompletionStage<Exit> end)
      throws InterruptedException, ExecutionException {
    try {
      end.toCompletableFuture().get(EXIT_LIMIT_SECONDS, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException runs) {
      return false;
    }
  }

  private String path(boolean input) {
    return "/"
        + engine.version()
        + "/containers/"
        + container
        + "/attach?stream=1&stdout=1&stderr=1&stdin="
        + (input ? 1 : 0);
  }

  @Override
  public CompletionStage<Integer> exit() {
    return exit;
  }

  @Override
  public void resize(TerminalSize size) {
    if (terminal) {
      work.execute(() -> {
        try {
          engine.calls().resizeContainerCmd(container).withSize(size.rows(), size.columns()).exec();
        } catch (RuntimeException ended) {
          LOG.debug("the container's terminal could not be resized", ended);
        }
      });
    }
  }

  @Override
  public void close() {
    output.completeExceptionally(
        new IllegalStateException("the connection to the task was closed before the task exited"));
  }
}

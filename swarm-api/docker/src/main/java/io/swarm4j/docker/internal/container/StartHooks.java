package io.swarm4j.docker.internal.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.model.EngineOptions.Hook;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Runs the commands of {@code post_start} in a container that has just started. The methods block.
 *
 * @param isWanted returns false once the task has been ordered to stop
 */
public record StartHooks(ContainerTools tools, String container, BooleanSupplier isWanted) {
  private static final long POLL_MILLIS = 200;
  private static final int SHOWN_CHARACTERS = 500;

  /**
   * Runs the hooks in order, and returns false if the task was ordered to stop meanwhile.
   *
   * @throws TaskFailure if a hook fails
   */
  public boolean run(List<Hook> hooks) throws InterruptedException {
    for (int i = 0; i < hooks.size(); i++) {
      if (!run(hooks.get(i), "post_start[" + i + "]")) {
        return false;
      }
    }
    return true;
  }

  private boolean run(Hook hook, String place) throws InterruptedException {
    ExecSpec spec =
        ExecSpec.builder()
            .command(hook.command())
            .env(hook.env())
            .user(hook.user())
            .workingDir(hook.workingDir())
            .build();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ExecStreams streams = new ExecStreams(InputStream.nullInputStream(), output, output);
    try (Interaction command = tools.exec(container, spec, streams)) {
      CompletableFuture<Integer> exit = command.exit().toCompletableFuture();
      while (!awaitBriefly(exit)) {
        if (!isWanted.getAsBoolean()) {
          return false;
        }
      }
      int code = exit.get();
      if (code != 0) {
        String text = output.toString(UTF_8).strip();
        String end = text.substring(Math.max(0, text.length() - SHOWN_CHARACTERS));
        throw failure(place, "exit code " + code + (end.isEmpty() ? "" : ": " + end));
      }
      return true;
    } catch (ExecutionException failed) {
      throw failure(place, EngineFailures.text(failed));
    }
  }

  private static boolean awaitBriefly(CompletableFuture<Integer> exit)
      throws InterruptedException, ExecutionException {
    try {
      exit.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException running) {
      return false;
    }
  }

  private static TaskFailure failure(String place, String cause) {
    return EngineFailures.startFailed(
        "the hook " + place + " failed (" + cause + "); correct its command");
  }
}

package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.DEPLOY;
import static io.swarm4j.engine.internal.Permission.READ;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.ContainerJson;
import io.swarm4j.model.Task;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves the {@code /containers} routes that stop, restart, kill, remove or wait for the container
 * of a task.
 */
public final class ContainerEndRoutes {
  /**
   * The grace period that replaces a negative timeout, which in the Engine API means to wait
   * indefinitely.
   */
  private static final Duration FOREVER = Duration.ofDays(365);

  private final Access access;

  public ContainerEndRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .addAsync("POST", "/containers/{id}/stop", DEPLOY, this::stop)
        .addAsync("POST", "/containers/{id}/restart", DEPLOY, this::stop)
        .addAsync("POST", "/containers/{id}/kill", DEPLOY, this::kill)
        .post("/containers/{id}/wait", READ, this::await)
        .addAsync("DELETE", "/containers/{id}", DEPLOY, this::refuseRemoval);
  }

  /**
   * Stops the container of a task. This method also serves restart requests, because the swarm
   * replaces a stopped task.
   */
  private CompletionStage<Response> stop(Call call) {
    Task task = find(call);
    if (call.query().get("signal") != null) {
      throw new ApiException(
          400,
          "the parameter signal is not supported for the container of a task; set the stop signal"
              + " on the service with --stop-signal");
    } else if (!ContainerJson.isRunning(task)) {
      return CompletableFuture.completedFuture(Response.empty(304));
    }
    return swarm().tasks().stop(task.id().toString(), grace(call, task)).thenApply(done());
  }

  private Duration grace(Call call, Task task) {
    String seconds = call.query().get("t", "");
    if (seconds.isEmpty()) {
      return swarm().view().stopGraceOf(task);
    }
    try {
      int given = Integer.parseInt(seconds);
      return given < 0 ? FOREVER : Duration.ofSeconds(given);
    } catch (NumberFormatException malformed) {
      throw new ApiException(
          400, "invalid value '" + seconds + "' for t: give a whole number of seconds");
    }
  }

  private CompletionStage<Response> kill(Call call) {
    Task task = find(call);
    String signal = Signals.name(call.query().get("signal", ""));
    if (!ContainerJson.isRunning(task)) {
      throw new ApiException(
          409,
          String.format(
              Locale.ROOT,
              "cannot kill container: %s: container %s is not running",
              call.variable("id"),
              TaskContainers.id(task)));
    }
    String id = task.id().toString();
    CompletionStage<Void> sent =
        signal.equals(Signals.KILL) ? swarm().tasks().kill(id) : swarm().tasks().signal(id, signal);
    return sent.thenApply(done());
  }

  @SuppressWarnings("UnnecessaryLambda") // Several routes share the function.
  private static java.util.function.Function<Void, Response> done() {
    return _ -> Answers.noContent();
  }

  /**
   * Serves {@code docker wait} with a streamed response. The headers must be sent immediately,
   * because clients wait for them before they take the action that ends the container.
   */
  private Response await(Call call) {
    Task task = find(call);
    String condition = call.query().get("condition", "not-running");
    if (!condition.matches("|not-running|next-exit|removed")) {
      throw new ApiException(400, "invalid condition: \"" + condition + "\"");
    }
    Swarm swarm = swarm();
    return new Response.Streamed(
        200,
        Map.of("Content-Type", "application/json"),
        sink -> ContainerExit.reportWhenDone(swarm, task, condition.equals("removed"), sink));
  }

  private CompletionStage<Response> refuseRemoval(Call call) {
    throw new ApiException(
        409,
        "container "
            + TaskContainers.id(find(call))
            + " belongs to a task and cannot be removed directly; the swarm removes the container"
            + " together with its task or service");
  }

  private Task find(Call call) {
    return TaskContainers.of(access).find(call.variable("id"));
  }

  private Swarm swarm() {
    return access.local();
  }
}

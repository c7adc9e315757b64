package io.swarm4j.spring;

import static io.swarm4j.spring.EndpointResponses.respond;

import io.swarm4j.WorkerOperations;
import io.swarm4j.model.NotFoundException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Serves {@link WorkerOperations} at {@code /actuator/swarmworkers}. {@link RequestFields} ensures
 * that the selectors come from the path.
 */
@WebEndpoint(id = WorkersEndpoint.ID, defaultAccess = Access.READ_ONLY)
class WorkersEndpoint {
  static final String ID = "swarmworkers";

  private final Supplier<WorkerOperations> workers;
  private final Show showValues;
  private final Set<String> roles;

  WorkersEndpoint(Supplier<WorkerOperations> workers, Show showValues, Set<String> roles) {
    this.workers = workers;
    this.showValues = showValues;
    this.roles = roles;
  }

  @ReadOperation
  public WebEndpointResponse<Map<String, Object>> list(SecurityContext user) {
    return respond(
        () -> Map.of("workers", workers.get().list().stream().map(json(user)::of).toList()));
  }

  @ReadOperation
  public WebEndpointResponse<Map<String, Object>> get(
      SecurityContext user, @Selector String swarmWorker) {
    return respond(() -> json(user).of(workers.get().get(swarmWorker)));
  }

  // Spring Boot 3 recognizes optional parameters only by Spring's own annotation.
  @WriteOperation
  public WebEndpointResponse<Map<String, Object>> act(
      SecurityContext user,
      @Selector String swarmWorker,
      @Selector String action,
      @org.springframework.lang.Nullable Integer run,
      @org.springframework.lang.Nullable Boolean makeUp,
      @org.springframework.lang.Nullable String parameters) {
    WorkerJson json = json(user);
    return respond(
        () -> {
          WorkerOperations all = workers.get();
          return switch (action) {
            case "pause" -> {
              all.pause(swarmWorker);
              yield json.of(all.get(swarmWorker));
            }
            case "resume" -> {
              if (Objects.requireNonNullElse(makeUp, false)) {
                all.resumeAndMakeUp(swarmWorker);
              } else {
                all.resume(swarmWorker);
              }
              yield json.of(all.get(swarmWorker));
            }
            case "start" ->
                json.of(
                    all.start(
                        swarmWorker,
                        FormEncoding.decode(Objects.requireNonNullElse(parameters, ""))));
            case "cancel" -> json.of(all.cancel(swarmWorker, required(run)));
            case "retry" -> json.of(all.retry(swarmWorker, required(run)));
            default ->
                throw new NotFoundException(
                    "there is no action '"
                        + action
                        + "'; use pause, resume, start, cancel or retry");
          };
        });
  }

  private WorkerJson json(SecurityContext user) {
    return new WorkerJson(showValues.isShown(user, roles));
  }

  private static int required(@Nullable Integer run) {
    if (run == null) {
      throw new IllegalArgumentException(
          "the number of the run is missing; send a body such as {\"run\": 7}");
    }
    return run;
  }
}

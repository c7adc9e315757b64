package io.swarm4j.spring;

import io.swarm4j.WorkerOperations;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.UnavailableException;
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

/** Serves {@link WorkerOperations} at {@code /actuator/swarmworkers}. */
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
  public WebEndpointResponse<Map<String, Object>> get(SecurityContext user, @Selector String name) {
    return respond(() -> json(user).of(workers.get().get(name)));
  }

  // Spring Boot 3 recognizes optional parameters only by Spring's own annotation.
  @WriteOperation
  public WebEndpointResponse<Map<String, Object>> act(
      SecurityContext user,
      @Selector String name,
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
              all.pause(name);
              yield json.of(all.get(name));
            }
            case "resume" -> {
              if (Objects.requireNonNullElse(makeUp, false)) {
                all.resumeAndMakeUp(name);
              } else {
                all.resume(name);
              }
              yield json.of(all.get(name));
            }
            case "start" ->
                json.of(
                    all.start(
                        name, FormEncoding.decode(Objects.requireNonNullElse(parameters, ""))));
            case "cancel" -> json.of(all.cancel(name, required(run)));
            case "retry" -> json.of(all.retry(name, required(run)));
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

  private static WebEndpointResponse<Map<String, Object>> respond(
      Supplier<Map<String, Object>> operation) {
    try {
      return new WebEndpointResponse<>(operation.get());
    } catch (InvalidSpecException | IllegalArgumentException invalid) {
      return error(400, invalid);
    } catch (PermissionDeniedException denied) {
      return error(403, denied);
    } catch (NotFoundException unknown) {
      return error(404, unknown);
    } catch (ConflictException conflict) {
      return error(409, conflict);
    } catch (UnavailableException unavailable) {
      return error(503, unavailable);
    }
  }

  private static WebEndpointResponse<Map<String, Object>> error(int status, Exception cause) {
    return new WebEndpointResponse<>(Map.of("error", String.valueOf(cause.getMessage())), status);
  }
}

package io.swarm4j.spring;

import static io.swarm4j.spring.EndpointResponses.respond;

import io.swarm4j.JobRequest;
import io.swarm4j.Swarm;
import io.swarm4j.WorkerOperations;
import io.swarm4j.model.NotFoundException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

  private static final int PAGE = 100;

  private final Supplier<Swarm> swarm;
  private final Show showValues;
  private final Set<String> roles;

  WorkersEndpoint(Supplier<Swarm> swarm, Show showValues, Set<String> roles) {
    this.swarm = swarm;
    this.showValues = showValues;
    this.roles = roles;
  }

  @ReadOperation
  public WebEndpointResponse<Map<String, Object>> list(SecurityContext user) {
    return respond(() ->
        Map.of(
            "workers",
            swarm.get().workers().list().stream().map(json(user)::of).toList(),
            "queues",
            swarm.get().jobs().queues().stream().map(json(user)::of).toList()));
  }

  /**
   * Describes a worker, or lists one page of its enqueued requests, even if the job is no longer
   * declared. A path of its own for the list would match those of the actions, which a read-only
   * endpoint answers with 404.
   */
  @ReadOperation
  public WebEndpointResponse<Map<String, Object>> get(
      SecurityContext user,
      @Selector String swarmWorker,
      @org.springframework.lang.Nullable String requests,
      @org.springframework.lang.Nullable String after,
      @org.springframework.lang.Nullable Integer limit) {
    if (requests == null) {
      return respond(() -> json(user).of(swarm.get().workers().get(swarmWorker)));
    }
    int size = Objects.requireNonNullElse(limit, PAGE);
    return respond(() ->
        json(user)
            .page(
                swarm
                    .get()
                    .jobs()
                    .requests(
                        swarmWorker,
                        requests.equalsIgnoreCase("all") ? null : stateNamed(requests),
                        after,
                        size),
                size));
  }

  private static JobRequest.State stateNamed(String name) {
    return Stream.of(JobRequest.State.values())
        .filter(state -> state.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "there is no state '" + name + "'; use all, running, waiting or failed"));
  }

  // Spring Boot 3 recognizes optional parameters only by Spring's own annotation.
  @WriteOperation
  public WebEndpointResponse<Map<String, Object>> act(
      SecurityContext user,
      @Selector String swarmWorker,
      @Selector String action,
      @org.springframework.lang.Nullable Integer run,
      @org.springframework.lang.Nullable Boolean makeUp,
      @org.springframework.lang.Nullable String parameters,
      @org.springframework.lang.Nullable String request) {
    WorkerJson json = json(user);
    return respond(() -> {
      WorkerOperations all = swarm.get().workers();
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
                    swarmWorker, FormEncoding.decode(Objects.requireNonNullElse(parameters, ""))));
        case "cancel" -> json.of(all.cancel(swarmWorker, required(run)));
        case "retry" -> {
          if (request == null || run != null) {
            yield json.of(all.retry(swarmWorker, required(run)));
          }
          swarm.get().jobs().retryRequest(swarmWorker, request);
          yield Map.of("retried", request);
        }
        case "discard" -> {
          if (request == null) {
            throw new IllegalArgumentException(
                "the id of the request is missing; send it in the field request");
          }
          swarm.get().jobs().discardRequest(swarmWorker, request);
          yield Map.of("discarded", request);
        }
        default ->
            throw new NotFoundException(
                "there is no action '"
                    + action
                    + "'; use pause, resume, start, cancel, retry or discard");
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

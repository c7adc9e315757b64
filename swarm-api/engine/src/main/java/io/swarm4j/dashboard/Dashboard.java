package io.swarm4j.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Convergence.Problem;
import io.swarm4j.ServiceAccount;
import io.swarm4j.Swarm;
import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.json.Json;
import io.swarm4j.model.Account;
import io.swarm4j.model.Check;
import io.swarm4j.model.Id;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.store.View;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves a read-only web page that shows the nodes, services and tasks of a swarm live.
 *
 * <p>Most applications open a {@link io.swarm4j.engine.LivePage}. {@link
 * io.swarm4j.engine.EngineApi} and {@link io.swarm4j.engine.MonitorApi} also serve a dashboard
 * under {@code /dashboard/}.
 *
 * <p>All URLs in the page are relative, so the page works behind any path prefix, and it loads
 * nothing from other hosts. The dashboard does not authenticate requests. See {@code
 * docs/observing.md} in the manual.
 *
 * <p>Responses come from this manager's local copy of the state, so the page keeps working while
 * the swarm has no leader. Only the resource usage requires a leader. History requests run on a
 * dedicated thread, which {@link #close} stops. This class is thread-safe.
 */
public final class Dashboard implements AutoCloseable {
  private final Swarm swarm;
  private final boolean output;
  private final HistoryReader history;

  /**
   * Creates a dashboard that shows everything, including the output of tasks and the full text of
   * their errors. Use {@link #withoutOutput} for viewers who must not see secrets.
   *
   * @param swarm the swarm to show
   */
  public Dashboard(Swarm swarm) {
    this(swarm, true);
  }

  private Dashboard(Swarm swarm, boolean output) {
    this.swarm = swarm;
    this.output = output;
    this.history = new HistoryReader(swarm);
  }

  /**
   * Creates a dashboard that hides the output of tasks and health checks, which may contain
   * secrets. Task errors are reduced to their known causes.
   *
   * @param swarm the swarm to show
   * @return the new dashboard, which the caller must close
   * @since 0.2.0
   */
  public static Dashboard withoutOutput(Swarm swarm) {
    return new Dashboard(swarm, false);
  }

  /**
   * Returns a redirect from the root path of a server to {@code dashboard/}. The location is
   * relative, so a path prefix that a reverse proxy has added is preserved.
   *
   * @return a response with status 307
   * @since 0.2.0
   */
  public static Response fromRoot() {
    return Response.empty(307).withHeader("Location", "dashboard/");
  }

  /**
   * Handles an HTTP request and waits for the response. This is the blocking version of {@link
   * #answerAsync}.
   *
   * @param request the request, with a path that is relative to the dashboard's root
   * @return the response
   */
  public Response answer(Request request) {
    return answerAsync(request).toCompletableFuture().join();
  }

  /**
   * Handles an HTTP request for the page, one of its static files, or its data.
   *
   * @param request the request, with a path that is relative to the dashboard's root
   * @return a stage that completes with the response. The status is 405 for any method other than
   *     {@code GET}, 404 for an unknown path or object, 400 for a malformed parameter, and 403 for
   *     task output that this dashboard hides.
   * @since 0.2.0
   */
  public CompletionStage<Response> answerAsync(Request request) {
    if (!request.method().equals("GET")) {
      return CompletableFuture.completedFuture(page(405, "the dashboard is read-only"));
    }
    List<String> path = request.segments();
    try {
      if (path.equals(List.of("history"))) {
        return request.query().get("upTo") == null
            ? history.overview()
            : history.events(time(request, "upTo"));
      } else if (path.equals(List.of("state"))) {
        return history.state(time(request, "at"));
      } else if (path.size() == 3 && path.get(2).equals("usage")) {
        return UsageJson.of(swarm, id(path.get(0), path.get(1)));
      } else if (path.size() == 3 && path.get(2).equals("history")) {
        Id id = id(path.get(0), path.get(1));
        return id == null
            ? CompletableFuture.completedFuture(page(404, "page not found"))
            : history.of(id);
      }
    } catch (InvalidSpecException malformed) {
      return CompletableFuture.completedFuture(page(400, String.valueOf(malformed.getMessage())));
    }
    return CompletableFuture.completedFuture(answerFromCurrentState(request, path));
  }

  private static @Nullable Id id(String kind, String text) {
    return switch (kind) {
      case "tasks" -> TaskId.parse(text);
      case "services" -> ServiceId.parse(text);
      case "nodes" -> NodeId.parse(text);
      default -> null;
    };
  }

  /**
   * Parses a query parameter as an instant, and clamps the instant to the range from the epoch to
   * now.
   */
  private Instant time(Request request, String parameter) {
    String text = request.query().get(parameter, "");
    Instant now = swarm.time().now();
    try {
      Instant time = Instant.parse(text);
      return time.isAfter(now) ? now : time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time;
    } catch (DateTimeParseException malformed) {
      Check wrong = Check.of("History");
      wrong.that(false, parameter, text, "a time such as 2026-01-31T12:00:00Z");
      throw new InvalidSpecException(wrong.faults());
    }
  }

  private Response answerFromCurrentState(Request request, List<String> path) {
    if (path.isEmpty()) {
      // The page's relative links require a trailing slash. The redirect is relative too, so it
      // preserves a path prefix that a reverse proxy has added.
      return request.isFolder() ? StaticFiles.of("index.html") : fromRoot();
    } else if (path.size() == 1 && StaticFiles.has(path.get(0))) {
      return StaticFiles.of(path.get(0));
    } else if (path.equals(List.of("stream"))) {
      return new Response.Streamed(
          200,
          Map.of("Content-Type", "text/event-stream", "Cache-Control", "no-store"),
          sink -> LiveState.start(swarm, sink, output));
    } else if (path.equals(List.of("warnings"))) {
      return warnings();
    } else if (path.get(0).equals("tasks") && path.size() > 1) {
      return task(path.get(1), path.subList(2, path.size()));
    } else if (path.size() == 2) {
      return account(path.get(0), path.get(1));
    }
    return page(404, "page not found");
  }

  /** Returns the warnings that stack deployments of this process have produced, as a JSON array. */
  private Response warnings() {
    ArrayNode list = Json.array();
    swarm
        .stacks()
        .warnings()
        .forEach((stack, texts) ->
            texts.forEach(text -> list.add(Json.object().put("stack", stack).put("text", text))));
    return data(list);
  }

  private Response task(String id, List<String> part) {
    View view = swarm.knownView();
    Task task = find(id, view);
    if (task == null) {
      return page(404, "task " + id + " not found");
    } else if (part.isEmpty()) {
      return data(describe(task, view));
    } else if (part.equals(List.of("output"))) {
      return output
          ? LogEvents.of(swarm, task)
          : page(
              403,
              "this read-only dashboard does not show task output, because the output may contain"
                  + " secrets; open the dashboard of the Engine API instead");
    }
    return page(404, "page not found");
  }

  private static @Nullable Task find(String id, View view) {
    try {
      return view.task(TaskId.parse(id));
    } catch (InvalidSpecException noId) {
      return null;
    }
  }

  private ObjectNode describe(Task task, View view) {
    ObjectNode json = StateJson.task(task, view, output).put("output", output);
    Explanation why =
        swarm
            .tasks()
            .explain(output ? task : task.withStatus(Disclosure.summary(task.status())), view);
    json.set("placement", PlacementFacts.of(why, task, view));
    if (why.account() != null) {
      json.set("account", StateJson.account(why.account()));
    }
    return json;
  }

  /**
   * Returns the status report of a service or node: its desired state, its current state, and what
   * the swarm is doing about the difference.
   */
  private Response account(String kind, String text) {
    View view = swarm.knownView();
    Account account = null;
    try {
      if (kind.equals("services")) {
        Service service = view.service(ServiceId.parse(text));
        account =
            service == null ? null : redactIfNeeded(swarm.services().explain(service, view), view);
      } else if (kind.equals("nodes")) {
        Node node = view.node(NodeId.parse(text));
        account = node == null ? null : swarm.nodes().explain(node, view).inWords();
      }
    } catch (InvalidSpecException noId) {
      return page(404, "page not found");
    }
    return account == null
        ? page(404, "page not found")
        : data(Json.object().set("account", StateJson.account(account)));
  }

  /**
   * Returns the status report of a service. If this dashboard hides task output, text that comes
   * from runtimes or tasks is removed from the report.
   */
  private Account redactIfNeeded(ServiceAccount account, View view) {
    if (output) {
      return account.inWords();
    }
    return new ServiceAccount(
            account.service(),
            account.standing(),
            account.wanted(),
            account.running(),
            account.completed(),
            account.doing(),
            account.since(),
            account.problems().stream().map(problem -> summary(problem, view)).toList())
        .inWords();
  }

  private static Problem summary(Problem problem, View view) {
    Task task = problem.task() == null ? null : view.task(problem.task());
    if (task != null
        && task.status().reason() instanceof Reason.AwaitingHealth waiting
        // Shows only which check the task is waiting for. The output of the health check is
        // omitted, because it may contain secrets.
        && task.status().err().isEmpty()) {
      return new Problem(task.id(), problem.name(), problem.state(), waiting, waiting.detail());
    } else if (task == null || !Disclosure.hasRuntimeText(task.status())) {
      return problem;
    }
    TaskStatus shown = Disclosure.summary(task.status());
    return new Problem(task.id(), problem.name(), problem.state(), shown.reason(), shown.err());
  }

  static Response data(JsonNode json) {
    return Response.of(200, "application/json", Json.bytes(json))
        .withHeader("Cache-Control", "no-store");
  }

  static Response page(int status, String text) {
    return Response.of(status, "text/plain; charset=utf-8", bytes(text + "\n"));
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** Stops the thread that reads the history. This method does not close the swarm. */
  @Override
  public void close() {
    history.close();
  }
}

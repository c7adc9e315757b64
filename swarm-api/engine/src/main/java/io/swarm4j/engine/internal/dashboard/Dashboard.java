package io.swarm4j.engine.internal.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Errors;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.Check;
import io.swarm4j.model.Id;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Loop;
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
 * io.swarm4j.engine.EngineApi} and {@link io.swarm4j.engine.internal.monitor.MonitorApi} also serve
 * a dashboard under {@code /dashboard/}.
 *
 * <p>All URLs in the page are relative, so the page works behind any path prefix, and it loads
 * nothing from other hosts. The dashboard does not authenticate requests. See {@code
 * docs/observing.md} in the manual.
 *
 * <p>Responses come from this manager's local copy of the state, so the page keeps working while
 * the swarm has no leader. Only the resource usage requires a leader. The present and the history
 * are each read on a dedicated thread, which {@link #close} stops. This class is thread-safe.
 */
public final class Dashboard implements AutoCloseable {
  private static final String NO_OUTPUT =
      "this read-only dashboard does not show task output, because the output may contain secrets;"
          + " open the dashboard of the Engine API instead";

  private final Swarm swarm;
  private final boolean output;
  private final HistoryReader history;
  private final Loop loop;
  private final Frames frames;
  private final OutputReaders readers;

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
    this.loop = swarm.time().newLoop("swarm-" + swarm.name() + "-dashboard-live");
    this.frames = new Frames(swarm, output, loop);
    this.readers = new OutputReaders(swarm, loop);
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
        return history.overview(time(request));
      } else if (path.equals(List.of("state"))) {
        Instant at = time(request);
        return at == null
            ? frames.since(request.query().get("after", ""))
            : history.at(
                at, past -> Frame.of(past, true, false, Map.of()).since(null, swarm.time().now()));
      } else if (path.size() == 2 || path.size() == 3) {
        return answerAboutObject(request, time(request));
      }
    } catch (InvalidSpecException malformed) {
      return CompletableFuture.completedFuture(page(400, String.valueOf(malformed.getMessage())));
    } catch (SwarmException refused) {
      return CompletableFuture.completedFuture(Errors.response(refused));
    }
    return CompletableFuture.completedFuture(answerWithoutState(request, path));
  }

  /**
   * Handles a request for a task, service or node, such as {@code tasks/ID/history}. Errors in the
   * past are always reduced to their known causes, because the history lacks the secrets that must
   * be removed from them.
   */
  private CompletionStage<Response> answerAboutObject(Request request, @Nullable Instant at) {
    List<String> path = request.segments();
    Response unknown =
        page(404, path.get(0).replaceFirst("s$", "") + " " + path.get(1) + " not found");
    Id id = id(path.get(0), path.get(1));
    if (id == null) {
      return CompletableFuture.completedFuture(unknown);
    } else if (path.size() == 2) {
      return at == null
          ? CompletableFuture.completedFuture(
              dataOr(StatusJson.details(SwarmInternals.judgementsOf(swarm), id, output), unknown))
          : history.at(at, past -> dataOr(StatusJson.details(past, id, false), unknown));
    }
    return switch (path.get(2)) {
      case "usage" -> UsageJson.of(swarm, id);
      case "history" -> history.of(id, at);
      case "output" ->
          CompletableFuture.completedFuture(
              output ? dataOr(output(id, request, at), unknown) : page(403, NO_OUTPUT));
      default -> CompletableFuture.completedFuture(page(404, "page not found"));
    };
  }

  /** Returns the new lines of a task's output, or null if the task and its output are unknown. */
  private @Nullable ObjectNode output(Id id, Request request, @Nullable Instant until) {
    String seen = request.query().get("seen", "0");
    Check.of("Output")
        .that(seen.matches("[0-9]{1,18}"), "seen", seen, "a number of entries")
        .orThrow();
    ObjectNode news =
        id instanceof TaskId task
            ? readers.poll(task, request.query().get("reader", ""), Long.parseLong(seen))
            : null;
    return news == null && swarm.knownView().object(id) instanceof Task task
        ? readers.open(task, until)
        : news;
  }

  private static @Nullable Id id(String kind, String text) {
    try {
      return switch (kind) {
        case "tasks" -> TaskId.parse(text);
        case "services" -> ServiceId.parse(text);
        case "nodes" -> NodeId.parse(text);
        default -> null;
      };
    } catch (InvalidSpecException noId) {
      return null;
    }
  }

  /**
   * Returns the past time that the query parameter {@code at} names. Returns null for the present,
   * which is also the nearest state to a time in the future.
   */
  private @Nullable Instant time(Request request) {
    String text = request.query().get("at");
    if (text == null) {
      return null;
    }
    try {
      Instant time = Instant.parse(text);
      return time.isAfter(swarm.time().now())
          ? null
          : time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time;
    } catch (DateTimeParseException malformed) {
      Check wrong = Check.of("History");
      wrong.that(false, "at", text, "a time such as 2026-01-31T12:00:00Z");
      throw new InvalidSpecException(wrong.faults());
    }
  }

  private Response answerWithoutState(Request request, List<String> path) {
    if (path.isEmpty()) {
      // The page's relative links require a trailing slash. The redirect is relative too, so it
      // preserves a path prefix that a reverse proxy has added.
      return request.isFolder() ? StaticFiles.of("index.html") : fromRoot();
    } else if (path.size() == 1 && StaticFiles.has(path.getFirst())) {
      return StaticFiles.of(path.getFirst());
    } else if (path.equals(List.of("warnings"))) {
      return warnings();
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

  private static Response dataOr(@Nullable JsonNode json, Response otherwise) {
    return json == null ? otherwise : data(json);
  }

  static Response data(JsonNode json) {
    return Response.of(200, "application/json", Json.bytes(json))
        .withHeader("Cache-Control", "no-store");
  }

  static Response page(int status, String text) {
    return Response.of(status, "text/plain; charset=utf-8", (text + "\n").getBytes(UTF_8));
  }

  /**
   * Stops the threads of this dashboard, and closes the logs that it follows. This method does not
   * close the swarm.
   */
  @Override
  public void close() {
    readers.close();
    loop.close();
    history.close();
  }
}

package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The routing table of the Engine API, from method and path to handler. No route can be added
 * without its {@link Permission}.
 */
public final class Routes {
  private final List<Route> routes = new ArrayList<>();
  private final Function<Request, @Nullable ApiException> refusals;

  /**
   * Creates an empty routing table.
   *
   * @param refusals returns a specific error for a request that matches no route, or null to use
   *     the generic 404 or 405
   */
  public Routes(Function<Request, @Nullable ApiException> refusals) {
    this.refusals = refusals;
  }

  /** A route handler that returns its response synchronously. */
  @FunctionalInterface
  public interface Handler extends Function<Call, Response> {}

  /**
   * A route handler that returns its response asynchronously, for example after the swarm has
   * committed a change.
   */
  @FunctionalInterface
  public interface AsyncHandler extends Function<Call, CompletionStage<Response>> {}

  /**
   * An entry of the routing table: an HTTP method, a path pattern such as {@code
   * /services/{id}/update}, the required permission, and the handler.
   */
  private record Route(
      String method, List<String> path, Permission permission, AsyncHandler handler) {

    @Nullable Map<String, String> match(Request request) {
      List<String> given = request.segments();
      // The variable {name...} can span several segments, because image references contain slashes.
      boolean open = path.size() > 1 && path.get(1).equals("{name...}");
      if (open ? given.size() < path.size() : given.size() != path.size()) {
        return null;
      }
      Map<String, String> variables = new HashMap<>();
      int extra = given.size() - path.size();
      int at = 0;
      for (String part : path) {
        if (part.equals("{name...}")) {
          variables.put("name", String.join("/", given.subList(at, at + 1 + extra)));
          at += 1 + extra;
          continue;
        }
        if (part.startsWith("{")) {
          variables.put(part.substring(1, part.length() - 1), given.get(at));
        } else if (!part.equals(given.get(at))) {
          return null;
        }
        at++;
      }
      return variables;
    }
  }

  public Routes get(String path, Permission permission, Handler handler) {
    return addAsync(
        "GET", path, permission, call -> CompletableFuture.completedFuture(handler.apply(call)));
  }

  public Routes post(String path, Permission permission, Handler handler) {
    return addAsync(
        "POST", path, permission, call -> CompletableFuture.completedFuture(handler.apply(call)));
  }

  public Routes addAsync(String method, String path, Permission permission, AsyncHandler handler) {
    routes.add(new Route(method, List.of(path.substring(1).split("/")), permission, handler));
    return this;
  }

  /**
   * Returns the permission that each route requires, keyed by method and path, such as {@code GET
   * /services/{id}}.
   */
  public Map<String, Permission> permissions() {
    Map<String, Permission> all = new LinkedHashMap<>();
    routes.forEach(
        each -> all.put(each.method() + " /" + String.join("/", each.path()), each.permission()));
    return all;
  }

  /**
   * Finds the route that matches a request, and runs its handler on behalf of the caller.
   *
   * @param granted the highest permission that the caller has
   * @throws ApiException 403 if the route requires a higher permission. If no route matches, the
   *     status is normally 404 or 405.
   */
  public CompletionStage<Response> answer(
      Request request, ApiVersion version, Permission granted, String caller) {
    boolean pathKnown = false;
    for (Route route : routes) {
      Map<String, String> variables = route.match(request);
      if (variables != null) {
        if (route.method().equals(request.method())) {
          route.permission().require(granted, request);
          Call call = new Call(request, version, variables, caller);
          return call.asCaller(() -> route.handler().apply(call));
        }
        pathKnown = true;
      }
    }
    ApiException refusal = refusals.apply(request);
    if (refusal != null) {
      throw refusal;
    }
    throw pathKnown
        ? new ApiException(
            405, "the method " + request.method() + " is not allowed for " + request.path())
        : new ApiException(404, "page not found");
  }
}

package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.http.Query;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.store.internal.Actor;
import java.util.Map;
import java.util.function.Supplier;

/**
 * An HTTP request that has been matched to a route.
 *
 * @param request the request, without the version prefix of its path
 * @param version the API version that the client uses
 * @param variables the values of the route's path variables, by name
 * @param caller the name of the client on whose behalf the request runs, or an empty string for the
 *     application itself
 */
public record Call(
    Request request, ApiVersion version, Map<String, String> variables, String caller) {
  private static final String VERSION = "version";

  /** Returns a copy of this call with another request. */
  public Call with(Request changed) {
    return new Call(changed, version, variables, caller);
  }

  /**
   * Runs work on behalf of this call's client. A handler that continues on another thread needs
   * this method, because the caller's name is thread-local.
   */
  public <T> T asCaller(Supplier<T> work) {
    return Actor.as(caller, work);
  }

  public String variable(String name) {
    String value = variables.get(name);
    if (value == null) {
      throw new IllegalArgumentException("the route has no variable " + name);
    }
    return value;
  }

  public Query query() {
    return request.query();
  }

  /** Parses the request body as a JSON object. */
  public Fields body() {
    String type = request.header("Content-Type");
    if (request.body().length > 0 && (type == null || !type.startsWith("application/json"))) {
      throw new ApiException(
          400,
          "unsupported Content-Type header ("
              + (type == null ? "" : type)
              + "): must be 'application/json'");
    }
    Fields fields = Json.read(request.body());
    if (!query().get(VERSION, "").isEmpty()) {
      // Ignores the version field, because the dockerode client repeats the query parameters in the
      // body.
      fields.skip(VERSION);
    }
    return fields;
  }

  /**
   * Returns the {@code version} query parameter, which an update must send for optimistic
   * concurrency control.
   *
   * @param kind the kind of object being updated, for the error message
   */
  public long objectVersion(String kind) {
    String text = query().get(VERSION, "");
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException malformed) {
      throw new ApiException(
          400,
          "invalid "
              + kind
              + " version '"
              + text
              + "': set the query parameter version to the Version.Index that inspecting the "
              + kind
              + " returns");
    }
  }

  /**
   * Returns an integer query parameter, or 0 if the parameter is absent.
   *
   * @throws ApiException 400 if the value is not an integer
   */
  public long count(String parameter) {
    String text = query().get(parameter, "");
    try {
      return text.isEmpty() ? 0 : Long.parseLong(text);
    } catch (NumberFormatException malformed) {
      throw new ApiException(
          400, "invalid value '" + text + "' for " + parameter + ": give a whole number");
    }
  }

  public Filters filters(String... known) {
    return Filters.parse(query().get("filters", ""), known);
  }
}

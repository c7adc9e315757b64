package io.swarm4j.engine.internal;

import io.swarm4j.engine.http.Query;
import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.json.Fields;
import io.swarm4j.engine.json.Json;
import io.swarm4j.store.Actor;
import java.util.Map;
import java.util.function.Supplier;

/**
 * An HTTP request that was matched to its route.
 *
 * @param request the request
 * @param version the version that the client speaks
 * @param variables parts of the path by the names that the route gives them
 * @param caller on whose behalf it is made; empty for the program itself
 */
public record Call(
    Request request, ApiVersion version, Map<String, String> variables, String caller) {
  private static final String VERSION = "version";

  /** The same call with a changed request. */
  public Call with(Request changed) {
    return new Call(changed, version, variables, caller);
  }

  /** Asks the swarm in the caller's name, on whichever thread a handler has continued. */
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

  /** The body as a JSON object. */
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
      fields.skip(VERSION); // dockerode repeats the query in the body
    }
    return fields;
  }

  /** The version of the object that the client has seen, as updates must give it. */
  public long objectVersion(String kind) {
    String text = query().get(VERSION, "");
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException malformed) {
      throw new ApiException(
          400, "invalid " + kind + " version '" + text + "': give the number in Version.Index");
    }
  }

  /**
   * A whole number of the query, 0 if it is absent.
   *
   * @throws ApiException 400 if it is none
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

package io.swarm4j.engine.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.json.Json;

/** Factories for the common responses of the Engine API. */
public final class Answers {
  private Answers() {}

  public static Response json(JsonNode tree) {
    return json(200, tree);
  }

  public static Response json(int status, JsonNode tree) {
    return Response.of(status, "application/json", Json.bytes(tree));
  }

  /** Lines for people. */
  public static Response text(String text) {
    return Response.of(200, "text/plain; charset=utf-8", (text + "\n").getBytes(UTF_8));
  }

  /** Done, nothing to say; an empty 200. */
  public static Response done() {
    return Response.empty(200);
  }

  /** Done, nothing to say; 204. */
  public static Response noContent() {
    return Response.empty(204);
  }
}

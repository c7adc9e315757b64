package io.swarm4j.engine.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import java.util.List;
import java.util.function.Function;

/** Factories for the common responses of the Engine API. */
public final class Answers {
  private Answers() {}

  public static Response json(JsonNode tree) {
    return json(200, tree);
  }

  public static Response json(int status, JsonNode tree) {
    return Response.of(status, "application/json", Json.bytes(tree));
  }

  /**
   * Returns a JSON array response that is streamed if it is large. {@code form} converts each item,
   * and may be called later on any thread.
   */
  public static <T> Response list(List<T> items, Function<T, ? extends JsonNode> form) {
    return texts(items, item -> Json.bytes(form.apply(item)));
  }

  /**
   * Returns a JSON array response that is streamed if it is large. {@code form} serializes each
   * item as JSON that ends with a newline.
   */
  public static <T> Response texts(List<T> items, Function<T, byte[]> form) {
    return JsonArrayStream.of(items, form);
  }

  /** Returns a plain-text response with status 200, and appends a newline to the text. */
  public static Response text(String text) {
    return Response.of(200, "text/plain; charset=utf-8", (text + "\n").getBytes(UTF_8));
  }

  /** Returns an empty response with status 200. */
  public static Response done() {
    return Response.empty(200);
  }

  /** Returns an empty response with status 204. */
  public static Response noContent() {
    return Response.empty(204);
  }
}

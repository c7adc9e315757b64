package io.swarm4j.engine.internal;

import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import java.io.ByteArrayOutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a JSON array only as fast as the client reads it. A list response can be much larger than
 * the swarm's state, because each task repeats the spec of its service.
 */
final class JsonArrayStream<T> {
  private static final Logger LOG = LoggerFactory.getLogger(JsonArrayStream.class);
  private static final String JSON = "application/json";
  private static final int CHUNK = 64 << 10;
  private static final byte[] END = {']', '\n'};

  private final Iterator<T> rest;
  private final Function<T, byte[]> form;
  private boolean begun;
  private volatile boolean ended;

  private JsonArrayStream(List<T> items, Function<T, byte[]> form) {
    this.rest = items.iterator();
    this.form = form;
  }

  /**
   * Returns a response whose body is a JSON array of the items. An array that fits in one chunk is
   * returned as a complete body. For a larger array, the partly serialized chunk is discarded, and
   * all items are streamed once the client is ready to read.
   *
   * @param form serializes an item as JSON that ends with a newline
   */
  static <T> Response of(List<T> items, Function<T, byte[]> form) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    JsonArrayStream<T> trial = new JsonArrayStream<>(items, form);
    if (trial.fill(text) != null || trial.rest.hasNext()) {
      return new Response.Streamed(
          200, Map.of("Content-Type", JSON), new JsonArrayStream<>(items, form)::start);
    }
    text.writeBytes(END);
    return Response.of(200, JSON, text.toByteArray());
  }

  private void start(Sink sink) {
    sink.whenEnded(() -> ended = true);
    sink.whenReady(() -> send(sink));
  }

  /**
   * Appends elements to the chunk until the chunk is full. An element that is larger than a chunk
   * is returned instead, and the caller must write it after the chunk. Returns null otherwise.
   */
  private byte @Nullable [] fill(ByteArrayOutputStream chunk) {
    if (!begun && !rest.hasNext()) {
      chunk.write('[');
    }
    while (chunk.size() < CHUNK && rest.hasNext()) {
      chunk.write(begun ? ',' : '[');
      begun = true;
      byte[] element = form.apply(rest.next());
      if (element.length > CHUNK) {
        return element;
      }
      chunk.write(element, 0, element.length - 1);
    }
    return null;
  }

  private void send(Sink sink) {
    if (ended) {
      return;
    }
    try {
      ByteArrayOutputStream chunk = new ByteArrayOutputStream();
      byte[] large = fill(chunk);
      sink.write(chunk.toByteArray());
      if (large != null) {
        sink.write(large);
      }
    } catch (RuntimeException fault) {
      LOG.error(
          "a list response of the Engine API could not be written; the connection is closed",
          fault);
      sink.abort();
      return;
    }
    if (rest.hasNext()) {
      sink.whenReady(() -> send(sink));
    } else {
      sink.write(END);
      sink.end();
    }
  }
}

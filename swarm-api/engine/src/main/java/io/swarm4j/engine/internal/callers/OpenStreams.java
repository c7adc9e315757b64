package io.swarm4j.engine.internal.callers;

import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.http.Sink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The streams of callers, by what allowed them, so that they can end with it. Thread-safe. */
final class OpenStreams {
  private final Map<Grant, Set<Sink>> streams = new HashMap<>();

  /** A credential, and who it stood for when a stream began. */
  record Grant(Credential credential, Identity identity) {}

  /** The same response; if it is a stream, {@code begun} gets its sink before its source does. */
  static Response observed(Response response, Consumer<Sink> begun) {
    if (response instanceof Response.Streamed streamed) {
      return new Response.Streamed(
          streamed.status(),
          streamed.headers(),
          sink -> {
            begun.accept(sink);
            streamed.source().start(sink);
          });
    } else if (response instanceof Response.TakenOver taken) {
      return new Response.TakenOver(
          taken.headers(),
          sink -> {
            begun.accept(sink);
            return taken.takeover().start(sink);
          });
    }
    return response;
  }

  /** Keeps a stream until it ends. */
  synchronized void add(Grant grant, Sink sink) {
    streams.computeIfAbsent(grant, any -> new HashSet<>()).add(sink);
    sink.whenEnded(() -> remove(grant, sink));
  }

  private synchronized void remove(Grant grant, Sink sink) {
    streams.computeIfPresent(
        grant, (same, sinks) -> sinks.remove(sink) && sinks.isEmpty() ? null : sinks);
  }

  /** Those that have streams. */
  synchronized List<Grant> grants() {
    return new ArrayList<>(streams.keySet());
  }

  /** Cuts off all streams of a grant. */
  void abort(Grant grant) {
    Set<Sink> sinks;
    synchronized (this) {
      sinks = streams.remove(grant);
    }
    if (sinks != null) {
      sinks.forEach(Sink::abort);
    }
  }
}

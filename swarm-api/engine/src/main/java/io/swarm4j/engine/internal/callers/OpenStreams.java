package io.swarm4j.engine.internal.callers;

import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks the open streams of callers by credential, so that the streams can be aborted when the
 * credential becomes invalid. This class is thread-safe.
 */
final class OpenStreams {
  private final Map<Grant, Set<Sink>> streams = new HashMap<>();

  /** A credential, and the identity that it resolved to when a stream was opened. */
  record Grant(Credential credential, Identity identity) {}

  /**
   * Wraps a response so that the callback {@code begun} receives the response's output sink just
   * before streaming starts. This applies to responses that stream their body or take over the
   * connection. A response whose body is already complete is returned unchanged.
   */
  static Response observed(Response response, Consumer<Sink> begun) {
    return switch (response) {
      case Response.Streamed streamed ->
          new Response.Streamed(
              streamed.status(),
              streamed.headers(),
              sink -> {
                begun.accept(sink);
                streamed.source().start(sink);
              });
      case Response.TakenOver taken ->
          new Response.TakenOver(
              taken.headers(),
              sink -> {
                begun.accept(sink);
                return taken.takeover().start(sink);
              });
      case Response.Whole _ -> response;
    };
  }

  /**
   * Tracks an open stream until it ends, so that {@link #abort} can find it. The grant consists of
   * the credential with which the stream was opened and the identity of the caller.
   */
  synchronized void add(Grant grant, Sink sink) {
    streams.computeIfAbsent(grant, _ -> new HashSet<>()).add(sink);
    sink.whenEnded(() -> remove(grant, sink));
  }

  private synchronized void remove(Grant grant, Sink sink) {
    streams.computeIfPresent(
        grant, (_, sinks) -> sinks.remove(sink) && sinks.isEmpty() ? null : sinks);
  }

  /**
   * Returns the clients that currently have open streams. Each element is a distinct combination of
   * a credential and a caller identity.
   */
  synchronized List<Grant> grants() {
    return new ArrayList<>(streams.keySet());
  }

  /**
   * Aborts all open streams that a caller has opened with the credential and the identity in {@code
   * grant}.
   */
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

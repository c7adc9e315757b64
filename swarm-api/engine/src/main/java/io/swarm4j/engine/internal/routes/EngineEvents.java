package io.swarm4j.engine.internal.routes;

import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.time.internal.Backoff;
import io.swarm4j.time.internal.Callbacks;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the events of the node's container engine to one client of {@code /events}. If the
 * engine's stream breaks, it is resumed after the last event. This class is thread-safe.
 */
final class EngineEvents {
  private static final Logger LOG = LoggerFactory.getLogger(LocalEngine.class);
  private static final Pattern TIME = Pattern.compile("\"timeNano\":(\\d{1,19})");

  private final LocalEngine engine;
  private final Call call;
  private final UnaryOperator<byte[]> edit;
  private final Sink sink;
  private final Backoff backoff = Backoff.doubling(Duration.ofMillis(200), Duration.ofSeconds(10));
  private volatile @Nullable Instant last;
  private volatile boolean ended;

  /**
   * Creates a forwarder that has not begun.
   *
   * @param edit returns the bytes to write for an event
   */
  EngineEvents(LocalEngine engine, Call call, UnaryOperator<byte[]> edit, Sink sink) {
    this.engine = engine;
    this.call = call;
    this.edit = edit;
    this.sink = sink;
    sink.whenEnded(() -> ended = true);
  }

  /**
   * Forwards past events, and ends the response. The response is aborted if it would have only some
   * of the engine's events.
   */
  void replay() {
    Callbacks.whenComplete(
        engine.events(call, this::pass, sink),
        (_, failure) -> {
          warnOf(failure);
          if (failure != null && last != null) {
            sink.abort();
          } else {
            sink.end();
          }
        });
  }

  /**
   * Forwards events until the response ends.
   *
   * @param from the time from which the client wants events
   */
  void follow(Instant from) {
    Callbacks.whenComplete(
        engine.events(call, this::pass, sink),
        (_, failure) -> {
          warnOf(failure);
          resumeLater(from);
        });
  }

  private static void warnOf(@Nullable Throwable failure) {
    if (failure != null) {
      LOG.warn(
          "an event stream omits the events of this node's container engine: {}",
          failure.getMessage());
    }
  }

  private synchronized void resumeLater(Instant from) {
    engine.later(
        backoff.next(),
        () -> {
          if (!ended) {
            Instant known = last;
            Instant since = known == null ? from : known.plusNanos(1);
            String text =
                String.format(Locale.ROOT, "%d.%09d", since.getEpochSecond(), since.getNano());
            Callbacks.whenComplete(
                engine.events(
                    call.with(call.request().withParameter("since", text)), this::pass, sink),
                (_, _) -> resumeLater(from));
          }
        });
  }

  private synchronized byte[] pass(byte[] line) {
    Matcher time = TIME.matcher(new String(line, StandardCharsets.ISO_8859_1));
    if (time.find()) {
      last = Instant.EPOCH.plusNanos(Long.parseLong(time.group(1)));
      backoff.reset();
    }
    return edit.apply(line);
  }
}

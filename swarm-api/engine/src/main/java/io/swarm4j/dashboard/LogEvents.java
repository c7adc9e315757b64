package io.swarm4j.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.http.Sink;
import io.swarm4j.engine.json.Json;
import io.swarm4j.internal.Closeables;
import io.swarm4j.model.Task;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Streams the output of a task as server-sent events: first the most recent lines, then new lines
 * as the task writes them.
 */
final class LogEvents implements LogReceiver {
  private static final int LAST_LINES = 200;

  private final Sink sink;

  private LogEvents(Sink sink) {
    this.sink = sink;
  }

  static Response of(Swarm swarm, Task task) {
    Swarm own = task.scope().equals(swarm.scope()) ? swarm : swarm.scopes().open(task.scope());
    LogQuery query = LogQuery.builder().follow(true).tail(LAST_LINES).build();
    return new Response.Streamed(
        200,
        Map.of("Content-Type", "text/event-stream", "Cache-Control", "no-store"),
        sink -> {
          AutoCloseable reading =
              own.tasks().logs(task.id().toString(), query, new LogEvents(sink));
          sink.whenEnded(() -> Closeables.quietly(reading));
        });
  }

  @Override
  public void entry(LogEntry entry) {
    send(
        "line",
        Json.object()
            .put("at", Json.time(entry.at()))
            .put("stream", entry.stream().name().toLowerCase(Locale.ROOT))
            .put("text", entry.text()));
  }

  @Override
  public void gap(LogGap gap) {
    send("gap", Json.object().put("text", gap.text()));
  }

  @Override
  public void end(List<LogGap> gaps) {
    send("end", Json.object());
    sink.end();
  }

  private void send(String name, ObjectNode data) {
    if (!sink.write(StateJson.event(name, data))) {
      sink.awaitReady();
    }
  }
}

package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.READ;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.HeapUse;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogQueryBuilder;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /services/{id}/logs}, {@code /tasks/{id}/logs} and {@code /containers/{id}/logs}.
 */
public final class LogRoutes {
  private static final String MULTIPLEXED = "application/vnd.docker.multiplexed-stream";
  private static final String RAW = "application/vnd.docker.raw-stream";

  private final Access access;

  public LogRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .get("/services/{id}/logs", READ, this::ofService)
        .get("/tasks/{id}/logs", READ, this::ofTask)
        .get("/containers/{id}/logs", READ, this::ofContainer);
  }

  private Response ofService(Call call) {
    Swarm swarm = access.swarm();
    Service service = swarm.services().get(call.variable("id"));
    String id = service.id().toString();
    requireTail(call);
    LogQuery query = query(call);
    LogFormat format = format(call, service.spec().task().container().tty());
    return stream(
        call,
        format,
        sink ->
            swarm
                .services()
                .logs(id, query, new LogSender(sink, format, service.id(), swarm.time())));
  }

  private Response ofTask(Call call) {
    Swarm swarm = access.swarm();
    Task task = swarm.tasks().get(call.variable("id"));
    requireTail(call);
    return ofTask(call, swarm, task);
  }

  /**
   * Rejects an invalid {@code tail} parameter. Docker does this for service and task logs, whereas
   * for container logs it sends all lines.
   */
  private static void requireTail(Call call) {
    if (!call.query().get("tail", "all").matches("|all|\\d{1,9}")) {
      throw new ApiException(400, "tail value must be a positive integer or \"all\"");
    }
  }

  private Response ofContainer(Call call) {
    Swarm swarm = access.local();
    return ofTask(call, swarm, TaskContainers.of(access).find(call.variable("id")));
  }

  private Response ofTask(Call call, Swarm swarm, Task task) {
    LogQuery query = query(call);
    LogFormat format = format(call, swarm.view().specOf(task).task().container().tty());
    return stream(
        call,
        format,
        sink ->
            swarm
                .tasks()
                .logs(
                    task.id().toString(),
                    query,
                    new LogSender(sink, format, task.serviceId(), swarm.time())));
  }

  private static LogQuery query(Call call) {
    boolean stdout = call.query().flag("stdout");
    boolean stderr = call.query().flag("stderr");
    if (!stdout && !stderr) {
      throw new ApiException(400, "Bad parameters: you must choose at least one stream");
    }
    LogQueryBuilder query =
        LogQuery.builder().follow(call.query().flag("follow")).stdout(stdout).stderr(stderr);
    var since = Timestamps.parse(call.query().get("since"), "since");
    if (since != null) {
      query.since(since);
    }
    var until = Timestamps.parse(call.query().get("until"), "until");
    if (until != null) {
      query.until(until);
    }
    String tail = call.query().get("tail", "all");
    if (!tail.equals("all") && tail.matches("\\d{1,9}")) {
      query.tail(Integer.parseInt(tail));
    }
    return query.build();
  }

  private static LogFormat format(Call call, boolean tty) {
    return new LogFormat(!tty, call.query().flag("timestamps"), call.query().flag("details"));
  }

  private static Response stream(
      Call call, LogFormat format, Function<Sink, AutoCloseable> reading) {
    boolean named = call.version().isAtLeast(1, 42);
    return new Response.Streamed(
        200,
        Map.of("Content-Type", format.frames() && named ? MULTIPLEXED : RAW),
        new ReadingSource(reading));
  }

  /**
   * The body of a streamed log response. It opens the log subscription when the response starts,
   * closes it when the response ends, and reports the subscription's heap usage.
   */
  private static final class ReadingSource implements Response.Source, HeapUse {
    private final Function<Sink, AutoCloseable> reading;
    private volatile @Nullable AutoCloseable open;

    ReadingSource(Function<Sink, AutoCloseable> reading) {
      this.reading = reading;
    }

    @Override
    public void start(Sink sink) {
      open = reading.apply(sink);
      sink.whenEnded(() -> Closeables.quietly(open));
    }

    @Override
    public long heapBytes() {
      return HeapUse.of(open);
    }
  }
}

package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.READ;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.PerSwarm;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageReport;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /containers/{id}/stats} for tasks on any node, based on the swarm's resource usage
 * reports.
 */
public final class StatsRoute {
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final String NEVER = "0001-01-01T00:00:00Z";
  private static final long NANOS_PER_CPU = 1_000_000_000;

  private final Access access;
  private final PerSwarm<Loop> timers;

  public StatsRoute(Access access, PerSwarm<Loop> timers) {
    this.access = access;
    this.timers = timers;
  }

  public void addTo(Routes routes) {
    routes.addAsync("GET", "/containers/{id}/stats", READ, this::stats);
  }

  private CompletionStage<Response> stats(Call call) {
    boolean stream = call.query().get("stream") == null || call.query().flag("stream");
    boolean oneShot = call.query().flag("one-shot");
    if (stream && oneShot) {
      throw new ApiException(400, "cannot have stream=true and one-shot=true");
    }
    TaskContainers containers = TaskContainers.of(access);
    Reading reading = new Reading(containers, containers.find(call.variable("id")), call);
    return reading
        .sample()
        .thenCompose(first -> {
          if (stream) {
            return CompletableFuture.completedFuture(
                new Response.Streamed(
                    200,
                    Map.of("Content-Type", "application/json"),
                    sink -> reading.start(sink, first)));
          } else if (oneShot) {
            return CompletableFuture.completedFuture(Answers.json(reading.json(null, first)));
          }
          return reading.next().thenApply(second -> Answers.json(reading.json(first, second)));
        });
  }

  /**
   * Samples the resource usage of one task for one client, and formats the samples as Docker's
   * statistics.
   */
  private final class Reading {
    private final Swarm swarm = access.member();
    private final Loop loop = timers.get();
    private final Task task;
    private final String name;
    private final boolean namesSystem;
    private final long cpus;
    private final long memoryLimit;
    private volatile boolean ended;

    Reading(TaskContainers containers, Task task, Call call) {
      this.task = task;
      this.name = containers.name(task);
      this.namesSystem = call.version().hasAdditionsOf(52);
      Node node = containers.view().node(Objects.requireNonNull(task.nodeId()));
      Resources machine = node == null ? Resources.NONE : node.description().resources();
      Resources limits = containers.view().specOf(task).task().resources().limits();
      this.cpus = Math.max(1, machine.nanoCpus() / NANOS_PER_CPU);
      this.memoryLimit =
          limits != null && limits.memoryBytes() > 0 ? limits.memoryBytes() : machine.memoryBytes();
    }

    CompletionStage<UsageReport> sample() {
      return swarm
          .tasks()
          .usageAsync(task.id().toString())
          .thenApply(report -> {
            if (!report.isComplete()) {
              String why = report.missing().getFirst().reason();
              throw new ApiException(
                  503, "the statistics of container " + name + " are not available: " + why);
            }
            return report;
          });
    }

    CompletionStage<UsageReport> next() {
      CompletableFuture<Void> due = new CompletableFuture<>();
      loop.schedule(PERIOD, () -> due.complete(null));
      return due.thenCompose(_ -> sample());
    }

    void start(Sink sink, UsageReport first) {
      sink.whenEnded(() -> ended = true);
      write(sink, null, first);
    }

    private void write(Sink sink, @Nullable UsageReport before, UsageReport now) {
      sink.write((json(before, now) + "\n").getBytes(UTF_8));
      sink.whenReady(() -> follow(sink, now));
    }

    /**
     * Streams the next sample after {@link #PERIOD}. A failed sample is skipped, for example during
     * a leader election. The stream ends when the task no longer exists.
     */
    private void follow(Sink sink, UsageReport last) {
      next()
          .whenComplete((report, failure) -> {
            if (ended || (failure != null && failure.getCause() instanceof NotFoundException)) {
              sink.end();
            } else if (failure != null) {
              follow(sink, last);
            } else {
              write(sink, last, report);
            }
          });
    }

    ObjectNode json(@Nullable UsageReport before, UsageReport now) {
      ObjectNode json = Json.object().put("name", "/" + name).put("id", TaskContainers.id(task));
      if (namesSystem) {
        json.put("os_type", "linux");
      }
      json.put("read", now.at().toString());
      json.put("preread", before == null ? NEVER : before.at().toString());
      json.putObject("pids_stats").put("current", now.total().processes());
      json.putObject("blkio_stats");
      json.put("num_procs", 0).putObject("storage_stats");
      json.set("cpu_stats", cpu(now));
      json.set("precpu_stats", cpu(before));
      json.putObject("memory_stats")
          .put("usage", now.total().memoryBytes())
          .put("limit", memoryLimit)
          .putObject("stats");
      return json;
    }

    /**
     * Returns the CPU statistics of a sample. Clients divide the task's CPU time by the system's
     * CPU time and multiply by the number of CPUs, so the system time is reported as the elapsed
     * time multiplied by the number of CPUs.
     */
    private ObjectNode cpu(@Nullable UsageReport report) {
      ObjectNode json = Json.object();
      json.putObject("cpu_usage")
          .put("total_usage", report == null ? 0 : report.total().cpu().toNanos());
      if (report != null) {
        Duration age = Duration.between(task.meta().createdAt(), report.at()).abs();
        json.put("system_cpu_usage", age.toNanos() * cpus).put("online_cpus", cpus);
      }
      return json;
    }
  }
}

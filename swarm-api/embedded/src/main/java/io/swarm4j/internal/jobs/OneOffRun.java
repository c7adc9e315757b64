package io.swarm4j.internal.jobs;

import io.swarm4j.ExecResult;
import io.swarm4j.Services;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.LogSink;
import io.swarm4j.internal.calls.CollectedOutput;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.services.ServicesApi;
import io.swarm4j.internal.services.TasksApi;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs one task as a job of its own, collects its output, and removes the job. */
final class OneOffRun implements LogReceiver {

  private static final int MAX_NAME = 54;

  /** How long the end of the log and the removal may take beyond the stop grace period. */
  private static final Duration CLEANUP = Duration.ofSeconds(30);

  private final CollectedOutput collected =
      new CollectedOutput("let the task write to a volume, or create a job and follow its log");
  private final ExecStreams streams = collected.streams();
  private final CompletableFuture<List<LogGap>> ended = new CompletableFuture<>();

  private OneOffRun() {}

  static ExecResult run(Host host, ServiceSpec spec, Duration timeout) {
    UpdateCall.refuseBlocking();
    String suffix = HexFormat.of().toHexDigits(host.requestIds().nextRandom(), 8);
    // The deadline also ends the task if this process dies.
    ServiceSpec job =
        spec.withName(
                spec.name().substring(0, Math.min(spec.name().length(), MAX_NAME)) + "-" + suffix)
            .withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withRestart(RestartPolicy.RestartCondition.NONE)
            .withJob(JobPolicy.builder().deadline(timeout).build());
    Services services = new ServicesApi(host, host.registry(), false);
    CompletionStage<Service> creation = services.createAsync(job);
    Duration cleanup = CLEANUP.plus(job.task().container().effectiveStopGrace());
    try {
      return follow(host, host.join(creation).id(), job.name(), timeout, cleanup);
    } finally {
      boolean interrupted = Thread.interrupted();
      try {
        // An interrupt may have ended the wait for the creation, which then goes on.
        ServiceId id = host.join(creation).id();
        services.remove(id.toString());
        await(host, view -> view.service(id) == null, cleanup);
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  /** Follows the log of each attempt from its start, because the engine may rotate it. */
  private static ExecResult follow(
      Host host, ServiceId id, String name, Duration timeout, Duration cleanup) {
    Set<TaskId> followed = new HashSet<>();
    Function<View, Optional<Task>> next =
        view ->
            view.tasksOf(id).stream()
                .filter(task -> !followed.contains(task.id()) && hasStarted(task))
                .findFirst();
    while (await(
        host,
        view -> next.apply(view).isPresent() || endedRun(view, id) != null,
        timeout.plus(cleanup))) {
      Task task = next.apply(host.known()).orElse(null);
      if (task == null) {
        break;
      }
      followed.add(task.id());
      OneOffRun log = new OneOffRun();
      AutoCloseable reading = new TasksApi(host).logs(task.id().toString(), LogQuery.FOLLOW, log);
      try {
        CompletionStage<Boolean> settled =
            host.watches()
                .awaitAsync(
                    view -> next.apply(view).isPresent() || endedRun(view, id) != null,
                    timeout.plus(cleanup));
        // The log can fail the run early, but its end does not mean that the run has ended.
        CompletableFuture<Boolean> decided = new CompletableFuture<>();
        Callbacks.thenAccept(settled, decided::complete);
        var _ =
            log.ended.exceptionally(tooLong -> {
              decided.completeExceptionally(tooLong);
              return List.of();
            });
        host.waiting().joinTimed(decided, timeout.plus(cleanup));
        JobRun run = endedRun(host.known(), id);
        Task last = Objects.requireNonNullElse(host.known().task(task.id()), task);
        Integer code =
            last.status().container() == null ? null : last.status().container().exitCode();
        if (run != null
            && next.apply(host.known()).isEmpty()
            && code != null
            && (run.state() == JobRun.State.COMPLETED || run.state() == JobRun.State.FAILED)) {
          return log.result(host, name, code, cleanup);
        }
      } finally {
        Closeables.quietly(reading);
        log.collected.close();
      }
    }
    JobRun run = endedRun(host.known(), id);
    throw new ConflictException(
        run == null || run.state() == JobRun.State.TIMED_OUT
            ? name
                + " has not ended within "
                + Durations.exact(timeout)
                + ", and is stopped"
                + causes(host.known(), id)
            : name + " has not run to its end: " + run.message() + causes(host.known(), id));
  }

  private static boolean hasStarted(Task task) {
    return task.state() == TaskState.RUNNING
        || (task.state().isTerminal()
            && task.status().container() != null
            && task.status().container().exitCode() != null);
  }

  private static String causes(View view, ServiceId id) {
    return view.tasksOf(id).stream()
        .map(task -> task.status().err())
        .filter(err -> !err.isEmpty())
        .distinct()
        .map(err -> "; " + err)
        .collect(Collectors.joining());
  }

  private static @Nullable JobRun endedRun(View view, ServiceId id) {
    Service service = view.service(id);
    JobRun run = service == null || service.job() == null ? null : service.job().latest();
    return run == null || run.isActive() ? null : run;
  }

  private static boolean await(Host host, Predicate<View> condition, Duration limit) {
    return host.waiting().joinTimed(host.watches().awaitAsync(condition, limit), limit);
  }

  private ExecResult result(Host host, String name, int code, Duration limit) {
    List<LogGap> gaps = host.waiting().join(ended, limit);
    if (!gaps.isEmpty()) {
      throw new UnavailableException(
          name
              + " has exited with code "
              + code
              + ", but a part of its output is lost: "
              + gaps.getFirst().text());
    }
    return collected.result(code);
  }

  @Override
  public void entry(LogEntry entry) {
    OutputStream stream =
        entry.stream() == LogSink.Stream.STDERR ? streams.stderr() : streams.stdout();
    try {
      stream.write(entry.bytes());
      stream.write('\n');
    } catch (IOException full) {
      ended.completeExceptionally(
          new ConflictException("the task is stopped because of its output: " + full.getMessage()));
    }
  }

  @Override
  public void end(List<LogGap> gaps) {
    ended.complete(gaps);
  }
}

package io.swarm4j.internal.api;

import io.swarm4j.Workers;
import io.swarm4j.assembly.internal.RequestContext;
import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.Waiting;
import io.swarm4j.internal.workers.DeclaredServices;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.orchestrator.JobWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts one run of a job and waits for its result.
 *
 * <p>The run is tagged with the id of this call, so the start request can be retried safely when
 * its response is lost. The call inspects every commit, because a busy job soon discards its
 * finished runs. The mutable state is confined to the watch loop.
 */
final class JobCall {
  private static final int MAX_PARAMETER_BYTES = 4 * 1024;
  private static final Duration RETRY = Duration.ofMillis(100);

  private final Host host;
  private final Loop loop;
  private final String job;
  private final Map<String, String> parameters;
  private final String id;
  private final RequestContext context;
  private final CompletableFuture<String> result = new CompletableFuture<>();
  private volatile @Nullable ServiceId service;
  private @Nullable AutoCloseable watch;
  private Step step = Step.WAITING;
  private boolean changedMeanwhile;
  private long seen;
  private int iteration;
  private String obstacle = "no leader has answered";

  private enum Step {
    WAITING,
    REQUESTING,
    STARTED
  }

  private JobCall(Host host, RequestContext context, String job, Map<String, String> parameters) {
    this.host = host;
    this.context = context;
    this.loop = host.watches().loop();
    this.job = job;
    this.parameters = Map.copyOf(parameters);
    this.id = Long.toHexString(host.options().time().newChance().nextLong());
  }

  static CompletionStage<String> begin(
      Host host,
      RequestContext context,
      String job,
      Map<String, String> parameters,
      Duration timeout) {
    JobCall call = new JobCall(host, context, job, parameters);
    int bytes = call.parameters.values().stream().mapToInt(text -> Payload.of(text).size()).sum();
    Check.of("Jobs")
        .duration(timeout, "timeout")
        .that(
            bytes <= MAX_PARAMETER_BYTES,
            "parameters",
            bytes + " bytes",
            "at most " + MAX_PARAMETER_BYTES + " bytes; store more elsewhere, and pass its address")
        .orThrow();
    host.watches().untilClosed(call.result);
    if (!call.result.isDone()) {
      Timer limit = call.loop.schedule(timeout, () -> call.giveUp(timeout));
      var unused = call.result.whenComplete((done, failure) -> call.end(limit));
      call.loop.execute(call::request);
    }
    return call.result;
  }

  private void end(Timer limit) {
    limit.cancel();
    loop.execute(
        () -> {
          if (watch != null) {
            Closeables.quietly(watch);
          }
        });
  }

  private void request() {
    if (result.isDone() || context.isAbandoned() || step != Step.WAITING) {
      return;
    }
    step = Step.REQUESTING;
    changedMeanwhile = false;
    try {
      if (watch == null) {
        watch =
            EndlessWatch.begin(
                host.state(),
                loop,
                host.known().revision(),
                commit -> check(commit.after()),
                gap -> check(host.known()));
      }
      submit(this::start)
          .whenComplete((hindrance, failure) -> loop.execute(() -> heard(hindrance, failure)));
    } catch (RuntimeException failure) {
      heard("", failure);
    }
  }

  private <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    // Each request gets a new deadline, because the call has its own timeout.
    return host.admit(context.renewed(), request);
  }

  /**
   * Starts the run unless it has already been started. Returns an empty string if the run exists
   * now, and otherwise the reason why it cannot start yet.
   */
  private String start(Transaction tx) {
    if (result.isDone()) {
      return "the call is over";
    }
    if (tx.serviceNamed(job) == null
        && !host.isTenant()
        && (isDeclaredHere() || DeclaredServices.isExpected(tx, job))) {
      return "the leader has not created the declared job; if it refuses to, its log says why";
    }
    Service present = JobsApi.find(tx, job);
    service = present.id();
    if (ownRun(present) != null) {
      return "";
    }
    JobsApi.check(present, parameters);
    if (!JobWrites.mayStart(present)) {
      return "the job had as many runs as it may; raise concurrentRuns of its policy";
    }
    Map<String, String> marked = new TreeMap<>(parameters);
    marked.put(JobVariables.CALL, id);
    JobWrites.start(tx, present, null, marked);
    return "";
  }

  /**
   * Returns whether this node declares the job as a worker. The leader may not have received the
   * declaration yet.
   */
  private boolean isDeclaredHere() {
    return host.options().addedRuntimes().stream()
        .flatMap(runtime -> runtime instanceof Workers own ? own.specs().stream() : Stream.empty())
        .anyMatch(spec -> spec.name().equalsIgnoreCase(job));
  }

  private void heard(@Nullable String hindrance, @Nullable Throwable failure) {
    if (step == Step.STARTED) {
      return;
    }
    step = Step.WAITING;
    if (failure != null) {
      Throwable cause = Waiting.cause(failure);
      if (cause instanceof UnavailableException) {
        obstacle = String.valueOf(cause.getMessage());
        loop.schedule(RETRY, this::request);
      } else {
        result.completeExceptionally(cause);
      }
    } else if (hindrance == null || hindrance.isEmpty()) {
      step = Step.STARTED;
    } else {
      obstacle = hindrance;
      if (changedMeanwhile) {
        request();
      }
    }
  }

  private void check(View state) {
    if (result.isDone() || state.revision() < seen) {
      return;
    }
    seen = state.revision();
    ServiceId known = service;
    Service present = known == null ? null : state.service(known);
    JobRun run = present == null || present.isRemoved() ? null : ownRun(present);
    if (present != null && run != null) {
      step = Step.STARTED;
      iteration = run.iteration();
      if (!run.isActive()) {
        finish(state, present, run);
      }
    } else if (iteration > 0) {
      result.completeExceptionally(
          new NotFoundException(
              "the swarm no longer has "
                  + name()
                  + ": the job was removed, or keeps too few runs"));
    } else if (present == null || present.isRemoved() || JobWrites.mayStart(present)) {
      changedMeanwhile = true;
      request();
    }
  }

  private @Nullable JobRun ownRun(Service present) {
    return present.job() == null
        ? null
        : present.job().runs().stream()
            .filter(run -> id.equals(run.parameters().get(JobVariables.CALL)))
            .findFirst()
            .orElse(null);
  }

  private void finish(State state, Service present, JobRun run) {
    if (run.state() == JobRun.State.COMPLETED) {
      result.complete(result(state, present, run).orElse(""));
      return;
    }
    String why =
        tasks(state, present, run)
            .filter(task -> run.state() == JobRun.State.FAILED && !task.status().err().isEmpty())
            .max(Comparator.comparingLong(Task::generation))
            .map(task -> task.status().err())
            .orElse(run.message());
    result.completeExceptionally(new ConflictException(name() + " has not completed: " + why));
  }

  /**
   * Returns the result of a job run, taken from the first completed task that reported a result.
   */
  static Optional<String> result(State state, Service service, JobRun run) {
    return tasks(state, service, run)
        .filter(task -> task.state() == TaskState.COMPLETE)
        .sorted(Comparator.comparing(Task::slot).thenComparingLong(Task::generation))
        .flatMap(task -> Stream.ofNullable(task.status().container()))
        .flatMap(container -> Stream.ofNullable(container.result()))
        .findFirst()
        .map(payload -> new String(payload.bytes(), StandardCharsets.UTF_8));
  }

  private static Stream<Task> tasks(State state, Service service, JobRun run) {
    return state.tasksOf(service.id()).stream().filter(task -> task.iteration() == run.iteration());
  }

  private String name() {
    return "run " + iteration + " of job " + job;
  }

  private void giveUp(Duration timeout) {
    String why = iteration > 0 ? name() + " has not ended, and is cancelled" : obstacle;
    boolean first =
        result.completeExceptionally(
            new UnavailableException(
                "no result of job " + job + " within " + timeout + ": " + why));
    if (first && service != null) {
      var unused = host.admit(host.context().as(context.actor()), this::cancel);
    }
  }

  private boolean cancel(Transaction tx) {
    ServiceId known = service;
    Service present = known == null ? null : tx.service(known);
    JobRun run = present == null ? null : ownRun(present);
    if (present == null || run == null || !run.isActive()) {
      return false;
    }
    JobWrites.end(tx, present, run, JobRun.State.CANCELLED, "its caller no longer waits");
    return true;
  }
}

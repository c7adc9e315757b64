package io.swarm4j.internal.jobs;

import io.swarm4j.internal.host.EndlessWatch;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.queue.CallArguments;
import io.swarm4j.internal.queue.CallQueue;
import io.swarm4j.internal.queue.JobRuns;
import io.swarm4j.internal.queue.RunResults;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.OutcomeUnknownException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.JobWrites;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.queue.CallTickets;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.write.internal.RequestContext;
import io.swarm4j.write.internal.RequestReceipts;
import io.swarm4j.write.internal.RetryGuard;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts one run of a job, and waits for its result. An instance represents one call of the job by
 * the application.
 *
 * <p>The call submits a request that starts the run, or adds the call to the job's {@link
 * CallQueue}. In both cases the request stores a {@linkplain RequestReceipts record that it was
 * applied}, so it can be repeated safely if its response is lost.
 *
 * <p>The run is marked with the id of the call. The call checks every commit for that run, because
 * a busy job keeps its runs only briefly. A manager that catches up from a snapshot does not see
 * every commit and can miss the run. The call then fails, and does not start another run.
 *
 * <p>The state of a call is confined to the event loop that runs the swarm's watches. Its requests
 * run on a manager's loop.
 */
final class JobCall {
  private static final int MAX_PARAMETER_BYTES = 4 * 1024;
  private static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration FULL_QUEUE_RETRY = Duration.ofSeconds(1);
  private static final String JOB_IS_FULL =
      "the job has reached its limit of concurrent runs; raise JobPolicy.concurrentRuns, or try again later";
  private static final String QUEUE_IS_FULL =
      CallTickets.MAX_WAITING
          + " other calls are waiting for the job; raise JobPolicy.concurrentRuns, or try again later";

  private final Host host;
  private final Loop loop;
  private final String job;
  private final Map<String, String> parameters;
  private final String trace;
  private final RequestContext context;
  private final MonotonicTime deadline;
  private final CompletableFuture<String> result = new CompletableFuture<>();
  private volatile Submission submission;
  private @Nullable AutoCloseable watch;
  private boolean changedMeanwhile;
  private volatile boolean wasDropped;
  private long seen;
  private volatile int iteration;
  private String obstacle = "no leader has answered";

  private enum Step {
    WAITING,
    REQUESTING,
    ACCEPTED
  }

  /**
   * A request to start or queue the job run, including all retries of that request. A {@code
   * JobCall} creates a second submission only if the first can no longer lead to a run.
   */
  private final class Submission {
    private final StoredRecord receipt =
        RequestReceipts.of(host.scope(), host.options().time().newChance().nextLong());
    private final String id = receipt.name();
    private volatile RetryGuard guard = new RetryGuard();
    private volatile @Nullable ServiceId service;
    private Step step = Step.WAITING;
    private @Nullable RecordId ticket;
    private boolean wasQueued;
    private boolean missedCommits;

    private @Nullable Service job(State state) {
      ServiceId known = service;
      return known == null ? null : state.service(known);
    }

    private @Nullable JobRun runOf(Service job) {
      return job.job() == null
          ? null
          : job.job().runs().stream()
              .filter(run -> id.equals(run.parameters().get(JobVariables.CALL)))
              .findFirst()
              .orElse(null);
    }

    private boolean isQueuedIn(State state, Service job) {
      // Computes the id of the record that represents this request in the job's queue. The id
      // depends on the job's id, which changes if the job is removed and created again. It is
      // therefore recomputed until the leader has accepted the request.
      if (ticket == null || step != Step.ACCEPTED) {
        ticket = CallTickets.ticketId(job, id);
      }
      return state.record(ticket) != null;
    }

    /**
     * Returns whether the leader has stored this request's receipt. The state of a watched commit
     * contains no receipts, so the commit's changes are searched too.
     */
    private boolean hasReceiptIn(State state, List<Change> changes) {
      return state.record(receipt.id()) != null
          || changes.stream().anyMatch(change -> change.id().equals(receipt.id()));
    }
  }

  private JobCall(
      Host host,
      RequestContext context,
      String job,
      Map<String, String> parameters,
      Duration timeout) {
    this.host = host;
    this.context = context;
    this.loop = host.watches().loop();
    this.job = job;
    this.parameters = parameters;
    this.trace = host.callContext().trace(job);
    this.deadline = MonotonicTime.now(context.time()).plus(timeout);
    this.submission = new Submission();
  }

  static CompletionStage<String> begin(
      Host host, RequestContext context, String job, Map<String, String> given, Duration timeout) {
    Map<String, String> parameters = Map.copyOf(given);
    int bytes = parameters.values().stream().mapToInt(text -> Payload.of(text).size()).sum();
    Check.of("Jobs")
        .duration(timeout, "timeout")
        .that(
            bytes <= MAX_PARAMETER_BYTES,
            "parameters",
            bytes + " bytes",
            "at most " + MAX_PARAMETER_BYTES + " bytes; store more elsewhere, and pass its address")
        .orThrow();
    JobCall call = new JobCall(host, context, job, parameters, timeout);
    host.watches().untilClosed(call.result);
    if (!call.result.isDone()) {
      Timer limit = call.loop.schedule(timeout, () -> call.giveUp(timeout));
      Runnable unregister = host.beforeClose(call::close);
      var _ = call.result.whenComplete((_, _) -> call.end(limit, unregister));
      var unusedWithdrawal = context.abandoned().thenRun(call::leaveQueue);
      call.loop.execute(call::request);
    }
    return call.result;
  }

  private void end(Timer limit, Runnable unregister) {
    limit.cancel();
    unregister.run();
    loop.execute(() -> {
      if (watch != null) {
        Closeables.quietly(watch);
      }
    });
  }

  private void request() {
    Submission current = submission;
    if (result.isDone() || context.isAbandoned() || current.step != Step.WAITING) {
      return;
    }
    current.step = Step.REQUESTING;
    changedMeanwhile = false;
    try {
      if (watch == null) {
        watch =
            EndlessWatch.begin(
                host.state(),
                loop,
                host.known().revision(),
                commit -> check(commit.after(), commit.changes()),
                _ -> checkAfterGap());
      }
      // Submits the request to run the job without recording its reads for conflict detection. That
      // is safe because a queued request is checked again before its run starts. Each submission
      // gets a new deadline, because the overall wait has a separate timeout.
      host.admit(context.renewed(), tx -> ReadSet.unrecorded(tx, () -> submit(tx, current)))
          .whenComplete(
              (hindrance, failure) -> loop.execute(() -> answered(current, hindrance, failure)));
    } catch (RuntimeException failure) {
      answered(current, "", failure);
    }
  }

  /**
   * Starts a run of the job in the given transaction, or adds the request to the job's queue.
   * Returns an empty string if the run is now started or queued. Otherwise returns the reason why
   * the caller must try again later.
   */
  private String submit(Transaction tx, Submission current) {
    if (tx.record(current.receipt.id()) != null || isRunningOrQueued(tx, current)) {
      return "";
    }
    current.guard.requireNotCommitted(tx);
    String pending = CallArguments.pendingDeclaration(host.options(), tx, job, parameters);
    if (!pending.isEmpty()) {
      return pending;
    }
    Service present = JobRuns.findToCall(host, tx, job);
    current.service = present.id();
    CallArguments.check(tx, present, parameters);
    String hindrance = startOrEnqueue(tx, present, current.id);
    if (hindrance.isEmpty()) {
      tx.put(current.receipt);
      current.guard.wrote(tx);
    }
    return hindrance;
  }

  private static boolean isRunningOrQueued(State state, Submission current) {
    Service present = current.job(state);
    return present != null
        && (current.runOf(present) != null
            || state.record(CallTickets.ticketId(present, current.id)) != null);
  }

  /**
   * Starts a run of the job, or adds this request to the job's queue if the run must wait.
   *
   * @return the reason why the run can be neither started nor queued yet, or an empty string on
   *     success
   */
  private String startOrEnqueue(Transaction tx, Service present, String id) {
    Map<String, String> marked = CallArguments.traced(tx, present, parameters, trace);
    marked.put(JobVariables.CALL, id);

    int waiting = CallTickets.tickets(tx, present).size();
    if (JobWrites.mayStart(present) && waiting == 0 && startsDirectly(present)) {
      JobWrites.start(tx, present, null, marked);

    } else if (waiting >= CallTickets.MAX_WAITING) {
      return QUEUE_IS_FULL;
    } else {
      Instant end = tx.now().plus(MonotonicTime.now(context.time()).until(deadline));
      CallTickets.add(tx, present, id, new CallTickets.Ticket(end, context.actor(), marked));
    }
    return "";
  }

  /**
   * Checks whether a call that need not wait starts its run without a ticket.
   *
   * <p>A call normally writes a ticket, which leaves the job's service alone. Many calls can
   * therefore share a commit, and a follower's call does not conflict with other runs. There are
   * two exceptions on the leader. A tenant's quota must count the runs of the earlier calls, and a
   * call whose ticket was dropped must fail with the reason.
   */
  private boolean startsDirectly(Service present) {
    return (wasDropped || !present.scope().isEmpty())
        && host.state().isLeading()
        && !CallTickets.hasEnqueuedRuns(present);
  }

  private void answered(
      Submission current, @Nullable String hindrance, @Nullable Throwable failure) {
    if (current.step == Step.ACCEPTED || context.isAbandoned()) {
      return;
    }
    current.step = Step.WAITING;
    if (failure != null) {
      Throwable cause = Failures.cause(failure);
      if (cause instanceof UnavailableException && !(cause instanceof OutcomeUnknownException)) {
        obstacle = String.valueOf(cause.getMessage());
        loop.schedule(RETRY, this::request);
      } else {
        result.completeExceptionally(cause);
      }
    } else if (hindrance == null || hindrance.isEmpty()) {
      current.step = Step.ACCEPTED;
    } else {
      obstacle = hindrance;
      // Resets the guard against running the request twice, because no earlier attempt has
      // committed. The attempt that was just turned away saw an up-to-date state with no record of
      // this request.
      current.guard = new RetryGuard();
      current.missedCommits = false;
      if (hindrance.equals(QUEUE_IS_FULL)) {
        loop.schedule(FULL_QUEUE_RETRY, this::request);
      } else if (changedMeanwhile) {
        request();
      }
    }
  }

  private void checkAfterGap() {
    View state = host.known();
    submission.missedCommits |= submission.guard.hasWritten();
    check(state, List.of());
  }

  /**
   * Advances this call according to a new state.
   *
   * @param changes the changes of the commit that produced the state, or an empty list if the state
   *     was read from the store
   */
  private void check(View state, List<Change> changes) {
    if (result.isDone() || state.revision() < seen) {
      return;
    }
    seen = state.revision();
    Submission current = submission;
    Service present = current.job(state);
    JobRun run = present == null || present.isRemoved() ? null : current.runOf(present);
    if (present != null && run != null) {
      current.step = Step.ACCEPTED;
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
    } else if (present != null && current.isQueuedIn(state, present)) {
      if (!current.wasQueued && context.isAbandoned()) {
        // Removes this call from the job's queue of waiting calls. The caller stopped waiting while
        // the request to enqueue the call was still in flight.
        leaveQueue();
      }
      current.step = Step.ACCEPTED;
      current.wasQueued = true;
      current.missedCommits = false;
      obstacle = WorkerLabels.isPaused(present.spec()) ? JobRuns.paused(present) : JOB_IS_FULL;
    } else {
      checkWithoutRun(state, changes, current, present);
    }
  }

  private void checkWithoutRun(
      View state, List<Change> changes, Submission current, @Nullable Service present) {
    boolean accepted = current.wasQueued || current.hasReceiptIn(state, changes);
    if (current.missedCommits && (accepted || current.guard.mayHaveLostReceipt(state))) {
      result.completeExceptionally(
          new OutcomeUnknownException(
              "outcome unknown: this manager has missed the changes in which the call of job "
                  + job
                  + " may have run, and the swarm keeps no run of that call. The call was not"
                  + " started again; check its effect before you repeat it"));
      // Submits the request to run the job again. The leader had accepted the request, but no
      // commit has contained its run, so the leader must have dropped it from the job's queue.
    } else if (accepted) {
      current.step = Step.ACCEPTED;
      wasDropped = true;
      submission = new Submission();
      obstacle = "the leader has removed the call from the job's queue; its log may say why";
      loop.schedule(RETRY, this::request);
    } else if (present == null || present.isRemoved() || JobWrites.mayStart(present)) {
      changedMeanwhile = true;
      request();
    }
  }

  private void finish(State state, Service present, JobRun run) {
    if (run.state() == JobRun.State.COMPLETED) {
      result.complete(result(state, present, run).orElse(""));
      return;
    }
    String why =
        tasks(state, present, run)
            .filter(task -> run.state() == JobRun.State.FAILED && !task.status().err().isEmpty())
            .filter(task -> !WorkerLabels.isWorker(present.spec()) || TaskEnds.isOwnFailure(task))
            .max(Comparator.comparingLong(Task::generation))
            .map(task -> withOwnValues(task.status().err()))
            .orElseGet(() -> JobsApi.withLastError(state, present, run).message());
    result.completeExceptionally(new ConflictException(name() + " has not completed: " + why));
  }

  /**
   * Shows the value in an error about an argument. Stored errors hide all arguments, but this error
   * goes only to the caller that has sent the value.
   */
  private String withOwnValues(String error) {
    String shown = error;
    for (Map.Entry<String, String> own : parameters.entrySet()) {
      String hidden = "(hidden: task.container.env." + own.getKey() + ")";
      shown =
          shown.replace(
              JobVariables.describe(own.getKey(), hidden),
              JobVariables.describe(own.getKey(), own.getValue()));
    }
    return shown;
  }

  /**
   * Returns the result of a job run, taken from the first completed task that reported a result.
   */
  static Optional<String> result(State state, Service service, JobRun run) {
    return RunResults.result(tasks(state, service, run));
  }

  private static Stream<Task> tasks(State state, Service service, JobRun run) {
    return state.tasksOf(service.id()).stream().filter(task -> task.iteration() == run.iteration());
  }

  private String name() {
    return "run " + iteration + " of job " + job;
  }

  private void giveUp(Duration timeout) {
    String why = iteration > 0 ? name() + " has not ended, and is cancelled" : obstacle;
    View view = host.known();
    Service present = submission.job(view);
    String problem = present == null ? "" : JobsApi.lastProblem(host, view, present, iteration);
    why += problem.isEmpty() ? "" : "; " + problem;
    if (result.completeExceptionally(
        new UnavailableException("no result of job " + job + " within " + timeout + ": " + why))) {
      context.abandon();
      withdraw(true);
    }
  }

  /**
   * Fails this request to run a job, because the swarm is about to close. The request is also
   * removed from the job's queue of waiting requests. Does nothing if the requested run has already
   * started.
   */
  private Optional<CompletionStage<?>> close() {
    if (iteration == 0
        && result.completeExceptionally(new UnavailableException(StateAccess.CLOSED))) {
      context.abandon();
      return Optional.of(withdraw(false));
    }
    return Optional.empty();
  }

  /**
   * Withdraws this request to run a job if it is still waiting in the job's queue. If the requested
   * run has already started, the run continues until the request's deadline, although the caller no
   * longer waits for it.
   */
  private void leaveQueue() {
    if (!result.isDone() && iteration == 0) {
      withdraw(false);
    }
  }

  /**
   * Removes this call from the job's queue. If {@code cancelRun} is true, this also cancels the job
   * run that the call has started.
   */
  private CompletionStage<?> withdraw(boolean cancelRun) {
    Submission current = submission;
    return current.service == null
        ? CompletableFuture.completedFuture(false)
        : host.admit(host.context().as(context.actor()), tx -> withdraw(tx, current, cancelRun));
  }

  private static boolean withdraw(Transaction tx, Submission current, boolean cancelRun) {
    Service present = current.job(tx);
    if (present == null) {
      return false;
    }
    tx.delete(CallTickets.ticketId(present, current.id));
    JobRun run = current.runOf(present);
    if (cancelRun && run != null && run.isActive()) {
      JobWrites.end(tx, present, run, JobRun.State.CANCELLED, "its caller no longer waits");
    }
    return true;
  }
}

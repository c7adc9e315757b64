package io.swarm4j.sim;

import static io.swarm4j.sim.SimulatedCallers.QUEUED_JOB;

import io.swarm4j.JobQueue;
import io.swarm4j.JobRequest;
import io.swarm4j.Jobs;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.jobs.JobsApi;
import io.swarm4j.internal.queue.NewRequest;
import io.swarm4j.internal.queue.QueueReport;
import io.swarm4j.internal.queue.RequestWrites;
import io.swarm4j.internal.records.SharedEnqueues;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Enqueues and changes requests, and compares the answers with what the machines run. It knows each
 * request by the parameter {@code id}, and not by the swarm's records.
 *
 * <p>A simulation uses the ledger on its one thread. A test with a real swarm may call the public
 * methods from any thread. The rules about attempts hold only without crashes, so {@link #began}
 * and {@link #ended} must not be called in a run that has any.
 */
public final class RequestLedger {
  public static final String KEPT =
      "a confirmed request completes, is cancelled or is listed as failed";
  public static final String ONCE = "a completed, cancelled or refused request does not run";
  public static final String NOT_EARLY = "no request starts before it is due";
  public static final String ONE_HOLDER = "a fenced request has one holder and one key";
  public static final String FINISHED_ONCE = "without a crash, finished work runs once";
  public static final String WITHIN_LIMIT = "no more attempts work at once than the job allows";
  public static final String WHOLE_DEADLINE = "an attempt gets its whole deadline";
  public static final String ENDS = "a request that can run ends within a bounded time";
  public static final String EXPLAINED = "a request that cannot run shows a problem";
  public static final String ADMITTED = "a queue shuts out no update, call or request for its key";

  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(1);

  private final Time time;
  private final BiConsumer<String, String> breach;
  private final Set<String> confirmed = new TreeSet<>();
  private final Set<String> ended = new HashSet<>();

  /** The requests that a call without an answer may have cancelled, once for each such call. */
  private final List<String> maybeCancelled = new ArrayList<>();

  private final Map<String, Instant> dues = new HashMap<>();
  private final Map<String, String> keys = new HashMap<>();
  private final Map<String, String> requestsByKey = new HashMap<>();
  private final List<String> timed = new ArrayList<>(List.of("none"));
  private final Map<String, Instant> postponedTo = new HashMap<>();

  /** The times at which the working attempts began, by request. */
  private final Map<String, Instant> working = new HashMap<>();

  private final Set<String> finished = new HashSet<>();

  /** The requests whose latest run was ended by the leader, so that a completion comes too late. */
  private final Set<String> calledOff = new HashSet<>();

  private int concurrentRuns = Integer.MAX_VALUE;

  /**
   * Creates an empty ledger.
   *
   * @param breach receives the name and a description of each violated invariant
   */
  public RequestLedger(Time time, BiConsumer<String, String> breach) {
    this.time = time;
    this.breach = breach;
  }

  CompletionStage<?> enqueueForLater(Host host, int number) {
    String id = Integer.toString(number);
    timed.add(id);
    return enqueue(
        new JobsApi(host), id, Map.of(), time.now().plusSeconds(5 + number * 7L % 60), id);
  }

  /** Enqueues a request, and returns a stage that completes with whether it was added. */
  public synchronized CompletionStage<Boolean> enqueue(
      Jobs jobs,
      String id,
      Map<String, String> others,
      @Nullable Instant due,
      @Nullable String key) {
    Map<String, String> parameters = new HashMap<>(others);
    parameters.put("id", id);
    if (due != null) {
      dues.put(id, due);
    }
    return jobs.enqueueAsync(QUEUED_JOB, parameters, due, key)
        .thenApply(added -> answered(id, added));
  }

  /** Enqueues a request as a blocking call does, which may share its write with other calls. */
  CompletionStage<?> enqueueShared(Host host, String id) {
    NewRequest request = new NewRequest(host, QUEUED_JOB, Map.of("id", id), null, null);
    return SharedEnqueues.store(host, request)
        .thenAccept(stored -> answered(id, Optional.of(request.id()).filter(_ -> stored)));
  }

  private synchronized boolean answered(String id, Optional<String> added) {
    if (added.isPresent()) {
      confirmed.add(id);
      requireKey(id, added.get());
    } else {
      require(!keys.containsKey(id) && ended.add(id), ONCE, id, "has run, but was refused");
    }
    return added.isPresent();
  }

  CompletionStage<?> enqueueInPlaceOfBlocked(Jobs jobs, String id, String key) {
    return enqueue(jobs, id, Map.of(), null, key)
        .thenAccept(added -> require(added, ADMITTED, id, "has lost its key to a blocked request"));
  }

  /** Requires an operation on the job to succeed, whatever its queue holds. */
  CompletionStage<?> admitted(String operation, CompletionStage<?> result) {
    return result.handle((_, failure) -> {
      if (failure != null) {
        breach.accept(ADMITTED, operation + " has failed with " + failure);
      }
      return true;
    });
  }

  /**
   * Sets the number of attempts that may work at once, which a simulation reads from its commits.
   */
  public synchronized void allow(int attempts) {
    concurrentRuns = attempts;
  }

  /** Records that the code of an attempt has begun to work. */
  public synchronized void began(String id) {
    require(!finished.contains(id), FINISHED_ONCE, id, "runs again after it has done its work");
    require(working.put(id, time.now()) == null, ONE_HOLDER, id, "runs twice at the same time");
    require(working.size() <= concurrentRuns, WITHIN_LIMIT, id, "works beside " + working.keySet());
  }

  /** Records that the code of an attempt has ended, and whether it has done its work. */
  public synchronized void ended(String id, boolean done) {
    working.remove(id);
    if (done && !calledOff.contains(id)) {
      finished.add(id);
    }
  }

  CompletionStage<?> cancel(Host host, int number) {
    String id = recentTimed(number);
    maybeCancelled.add(id);
    return host.submit(tx -> RequestWrites.cancel(tx, QUEUED_JOB, id))
        .thenAccept(done -> {
          maybeCancelled.remove(id);
          require(!done || ended.add(id), ONCE, id, "was cancelled after its end");
        });
  }

  CompletionStage<?> postpone(Host host, int number) {
    String id = recentTimed(number);
    // Repeated calls name the same time, so the order of their answers does not matter.
    Instant due =
        postponedTo.computeIfAbsent(id, _ -> dues.getOrDefault(id, time.now()).plusSeconds(30));
    return host.submit(tx -> RequestWrites.reschedule(tx, QUEUED_JOB, id, due))
        .thenAccept(done -> dues.computeIfPresent(id, (_, former) -> done ? due : former));
  }

  private String recentTimed(int number) {
    return timed.get(Math.max(0, timed.size() - 1 - number % 3));
  }

  CompletionStage<?> retry(Host host) {
    return host.submit(tx -> {
      list(tx, JobRequest.State.FAILED, 1)
          .forEach(failed -> RequestWrites.retry(tx, QUEUED_JOB, failed.id()));
      return true;
    });
  }

  CompletionStage<?> cancelAttempt(Host host) {
    return host.submit(tx -> list(tx, JobRequest.State.RUNNING, 1))
        .thenCompose(running ->
            new JobsApi(host)
                .cancelAsync(QUEUED_JOB, running.isEmpty() ? 0 : running.getFirst().run()));
  }

  private List<JobRequest> list(State state, JobRequest.@Nullable State wanted, int limit) {
    return QueueReport.page(state, time.now(), QUEUED_JOB, wanted, null, limit);
  }

  private static State ofJob(View view) {
    boolean ofTenant = view.scopeNamed(SimulatedCallers.TENANT) != null;
    return view.in(ofTenant ? SimulatedCallers.TENANT : Scope.DEFAULT);
  }

  void committed(Commit commit) {
    Service before = ofJob(commit.before()).serviceNamed(QUEUED_JOB);
    Service after = ofJob(commit.after()).serviceNamed(QUEUED_JOB);
    if (before == null || before.job() == null || after == null || after.job() == null) {
      return;
    }
    allow(after.spec().effectiveJob().concurrentRuns());
    for (JobRun run : after.job().runs()) {
      if (!JobVariables.isEnqueued(run)) {
        continue;
      }
      String id = String.valueOf(run.parameters().get("id"));
      JobRun former = before.job().run(run.iteration());
      if (former == null) {
        Instant due = dues.getOrDefault(id, Instant.MIN);
        require(!due.isAfter(time.now().plus(CLOCK_TOLERANCE)), NOT_EARLY, id, "is due at " + due);
        require(!ended.contains(id), ONCE, id, "starts after its end");
        calledOff.remove(id);
      } else if (former.isActive() && run.state() == JobRun.State.COMPLETED) {
        require(ended.add(id), ONCE, id, "completes after its end");
      } else if (former.isActive() && !run.isActive()) {
        runEndedEarly(id, run, after.spec().effectiveJob().deadline());
      }
    }
    Instant leadersTime = after.meta().updatedAt();
    if (after.job().runs().stream().anyMatch(run -> endedAfter(run, leadersTime))) {
      before.job().active().stream()
          .filter(JobVariables::isEnqueued)
          .filter(run -> Objects.requireNonNull(after.job()).run(run.iteration()) == null)
          .forEach(run -> leftHistoryAtOnce(run, ofJob(commit.after())));
    }
  }

  private static boolean endedAfter(JobRun run, Instant time) {
    return run.endedAt() != null && run.endedAt().isAfter(time);
  }

  /**
   * Records the end of a run that the same commit has removed from the job's history. That happens
   * after the clock was set back, because the history keeps the runs with the latest end times.
   */
  private void leftHistoryAtOnce(JobRun run, State state) {
    String id = String.valueOf(run.parameters().get("id"));
    if (list(state, null, 1_000).stream().noneMatch(it -> id.equals(it.parameters().get("id")))) {
      require(ended.add(id), ONCE, id, "completes after its end");
    }
  }

  private void runEndedEarly(String id, JobRun run, @Nullable Duration deadline) {
    Instant began = working.get(id);
    if (run.state() == JobRun.State.TIMED_OUT && began != null && deadline != null) {
      Duration worked = Duration.between(began, time.now());
      require(worked.compareTo(deadline) >= 0, WHOLE_DEADLINE, id, "is stopped after " + worked);
    }
    calledOff.add(id);
    finished.remove(id);
  }

  void running(List<Map<String, String>> environments) {
    Set<String> held = new HashSet<>();
    for (Map<String, String> environment : environments) {
      String key = environment.get("SWARM_JOB_KEY");
      String id = environment.get("id");
      if (key != null && id != null) {
        require(held.add(id), ONE_HOLDER, id, "runs twice at the same time");
        requireKey(id, key);
      }
    }
  }

  private void requireKey(String id, String key) {
    require(keys.computeIfAbsent(id, _ -> key).equals(key), ONE_HOLDER, id, "has two keys");
    require(
        requestsByKey.computeIfAbsent(key, _ -> id).equals(id),
        ONE_HOLDER,
        id,
        "has the key of another");
  }

  /**
   * Checks that each request that cannot run explains that.
   *
   * @param recovered whether the requests that can run have had the time to end
   */
  synchronized void inspect(State state, boolean recovered) {
    Service job = state.serviceNamed(QUEUED_JOB);
    if (job == null) {
      return;
    }
    JobQueue queue = QueueReport.summary(state, QUEUED_JOB, time.now(), new Eligibility(List.of()));
    boolean hasNode =
        Confinement.whole(state).nodes().stream().anyMatch(job.spec().task().placement()::allows);
    for (JobRequest request : list(state, null, 1_000)) {
      String id = String.valueOf(request.parameters().get("id"));
      if (request.state() == JobRequest.State.FAILED || request.due().isAfter(time.now())) {
        continue;
      }
      boolean fits = job.spec().effectiveJob().faults(request.parameters()).isEmpty();
      if (fits && hasNode) {
        require(!recovered, ENDS, id, "is still " + request.state());
      } else {
        boolean behindOthers = fits && request.state() == JobRequest.State.WAITING;
        require(behindOthers || !request.problem().isEmpty(), EXPLAINED, id, "has no problem");
        require(
            !queue.problem().isEmpty() && !queue.lag().isZero(), EXPLAINED, id, "is in " + queue);
      }
    }
  }

  /** Checks the outcomes of all requests, which must have had the time to end. */
  public synchronized void atRest(View view) {
    inspect(ofJob(view), true);
    Set<String> open = new TreeSet<>(confirmed);
    open.removeAll(ended);
    open.removeAll(finished);
    maybeCancelled.forEach(open::remove);
    if (!open.isEmpty()) {
      list(ofJob(view), null, 1_000).stream()
          .filter(request -> request.state() == JobRequest.State.FAILED || awaitsRetry(request))
          .forEach(request -> open.remove(request.parameters().get("id")));
    }
    open.forEach(id -> breach.accept(KEPT, "request " + id + " has neither ended nor failed"));
  }

  /** Checks whether a retry is not due yet, as after a failure on a clock that was far ahead. */
  private boolean awaitsRetry(JobRequest request) {
    return request.failures() > 0 && request.due().isAfter(time.now());
  }

  private void require(boolean holds, String invariant, String id, String otherwise) {
    if (!holds) {
      breach.accept(invariant, "request " + id + " " + otherwise);
    }
  }
}

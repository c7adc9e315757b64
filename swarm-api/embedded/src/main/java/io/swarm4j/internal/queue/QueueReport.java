package io.swarm4j.internal.queue;

import io.swarm4j.JobQueue;
import io.swarm4j.JobRequest;
import io.swarm4j.internal.admission.ScopeQuotas;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.WorkerDeclarations;
import io.swarm4j.store.internal.queue.CallTickets;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.QueuedRequest.Progress;
import io.swarm4j.store.internal.queue.RequestQueue;
import io.swarm4j.store.internal.queue.RequestQueue.Entry;
import io.swarm4j.store.internal.queue.RequestQueue.Lane;
import io.swarm4j.store.internal.queue.RequestQueue.Position;
import io.swarm4j.store.internal.queue.RequestTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the requests of the scope to which a state is confined, and explains why they wait. */
public final class QueueReport {
  private static final int MAX_PAGE = 1_000;

  private QueueReport() {}

  public static List<JobQueue> summaries(State state, Instant now, Eligibility eligibility) {
    Set<String> jobs = new TreeSet<>();
    RequestTable.of(state, state.confinedTo()).queues().keys().forEach(jobs::add);
    return jobs.stream().map(job -> summary(state, job, now, eligibility)).toList();
  }

  public static JobQueue summary(State state, String name, Instant now, Eligibility eligibility) {
    RequestQueue queue = queueOf(state, name);
    Service job = state.serviceNamed(name);
    int blocked = 0;
    String problem = "";
    for (RequestQueue.Signature signature : queue.signatures()) {
      String why = whyBlocked(state, job, signature.names());
      if (!why.isEmpty()) {
        blocked += signature.count();
        problem = why;
      } else if (problem.isEmpty() && job != null && !hasMember(state, job, signature.names())) {
        problem =
            "no member that declares the parameters "
                + signature.names()
                + " takes tasks now; start one";
      }
    }
    if (problem.isEmpty() && job != null && queue.waiting() > 0) {
      if (WorkerLabels.isPaused(job.spec())) {
        problem = "the worker is paused; resume it";
      } else if (RequestStarter.hasFreeRun(state, job, now)) {
        problem = whyOverQuota(state, job, eligibility);
      }
    }
    StalledRuns stalled = new StalledRuns(state, job, now);
    if (problem.isEmpty() && queue.waiting() + queue.running() > 0) {
      problem = stalled.firstProblem();
    }
    Stream<Instant> unstarted =
        Stream.iterate(
                queue.next(Lane.RUNNING, null),
                Objects::nonNull,
                entry -> queue.next(Lane.RUNNING, entry.position()))
            .map(Entry::request)
            .filter(request -> stalled.waitsForItsStart(runOf(request)))
            .map(QueueReport::dueOf);
    Duration lag =
        Stream.concat(heads(queue, Lane.IMMEDIATE, Lane.TIMED).map(Entry::dueSince), unstarted)
            .filter(now::isAfter)
            .min(Comparator.naturalOrder())
            .map(due -> Duration.between(due, now))
            .orElse(Duration.ZERO);
    String spelling =
        job != null
            ? job.name()
            : heads(queue, Lane.values())
                .findFirst()
                .map(entry -> entry.request().job())
                .orElse(name);
    return new JobQueue(
        spelling, queue.running(), queue.waiting(), blocked, queue.failed(), lag, problem);
  }

  private static int runOf(QueuedRequest request) {
    QueuedRequest.Attempt attempt = request.progress().attempt();
    return attempt == null ? 0 : attempt.run();
  }

  private static Instant dueOf(QueuedRequest request) {
    return Objects.requireNonNullElse(
        request.progress().due(), Objects.requireNonNull(request.arrival()).at());
  }

  private static Stream<Entry> heads(RequestQueue queue, Lane... lanes) {
    return Stream.of(lanes).flatMap(lane -> Stream.ofNullable(queue.next(lane, null)));
  }

  /** Returns why a job accepts no arguments with the given names, or an empty string if it does. */
  static String whyBlocked(State state, @Nullable Service job, List<String> names) {
    if (job == null || !job.spec().mode().isJob()) {
      return "the job is no longer declared; deploy it again, or discard its requests";
    }
    return CallArguments.faults(state, job, withoutValues(names)).isEmpty()
        ? ""
        : "the job no longer accepts the parameters "
            + names
            + "; deploy a version that does, or discard these requests";
  }

  /** Returns false for a declared worker if no node that takes tasks understands the arguments. */
  static boolean hasMember(State state, Service job, List<String> names) {
    return !WorkerLabels.isWorker(job.spec())
        || state.nodes().stream()
            .filter(Node::isSchedulable)
            .flatMap(node -> Stream.ofNullable(WorkerDeclarations.of(node, job.spec())))
            .anyMatch(declared ->
                WorkerDeclarations.understands(declared, job.spec(), withoutValues(names)));
  }

  private static Map<String, String> withoutValues(List<String> names) {
    return names.stream().collect(Collectors.toMap(name -> name, _ -> ""));
  }

  /**
   * Returns why the scope's quota allows no further run of a job, or an empty string if it does.
   */
  public static String whyOverQuota(State state, Service job, Eligibility eligibility) {
    try {
      if (!job.scope().isEmpty()) {
        ScopeQuotas.check(
            Confinement.whole(state),
            List.of(CallTickets.addingRun(job, Instant.EPOCH, Map.of())),
            eligibility);
      }
      return "";
    } catch (InvalidSpecException exceeded) {
      return "the quota allows no further run now: " + exceeded.getMessage();
    }
  }

  public static List<JobRequest> page(
      State state,
      Instant now,
      String job,
      JobRequest.@Nullable State wanted,
      @Nullable String after,
      int limit) {
    Check.of("Jobs")
        .that(limit >= 1 && limit <= MAX_PAGE, "limit", limit, "1 to " + MAX_PAGE)
        .orThrow();
    Position from = after == null ? null : parseCursor(after);
    requireKnown(state, job);
    RequestQueue queue = queueOf(state, job);
    StalledRuns stalled = new StalledRuns(state, state.serviceNamed(job), now);
    List<JobRequest> page = new ArrayList<>();
    for (Lane lane : Lane.values()) {
      Entry entry = wanted == null || wanted == stateOf(lane) ? queue.next(lane, from) : null;
      for (; entry != null && page.size() < limit; entry = queue.next(lane, entry.position())) {
        page.add(describe(state, entry, stalled));
      }
    }
    return List.copyOf(page);
  }

  /** Rejects a name that has neither a service nor any request, because it is probably mistyped. */
  static void requireKnown(State state, String job) {
    if (queueOf(state, job).size() == 0 && state.serviceNamed(job) == null) {
      throw new NotFoundException(
          "job " + job + " not found, and there is no request for that name");
    }
  }

  private static RequestQueue queueOf(State state, String job) {
    return RequestTable.of(state, state.confinedTo()).queue(job);
  }

  private static JobRequest.State stateOf(Lane lane) {
    return switch (lane) {
      case RUNNING -> JobRequest.State.RUNNING;
      case IMMEDIATE, TIMED -> JobRequest.State.WAITING;
      case FAILED -> JobRequest.State.FAILED;
    };
  }

  private static JobRequest describe(State state, Entry entry, StalledRuns stalled) {
    QueuedRequest request = entry.request();
    Progress progress = request.progress();
    Position at = entry.position();
    return new JobRequest(
        JobVariables.keyOf(request.id()),
        request.key(),
        stateOf(at.lane()),
        Collections.unmodifiableMap(request.arguments()),
        Objects.requireNonNull(request.arrival()).at(),
        dueOf(request),
        progress.failures(),
        runOf(request),
        progress.error(),
        stateOf(at.lane()) == JobRequest.State.WAITING
            ? whyBlocked(state, state.serviceNamed(request.job()), entry.names())
            : stalled.problemOf(runOf(request)),
        at.lane()
            + "."
            + at.dueMillis()
            + "."
            + at.revision()
            + "."
            + at.sequence()
            + "."
            + at.id());
  }

  private static Position parseCursor(String cursor) {
    String[] parts = cursor.split("\\.", 5);
    try {
      return new Position(
          Lane.valueOf(parts[0]),
          Long.parseLong(parts[1]),
          Long.parseLong(parts[2]),
          Long.parseLong(parts[3]),
          RecordId.parse(parts[4]));
    } catch (IllegalArgumentException
        | IndexOutOfBoundsException
        | InvalidSpecException malformed) {
      throw new InvalidSpecException(
          List.of(
              new Fault(Fault.Code.INVALID, "after", cursor, "the cursor of a listed request")
                  .under("Jobs")));
    }
  }
}

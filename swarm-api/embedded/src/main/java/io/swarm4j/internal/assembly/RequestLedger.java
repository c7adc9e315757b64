package io.swarm4j.internal.assembly;

import static io.swarm4j.assembly.internal.SimulatedCallers.QUEUED_JOB;

import io.swarm4j.JobRequest;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.api.JobsApi;
import io.swarm4j.internal.queue.QueueReport;
import io.swarm4j.internal.queue.RequestWrites;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Service;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Enqueues and changes requests in a simulation, and compares the answers with what the machines
 * run. It knows each request by the parameter {@code id}, and not by the swarm's records.
 */
public final class RequestLedger {
  public static final String KEPT =
      "a confirmed request completes, is cancelled or is listed as failed";
  public static final String ONCE = "a completed, cancelled or refused request does not run";
  public static final String NOT_EARLY = "no request starts before it is due";
  public static final String ONE_HOLDER = "a fenced request has one holder and one key";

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

  RequestLedger(Time time, BiConsumer<String, String> breach) {
    this.time = time;
    this.breach = breach;
  }

  CompletionStage<?> enqueueForLater(Host host, int number) {
    String id = Integer.toString(number);
    dues.put(id, time.now().plusSeconds(5 + number * 7L % 60));
    timed.add(id);
    return enqueue(host, id, id);
  }

  CompletionStage<?> enqueue(Host host, String id, @Nullable String key) {
    return new JobsApi(host)
        .enqueueAsync(QUEUED_JOB, Map.of("id", id), dues.get(id), key)
        .thenAccept(
            added ->
                added.ifPresentOrElse(
                    unique -> {
                      confirmed.add(id);
                      requireKey(id, unique);
                    },
                    () ->
                        require(
                            !keys.containsKey(id) && ended.add(id),
                            ONCE,
                            id,
                            "has run, but was refused")));
  }

  CompletionStage<?> cancel(Host host, int number) {
    String id = recentTimed(number);
    maybeCancelled.add(id);
    return host.submit(tx -> RequestWrites.cancel(tx, QUEUED_JOB, id))
        .thenAccept(
            done -> {
              maybeCancelled.remove(id);
              require(!done || ended.add(id), ONCE, id, "was cancelled after its end");
            });
  }

  CompletionStage<?> postpone(Host host, int number) {
    String id = recentTimed(number);
    // Repeated calls name the same time, so the order of their answers does not matter.
    Instant due =
        postponedTo.computeIfAbsent(id, first -> dues.getOrDefault(id, time.now()).plusSeconds(30));
    return host.submit(tx -> RequestWrites.reschedule(tx, QUEUED_JOB, id, due))
        .thenAccept(done -> dues.computeIfPresent(id, (any, former) -> done ? due : former));
  }

  private String recentTimed(int number) {
    return timed.get(Math.max(0, timed.size() - 1 - number % 3));
  }

  CompletionStage<?> retry(Host host) {
    return host.submit(
        tx -> {
          list(tx, JobRequest.State.FAILED, 1)
              .forEach(failed -> RequestWrites.retry(tx, QUEUED_JOB, failed.id()));
          return true;
        });
  }

  CompletionStage<?> cancelAttempt(Host host) {
    return host.submit(tx -> list(tx, JobRequest.State.RUNNING, 1))
        .thenCompose(
            running ->
                new JobsApi(host)
                    .cancelAsync(QUEUED_JOB, running.isEmpty() ? 0 : running.get(0).run()));
  }

  private List<JobRequest> list(State state, JobRequest.State wanted, int limit) {
    return QueueReport.page(state, time.now(), QUEUED_JOB, wanted, null, limit);
  }

  void committed(Commit commit) {
    Service before = commit.before().serviceNamed(QUEUED_JOB);
    Service after = commit.after().serviceNamed(QUEUED_JOB);
    if (before == null || before.job() == null || after == null || after.job() == null) {
      return;
    }
    for (JobRun run : after.job().runs()) {
      String id = String.valueOf(run.parameters().get("id"));
      JobRun former = before.job().run(run.iteration());
      if (former == null) {
        Instant due = dues.getOrDefault(id, Instant.MIN);
        require(!due.isAfter(time.now().plus(CLOCK_TOLERANCE)), NOT_EARLY, id, "is due at " + due);
        require(!ended.contains(id), ONCE, id, "starts after its end");
      } else if (former.isActive() && run.state() == JobRun.State.COMPLETED) {
        require(ended.add(id), ONCE, id, "completes after its end");
      }
    }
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
    require(keys.computeIfAbsent(id, first -> key).equals(key), ONE_HOLDER, id, "has two keys");
    require(
        requestsByKey.computeIfAbsent(key, first -> id).equals(id),
        ONE_HOLDER,
        id,
        "has the key of another");
  }

  void atRest(View view) {
    Set<String> open = new TreeSet<>(confirmed);
    open.removeAll(ended);
    maybeCancelled.forEach(open::remove);
    if (!open.isEmpty()) {
      list(view, JobRequest.State.FAILED, 1_000)
          .forEach(failed -> open.remove(failed.parameters().get("id")));
    }
    open.forEach(id -> breach.accept(KEPT, "request " + id + " has neither ended nor failed"));
  }

  private void require(boolean holds, String invariant, String id, String otherwise) {
    if (!holds) {
      breach.accept(invariant, "request " + id + " " + otherwise);
    }
  }
}

package io.swarm4j.internal.queue;

import io.swarm4j.Jobs;
import io.swarm4j.internal.calls.RecordNames;
import io.swarm4j.internal.calls.RequestWarnings;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.orchestrator.internal.JobWrites;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.store.internal.queue.QueuedRequest.Progress;
import io.swarm4j.store.internal.queue.RequestQueue.Entry;
import io.swarm4j.store.internal.queue.RequestTable;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides the changes that users make to stored requests. */
public final class RequestWrites {
  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);
  private static final Instant LATEST_DUE = Instant.parse("9999-12-31T23:59:59Z");

  private RequestWrites() {}

  public static boolean cancel(Transaction tx, String job, String key) {
    StoredRecord waiting = waitingWithKey(tx, job, key);
    if (waiting != null) {
      tx.delete(waiting.id());
    }
    return waiting != null;
  }

  public static boolean reschedule(Transaction tx, String job, String key, Instant due) {
    Instant checked = checkedDue(due);
    StoredRecord waiting = waitingWithKey(tx, job, key);
    if (waiting != null) {
      update(tx, waiting, QueuedRequest.of(waiting).progress().waitingUntil(checked));
    }
    return waiting != null;
  }

  private static @Nullable StoredRecord waitingWithKey(State state, String job, String key) {
    QueueReport.requireKnown(state, job);
    StoredRecord holder = holderOf(state, job, checkedKey(key));
    return holder != null && QueuedRequest.of(holder).progress().attempt() == null ? holder : null;
  }

  private static @Nullable StoredRecord holderOf(State state, String job, String key) {
    return state.record(
        RequestTable.kindOf(job).in(state.confinedTo()).id(QueuedRequest.nameForKey(key)));
  }

  public static void retry(Transaction tx, String job, String id) {
    Entry entry = find(tx, job, id);
    QueuedRequest request = entry.request();
    if (!request.hasFailed()) {
      throw new ConflictException(
          id + " of job " + job + " is still waiting or running, so it needs no retry");
    }
    StoredRecord holder = holderOf(tx, job, request.key());
    if (holder != null) {
      throw new ConflictException(
          ConflictException.Kind.EXISTS,
          id
              + " of job "
              + job
              + " has the same key as "
              + JobVariables.keyOf(QueuedRequest.of(holder).id())
              + "; wait until that request has ended, or discard one of the two");
    }
    update(tx, entry.record(), Progress.dueAt(tx.now()));
  }

  public static void discard(Transaction tx, String job, String id) {
    Entry entry = find(tx, job, id);
    QueuedRequest.Attempt attempt = entry.request().progress().attempt();
    if (attempt != null) {
      abandon(tx, id + " of job " + job, attempt);
    }
    tx.delete(entry.record().id());
  }

  /** Gives up a run whose remaining tasks cannot end, which frees its place. */
  private static void abandon(Transaction tx, String request, QueuedRequest.Attempt attempt) {
    List<Task> working = RequestAttempts.workingTasks(tx, attempt);
    Service job = tx.service(attempt.service());
    if (job == null
        || working.isEmpty()
        || !working.stream().allMatch(task -> RequestAttempts.isDispensable(tx, task))) {
      throw new ConflictException(
          request
              + (working.stream()
                      .anyMatch(task -> task.status().isStopping() && tx.specOf(task).isFenced())
                  ? " has a fenced task whose thread does not end; end that thread, or restart its node"
                  : " is running; cancel run "
                      + attempt.run()
                      + ", and wait until its tasks have ended"));
    }
    JobRun run = job.job() == null ? null : job.job().run(attempt.run());
    if (run != null && run.isActive()) {
      JobWrites.end(tx, job, run, JobRun.State.CANCELLED, "its request was discarded");
    }
    RequestWarnings.log(
        LOG,
        request
            + " is discarded, although a thread of task "
            + tx.nameOf(working.getFirst())
            + " still runs, and can overlap with the next run");
  }

  private static Entry find(State state, String job, String id) {
    RecordId parsed = JobVariables.requestWithKey(id);
    Entry entry =
        parsed == null ? null : RequestTable.of(state, state.confinedTo()).queue(job).get(parsed);
    if (entry == null) {
      throw new NotFoundException(
          "job "
              + job
              + " has no request with the id "
              + id
              + "; it may have completed, so list the job's requests");
    }
    return entry;
  }

  /** Ends the attempts of the request whose run a user cancels. Does nothing for any other run. */
  public static void giveUp(Transaction tx, Service job, JobRun run) {
    Entry entry = RequestTable.attemptedBy(tx, job, run);
    if (entry != null && !entry.request().progress().givenUp()) {
      update(
          tx,
          entry.record(),
          entry
              .request()
              .progress()
              .failedWith("run " + run.iteration() + " was cancelled on request", true));
    }
  }

  /** Keeps a blocked request as failed, which frees its key for the request with the given id. */
  static void displace(Transaction tx, StoredRecord blocked, String successor) {
    Progress last = QueuedRequest.of(blocked).progress();
    String error =
        "the job no longer accepted its parameters, so " + successor + " has taken its key";
    update(tx, blocked, new Progress(last.due(), last.failures(), error, true, null));
  }

  /**
   * Removes a service and the requests for its name. Only an explicit removal may call this method,
   * because a deployment that omits a job must keep its requests.
   */
  public static void removeWithRequests(Transaction tx, Service service) {
    tx.put(service.withRemoved(tx.now()));
    if (service.spec().mode().isJob()) {
      removeAll(tx.in(service.scope()), service.name());
    }
  }

  /**
   * Removes the requests for a job that is no longer declared, and returns whether there were any.
   */
  public static boolean removeUndeclared(Transaction tx, String job) {
    boolean undeclared =
        RequestTable.of(tx, tx.confinedTo()).queue(job).size() > 0 && tx.serviceNamed(job) == null;
    if (undeclared) {
      removeAll(tx, job);
    }
    return undeclared;
  }

  private static void removeAll(Transaction tx, String job) {
    RequestTable.kindOf(job).all(tx).forEach(request -> tx.delete(request.id()));
  }

  /**
   * Stores the progress of a request, and renames its record if the request takes or frees a key.
   */
  static void update(Transaction tx, StoredRecord stored, Progress progress) {
    StoredRecord next = QueuedRequest.of(stored).with(progress).toRecord(stored.scope());
    if (!next.id().equals(stored.id())) {
      tx.delete(stored.id());
    }
    tx.put(next);
  }

  static Instant checkedDue(Instant due) {
    Check.of("Jobs")
        .that(
            due != null && !due.isBefore(Instant.EPOCH) && !due.isAfter(LATEST_DUE),
            "due",
            due,
            "a time in the years 1970 to 9999")
        .orThrow();
    return due;
  }

  static String checkedKey(String key) {
    return RecordNames.checked("Jobs", "key", key);
  }
}

package io.swarm4j.store.internal.queue;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.RecordFormat;
import io.swarm4j.store.internal.RecordKind;
import io.swarm4j.store.internal.StateReader;
import io.swarm4j.store.internal.collections.PersistentMap;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The immutable index of the enqueued requests of one scope.
 *
 * @param queues the queues that are not empty, by the job's name in lower case
 * @param bytes the size of the requests' stored values
 */
public record RequestTable(PersistentMap<String, RequestQueue> queues, int count, long bytes) {
  public static final RequestTable EMPTY = new RequestTable(PersistentMap.empty(), 0, 0);

  static final RecordKind<QueuedRequest> RECORDS =
      RecordKind.of(StoredRecord.RESERVED + "queue.", RecordFormat.encoded(QueuedRequest.class));

  /** Returns the requests of a scope. The read is not recorded for conflict detection. */
  public static RequestTable of(State state, String scope) {
    return StateReader.requests(state, scope);
  }

  public static RequestQueue queueOf(State state, Service job) {
    return of(state, job.scope()).queue(job.name());
  }

  /** Returns the request of which a run is the current attempt, or null if there is none. */
  public static RequestQueue.@Nullable Entry attemptedBy(State state, Service job, JobRun run) {
    RecordId id = JobVariables.requestOf(run);
    RequestQueue.Entry entry = id == null ? null : queueOf(state, job).get(id);
    return entry != null
            && new QueuedRequest.Attempt(job.id(), run.iteration())
                .equals(entry.request().progress().attempt())
        ? entry
        : null;
  }

  public static RecordKind<QueuedRequest> kindOf(String job) {
    return RECORDS.with(job.toLowerCase(Locale.ROOT));
  }

  public static boolean isRequest(@Nullable StoreObject object) {
    return RECORDS.includes(object);
  }

  /** Returns the name of a request's job in lower case. */
  public static String jobOf(StoredRecord request) {
    return RECORDS.suffixOf(request);
  }

  public RequestQueue queue(String job) {
    return Objects.requireNonNullElse(queues.get(job.toLowerCase(Locale.ROOT)), RequestQueue.EMPTY);
  }

  /** Returns this table after the change of a request. */
  public RequestTable after(Change change) {
    String job = jobOf((StoredRecord) change.latest());
    RequestQueue queue = queue(job);
    int newCount = count;
    long newBytes = bytes;
    if (change.before() instanceof StoredRecord before) {
      queue = queue.without(before);
      newCount--;
      newBytes -= before.value().size();
    }
    if (change.after() instanceof StoredRecord after) {
      queue = queue.with(after);
      newCount++;
      newBytes += after.value().size();
    }
    return new RequestTable(
        queue.size() == 0 ? queues.remove(job) : queues.put(job, queue), newCount, newBytes);
  }
}

package io.swarm4j.store.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the size limit of one entry in a replicated log.
 *
 * <p>The limit is checked while a request writes to the transaction, so that only the oversized
 * request fails. If the log rejected the whole entry instead, the leader would also lose its
 * leadership. Checking early costs an extra encoding of most objects. This class is stateless and
 * thread-safe.
 */
public final class EntrySize {

  /**
   * The maximum encoded size of the objects in one log entry, in bytes. The log accepts entries of
   * 8 MiB. The remaining 256 KiB are reserved for follow-up writes in the same entry.
   */
  public static final int MAX_BYTES = (8 << 20) - (256 << 10);

  /**
   * The number of bytes by which a log entry may exceed its size limit if the last change is small.
   * This allowance ensures that a very large object that is already stored can still be stopped or
   * removed.
   */
  private static final int GRACE = 128 << 10;

  /**
   * Assumed encoded size of a task without an error or result. Such tasks are written often, so the
   * estimate avoids encoding them twice.
   */
  private static final int TASK_BYTES = 96;

  private static final int MAX_UTF8 = 3; // Maximum UTF-8 bytes per char.

  /**
   * Holds the codec so that it is created lazily. A swarm without a replicated log does not need
   * it.
   */
  private static final class Encoder {
    private static final RecordCodec CODEC = RecordCodec.create();
  }

  private EntrySize() {}

  /**
   * Returns the number of bytes that an object takes in a log entry, or 0 for null. The size of an
   * ordinary task is estimated.
   */
  public static long of(@Nullable StoreObject object) {
    if (object instanceof Task task && ofContent(task.status()) == 0) {
      return TASK_BYTES;
    }
    return object == null ? 0 : Encoder.CODEC.encode(StoreObject.class, object).length;
  }

  /**
   * Returns an upper bound for the encoded size of a task's error text, reason, health check output
   * and result.
   */
  public static long ofContent(TaskStatus status) {
    long bytes = 2L * MAX_UTF8 * status.err().length();
    if (status.health() != null) {
      for (var result : status.health().log()) {
        bytes += (long) MAX_UTF8 * result.output().length();
      }
    }
    TaskStatus.ContainerStatus container = status.container();
    return container == null || container.result() == null
        ? bytes
        : bytes + container.result().size();
  }

  /**
   * Checks that a log entry is within the size limit.
   *
   * @param bytes the encoded size of all objects in the entry, including the last change
   * @param last the change that brought the entry to that size
   * @throws io.swarm4j.model.InvalidSpecException if the entry is too large
   */
  public static void check(long bytes, Change last) {
    if (bytes <= MAX_BYTES || (bytes <= MAX_BYTES + GRACE && isSmallChange(last))) {
      return;
    }
    Check.of("request")
        .that(
            false,
            "size",
            bytes + " bytes",
            "at most "
                + MAX_BYTES
                + " bytes of changed objects, including a service's earlier specs and job runs;"
                + " make the objects smaller, or split the request")
        .orThrow();
  }

  /**
   * Checks that all changes of a request together fit in one log entry.
   *
   * @return the size of the changes in bytes
   * @throws io.swarm4j.model.InvalidSpecException if the changes are too large
   */
  public static long check(List<Change> changes) {
    long bytes = 0;
    for (Change change : changes) {
      bytes += of(change.after());
      check(bytes, change);
    }
    return bytes;
  }

  private static boolean isSmallChange(Change change) {
    return (change.before() != null || change.after() instanceof Task)
        && of(change.after()) - of(change.before()) < 1024;
  }

  /**
   * Returns about how many bytes longer one version of an object is than another. One transaction
   * can start and end many runs of a job, so only the runs that differ are encoded.
   */
  public static long growth(@Nullable StoreObject before, StoreObject after) {
    if (before instanceof Service was
        && after instanceof Service now
        && was.job() != null
        && now.job() != null
        && now.withJob(was.job()).equals(was)) {
      return ofStatus(now.job(), was.job()) - ofStatus(was.job(), now.job());
    }
    return of(after) - of(before);
  }

  private static long ofStatus(JobStatus status, JobStatus other) {
    Set<JobRun> shared = Collections.newSetFromMap(new IdentityHashMap<>(other.runs().size()));
    shared.addAll(other.runs());
    List<JobRun> own = status.runs().stream().filter(run -> !shared.contains(run)).toList();
    return Encoder.CODEC.encode(JobStatus.class, status.withRuns(own)).length;
  }
}

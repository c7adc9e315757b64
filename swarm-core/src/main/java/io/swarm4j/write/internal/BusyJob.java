package io.swarm4j.write.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.write.internal.LeaderLink.Write;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes a follower's write of a job, so that the leader can merge it with the runs that have
 * started or ended meanwhile. Each run rewrites its job's service, so a follower could otherwise
 * never update a busy job or cancel one of its runs.
 *
 * <p>Only a write that changes no run, or only ends active runs, can be merged. It still conflicts
 * with any change of the service apart from the job's status.
 *
 * @param digest the digest of the service that the follower saw, without the job's status
 * @param endedRuns the numbers of the active runs that the write ends
 */
public record BusyJob(ServiceId service, Payload digest, List<Integer> endedRuns) {

  /** Describes the jobs among a request's changes that the leader may merge. */
  static List<BusyJob> among(List<Change> changes) {
    List<BusyJob> jobs = new ArrayList<>();
    for (Change change : changes) {
      if (change.before() instanceof Service before
          && change.after() instanceof Service after
          && before.job() != null
          && after.job() != null
          && after.spec().mode().isJob()) {
        List<Integer> ended =
            before.job().active().stream()
                .map(JobRun::iteration)
                .filter(number -> endOf(after, number) != null)
                .toList();
        if (withEnds(before.job(), ended, after).equals(after.job())) {
          jobs.add(new BusyJob(before.id(), digestOf(before), ended));
        }
      }
    }
    return jobs;
  }

  private static @Nullable JobRun endOf(Service job, int number) {
    JobRun run = Objects.requireNonNull(job.job()).run(number);
    return run == null || run.isActive() ? null : run;
  }

  /** Returns the status with the given active runs as they have ended in the written service. */
  private static JobStatus withEnds(JobStatus status, List<Integer> ended, Service written) {
    return status.withRuns(
        status.runs().stream()
            .map(run ->
                run.isActive() && ended.contains(run.iteration())
                    ? Objects.requireNonNull(endOf(written, run.iteration()))
                    : run)
            .toList());
  }

  private static Payload digestOf(Service job) {
    Meta meta = new Meta(0, Instant.EPOCH, Instant.EPOCH, job.scope(), job.meta().owner());
    Payload encoded = Encoded.of(Service.class, job.withJob(null).withMeta(meta));
    try {
      return new Payload(MessageDigest.getInstance("SHA-256").digest(encoded.bytes()));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JVM must provide SHA-256", impossible);
    }
  }

  /** Returns the write as the follower would have made it with the runs of {@code state}. */
  static Write rebase(Write write, State state) {
    if (write.busyJobs().isEmpty()) {
      return write;
    }
    LogEntry entry = write.changes();
    List<StoreObject> puts = new ArrayList<>(entry.puts());
    List<Long> expected = new ArrayList<>(write.expected());
    Set<Id> written = puts.stream().map(StoreObject::id).collect(Collectors.toSet());
    for (BusyJob job : write.busyJobs()) {
      Service present = state.service(job.service);
      JobStatus status = present == null ? null : present.job();
      if (present == null || status == null || !job.fits(state, present, status, written)) {
        continue;
      }
      for (int i = 0; i < puts.size(); i++) {
        if (puts.get(i) instanceof Service made && made.id().equals(job.service)) {
          puts.set(i, made.withJob(withEnds(status, job.endedRuns, made)));
          expected.set(i, present.meta().version());
        }
      }
    }
    return write.rebased(puts, expected, write.premises());
  }

  /**
   * Checks that only the job's status has changed, that the runs to end are still active, and that
   * the write stops all their tasks.
   */
  private boolean fits(State state, Service present, JobStatus status, Set<Id> written) {
    return digestOf(present).equals(digest)
        && status.active().stream().map(JobRun::iteration).toList().containsAll(endedRuns)
        && state.tasksOf(service).stream()
            .filter(task -> endedRuns.contains(task.iteration()))
            .filter(task -> task.isDesiredAlive() && !task.state().isTerminal())
            .allMatch(task -> written.contains(task.id()));
  }
}

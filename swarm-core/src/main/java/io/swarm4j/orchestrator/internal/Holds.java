package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Hold;
import io.swarm4j.model.Hold.Stage;
import io.swarm4j.model.RolloutRecord;
import io.swarm4j.model.RolloutRecord.Outcome;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.store.Transaction;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Changes the {@link Hold} of a service on behalf of API requests. A hold keeps a new spec from
 * replacing tasks while it waits for jobs, canary tasks or approval.
 *
 * <p>These methods change only the service object, so they can run on any manager. {@link Releases}
 * starts and stops the tasks on the leader.
 */
final class Holds {

  private Holds() {}

  /**
   * Returns a copy of the service whose update is on hold. The current spec replaces no tasks until
   * the required jobs have run, the canary tasks are ready and any required approval is given. The
   * jobs are the first of these stages.
   *
   * @param stable the version of the spec that tasks run in the meantime, or 0 for a new service
   * @param lastChange the revision of the service's previous change; see {@link
   *     ReleaseJobs#firstRuns}
   */
  static Service begun(Transaction tx, Service service, long stable, long lastChange) {
    Map<String, Integer> runs = ReleaseJobs.firstRuns(tx, service, lastChange);
    Hold hold =
        new Hold(Stage.JOBS, tx.now(), stable, service.specVersion(), runs, List.of(), false);
    return underWay(tx, service.withHold(hold));
  }

  /**
   * Returns a copy of the service in which a failed update is started again. This applies to an
   * update that failed before it replaced any task, while it was waiting for its jobs or canaries.
   * Jobs that have already completed do not run again.
   */
  static Service resumed(Transaction tx, Service service) {
    Hold hold = Objects.requireNonNull(service.hold());
    Map<String, Integer> runs = ReleaseJobs.firstRuns(tx, service, tx.revision());
    return underWay(
        tx, service.withHold(hold.in(Stage.JOBS, tx.now()).withJobs(runs, hold.completedJobs())));
  }

  private static Service underWay(Transaction tx, Service service) {
    Service logged =
        service.previousVersion() == 0 ? service : RolloutLog.begun(service, tx.now(), false, "");
    return logged.withUpdateStatus(
        new UpdateStatus(UpdateStatus.State.UPDATING, tx.now(), null, "release held"));
  }

  /**
   * Returns a copy of the service in which canary tasks must run the current spec version, so that
   * existing canaries are replaced. The service must have an update that is waiting for jobs,
   * canaries or approval.
   */
  static Service renewed(Service service) {
    Hold hold = Objects.requireNonNull(service.hold());
    return with(service, hold, service.specVersion(), hold.promoted());
  }

  /**
   * Returns a copy of the service in which the pending update is marked as approved. The update
   * must be held, which means that it is waiting for jobs, canary tasks or approval.
   *
   * @throws ConflictException if no update is held, or the held update has failed
   */
  static Service promoted(Service service) {
    Hold hold = required(service, "promote");
    if (hold.stage() == Stage.FAILED) {
      UpdateStatus status = Objects.requireNonNull(service.updateStatus());
      throw new ConflictException(
          "service " + service.name() + " cannot be promoted: " + status.message());
    }
    return with(service, hold, hold.version(), true);
  }

  private static Service with(Service service, Hold hold, long version, boolean promoted) {
    return service.withHold(
        new Hold(
            hold.stage(),
            hold.since(),
            hold.stableVersion(),
            version,
            hold.firstRuns(),
            hold.completedJobs(),
            promoted));
  }

  /**
   * Returns the status of a service's update that is waiting for jobs, canaries or approval.
   *
   * @param verb the requested operation, for the error message
   * @throws ConflictException if the service has no such update
   */
  static Hold required(Service service, String verb) {
    Hold hold = service.hold();
    if (hold != null) {
      return hold;
    }
    UpdateStatus status = service.updateStatus();
    String why =
        !service.spec().effectiveUpdate().holdsReleases()
            ? "its update policy has no job, canaries or approval; set one, then update the service"
            : status == null
                ? "update the service first"
                : "the status of its last roll-out is \""
                    + status.message()
                    + "\"; update the service, or roll it back";
    throw new ConflictException(
        "service " + service.name() + " holds no release to " + verb + ": " + why);
  }

  /**
   * Checks whether a roll-out of {@code spec} began but never completed. Returns false unless the
   * spec's update policy makes a roll-out wait for jobs, canaries or approval. If the result is
   * true, a rollback to this spec must not skip its jobs and canaries.
   */
  static boolean wasNeverRolledOut(Service service, ServiceSpec spec) {
    if (!spec.effectiveUpdate().holdsReleases()) {
      return false;
    }
    boolean begun = service.hold() != null && OutdatedTasks.isOfSameRelease(service.spec(), spec);
    for (RolloutRecord record : service.rollouts()) {
      ServiceSpec rolledOut = service.specAt(record.toVersion());
      if (rolledOut != null && OutdatedTasks.isOfSameRelease(rolledOut, spec)) {
        if (record.outcome() == Outcome.COMPLETED) {
          return false;
        }
        begun |= record.kind() == RolloutRecord.Kind.UPDATE;
      }
    }
    return begun;
  }
}

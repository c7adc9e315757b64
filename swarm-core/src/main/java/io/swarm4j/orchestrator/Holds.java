package io.swarm4j.orchestrator;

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
 * What requests do to a {@link Hold}. They change the service alone, so that any manager can run
 * them; {@link Releases} starts and ends the tasks that follow from it.
 */
final class Holds {
  /** How the cause of a rollback begins that gives up a held release. */
  static final String ABORTED = "release aborted";

  private Holds() {}

  /**
   * The service with its current spec held.
   *
   * @param stable version of the spec that runs meanwhile; 0 for none
   * @param lastChange the revision at which the service was changed before; see {@link
   *     ReleaseJobs#firstRuns}
   */
  static Service begun(Transaction tx, Service service, long stable, long lastChange) {
    Map<String, Integer> runs = ReleaseJobs.firstRuns(tx, service, lastChange);
    Hold hold =
        new Hold(Stage.JOBS, tx.now(), stable, service.specVersion(), runs, List.of(), false);
    return underWay(tx, service.withHold(hold));
  }

  /** Another attempt after a failure; jobs that have completed do not run again. */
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

  /** The held service whose canaries have to run its current spec. */
  static Service renewed(Service service) {
    Hold hold = Objects.requireNonNull(service.hold());
    return with(service, hold, service.specVersion(), hold.promoted());
  }

  /** The held service with a note that it is promoted. */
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

  /** The hold that a request needs. */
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
                : "its last roll-out says \"" + status.message() + "\"; update it, or roll it back";
    throw new ConflictException(
        "service " + service.name() + " holds no release to " + verb + ": " + why);
  }

  /**
   * Whether a kept spec is of a release that asks to be held, and that was begun but never
   * completed: a rollback to it must not skip its jobs and canaries.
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

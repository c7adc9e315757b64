package io.swarm4j.orchestrator;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Hold;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.RolloutRecord.Outcome;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdatePolicy.WhilePaused;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.UpdateStatus.State;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which a service's spec changes.
 *
 * <p>What the tasks run is a release. A change that replaces no task, such as another number of
 * replicas, belongs to the release in force: while that is rolled out, or paused, it changes
 * neither the state of the roll-out nor the way back. And the way back of a release leads to the
 * last one that was rolled out to its end.
 *
 * <p>A new release is held if its update policy asks for that; {@link Releases} takes it from
 * there.
 */
public final class ServiceWrites {
  private ServiceWrites() {}

  /** Stores a new service; its first tasks wait for the jobs that its update policy names. */
  public static Service create(Transaction tx, ServiceId id, ServiceSpec spec) {
    Service service = tx.put(Service.create(id, spec));
    return spec.effectiveUpdate().before().isEmpty()
        ? service
        : tx.put(Holds.begun(tx, service, 0, -1));
  }

  /**
   * Puts a new spec in force. An equal spec changes nothing, but for a paused roll-out, which it
   * resumes, as other policies do.
   *
   * @return the service as stored
   */
  public static Service update(Transaction tx, Service service, ServiceSpec spec) {
    if (spec.equals(service.spec())) {
      return hasFailed(service) ? tx.put(goingOn(tx, service, service)) : service;
    }
    if (!OutdatedTasks.isOfSameRelease(service.spec(), spec)) {
      return tx.put(release(tx, service, spec));
    }
    if (!isRollingOut(service)) {
      return tx.put(revise(tx, service, spec).withoutUpdateStatus());
    }
    Service changed = amend(tx, service, spec);
    return tx.put(
        hasFailed(service) && !hasSamePolicies(service.spec(), spec)
            ? goingOn(tx, service, changed)
            : changed);
  }

  /**
   * Whether a service that a follower has written begins a release without knowing of the last runs
   * of its jobs. One of those would then count as its own.
   */
  public static boolean overlooksRuns(Transaction newest, Service written) {
    Service present = newest.service(written.id());
    Hold before = present == null ? null : present.hold();
    Hold hold = written.hold();
    return hold != null
        && (before == null || !before.since().equals(hold.since()))
        && !ReleaseJobs.areAhead(newest, written, hold);
  }

  /** The service under another spec that belongs to the roll-out in progress. */
  private static Service amend(Transaction tx, Service service, ServiceSpec spec) {
    return withSpec(tx, service, spec).withPreviousVersion(service.previousVersion());
  }

  /** The service under a new release, which is held unless it is the stable one. */
  private static Service release(Transaction tx, Service service, ServiceSpec spec) {
    Service revised = revise(tx, service, spec).withoutUpdateStatus().withAbandonedVersion(0);
    UpdatePolicy policy = spec.effectiveUpdate();
    if (!policy.holdsReleases()) {
      return revised;
    }
    long stable = isSucceeding(tx, service) ? service.specVersion() : revised.previousVersion();
    ServiceSpec old = revised.specAt(stable);
    return (old == null ? policy.before().isEmpty() : OutdatedTasks.isOfSameRelease(old, spec))
        ? revised
        : Holds.begun(tx, revised.withPreviousVersion(stable), stable, service.meta().version());
  }

  /** Whether the current release is replacing tasks, and has shown that it can run. */
  private static boolean isSucceeding(Transaction tx, Service service) {
    UpdateStatus status = service.updateStatus();
    return service.hold() == null
        && status != null
        && status.state() == State.UPDATING
        && RolloutProof.hasAnyRun(tx, service);
  }

  /**
   * Has tasks replaced for a new version of a secret or config. That is no release: no job runs for
   * it, and it is not held. A release that is held stays so, and gets new canaries.
   *
   * @param spec the current spec, with references to that version where they are pinned
   */
  public static Service renew(Transaction tx, Service service, ServiceSpec spec) {
    ServiceSpec renewed = spec.equals(service.spec()) ? forced(spec) : spec;
    return tx.put(
        service.hold() == null
            ? revise(tx, service, renewed).withoutUpdateStatus()
            : Holds.renewed(amend(tx, service, renewed)));
  }

  /**
   * Lets a held release replace the old one, as soon as its jobs have completed and its canaries
   * are ready.
   *
   * @throws ConflictException if no release is held, or it has failed
   */
  public static Service promote(Transaction tx, Service service) {
    Service promoted = Holds.promoted(service);
    return promoted.equals(service) ? service : tx.put(promoted);
  }

  /**
   * Gives up a held release: the stable spec is in force again.
   *
   * @throws ConflictException if no release is held, or it is the first
   */
  public static Service abort(Transaction tx, Service service) {
    if (Holds.required(service, "abort").stableVersion() == 0) {
      throw new ConflictException(
          "service "
              + service.name()
              + " holds its first release, and has none to return to; remove or update the service");
    }
    return rollbackFailed(tx, service, Holds.ABORTED + " on request");
  }

  /** The service whose roll-out was paused until now; a rollback stays one. */
  private static Service goingOn(Transaction tx, Service paused, Service changed) {
    if (paused.hold() != null) {
      return Holds.resumed(tx, changed);
    }
    UpdateStatus status = paused.updateStatus();
    return status != null && status.state() == State.ROLLBACK_PAUSED
        ? changed.withUpdateStatus(
            new UpdateStatus(State.ROLLBACK_STARTED, tx.now(), null, "rollback resumed"))
        : changed.withoutUpdateStatus();
  }

  private static boolean hasSamePolicies(ServiceSpec old, ServiceSpec now) {
    return old.effectiveUpdate().equals(now.effectiveUpdate())
        && old.effectiveRollback().equals(now.effectiveRollback());
  }

  /** Whether a roll-out of the service replaces no task for now: it has failed, or is held. */
  public static boolean isPaused(Service service) {
    return service.hold() != null || hasFailed(service);
  }

  /** Whether a roll-out of the service has failed and waits for a user to decide. */
  public static boolean hasFailed(Service service) {
    if (service.hold() != null) {
      return service.hold().stage() == Hold.Stage.FAILED;
    }
    UpdateStatus status = service.updateStatus();
    return status != null
        && (status.state() == State.PAUSED || status.state() == State.ROLLBACK_PAUSED);
  }

  /** Whether a roll-out of the service has begun and not come to its end. */
  static boolean isRollingOut(Service service) {
    UpdateStatus status = service.updateStatus();
    return isPaused(service)
        || (status != null
            && (status.state() == State.UPDATING || status.state() == State.ROLLBACK_STARTED));
  }

  /** The policy under which the current spec is rolled out, or was. */
  public static UpdatePolicy rolloutPolicy(Service service) {
    UpdateStatus status = service.updateStatus();
    boolean rollback =
        status != null
            && (status.state() == State.ROLLBACK_STARTED
                || status.state() == State.ROLLBACK_PAUSED
                || status.state() == State.ROLLBACK_COMPLETED);
    return rollback ? service.spec().effectiveRollback() : service.spec().effectiveUpdate();
  }

  /** Whether a slot may have a new task beside an old one, under any spec that is kept. */
  public static boolean mayStartFirst(Service service) {
    return startsFirst(service.spec())
        || service.history().stream().anyMatch(revision -> startsFirst(revision.spec()));
  }

  private static boolean startsFirst(ServiceSpec spec) {
    return spec.effectiveUpdate().order() == UpdateOrder.START_FIRST
        || spec.effectiveRollback().order() == UpdateOrder.START_FIRST;
  }

  /** Whether a task that has ended is not to be replaced until its roll-out resumes. */
  static boolean holds(Transaction tx, Service service, Task task) {
    return service.hold() == null
        && isPaused(service)
        && rolloutPolicy(service).whilePaused() == WhilePaused.HOLD
        && !OutdatedTasks.isOutdated(tx, service, task);
  }

  /**
   * A service with the release that the next task in the place of {@code old} is to run: while a
   * roll-out is paused, one that had to move keeps its own, since that is no step of the roll-out.
   * How it moves is up to the current policies.
   */
  static Service forSuccessorOf(Transaction tx, Service service, Task old) {
    if (service.hold() != null) {
      return service.forSlot(old.slot());
    }
    ServiceSpec own = service.specAt(old.specVersion());
    boolean keepsItsOwn =
        isPaused(service)
            && !RestartHistory.endedByItself(old)
            && OutdatedTasks.isOutdated(tx, service, old);
    return own != null && keepsItsOwn
        ? service
            .withSpec(service.spec().withTask(own.task()).withEndpoint(own.endpoint()))
            .withSpecVersion(old.specVersion())
        : service;
  }

  /** Has all tasks of a service replaced, though nothing else changes. */
  public static Service force(Transaction tx, Service service) {
    return update(tx, service, forced(service.spec()));
  }

  private static ServiceSpec forced(ServiceSpec spec) {
    TaskSpec task = spec.task();
    return spec.withTask(task.withForceUpdate(task.forceUpdate() + 1));
  }

  /**
   * Brings an earlier spec back in force, on request. That is not held, unless the release never
   * got past its hold; to leave a held release for the stable one is to abort it.
   *
   * @param version which one; the one before the present is {@link Service#previousVersion}
   * @throws NotFoundException if the service has no such version, or keeps it no longer
   */
  public static Service rollback(Transaction tx, Service service, long version) {
    Hold hold = service.hold();
    if (hold != null && version == hold.stableVersion()) {
      return abort(tx, service);
    }
    if (Holds.wasNeverRolledOut(service, kept(service, version))) {
      return update(tx, service, kept(service, version));
    }
    ServiceSpec earlier =
        version == service.previousVersion() && isRollingOut(service)
            ? lastGood(service)
            : kept(service, version);
    // The controller of a service with an owner would undo any rollback at once.
    boolean abandons = wayBack(service) != null || service.meta().owner() != null;
    return tx.put(
        leave(tx, service, earlier, abandons)
            .withPreviousVersion(hold == null ? service.specVersion() : hold.stableVersion())
            .withUpdateStatus(
                new UpdateStatus(
                    State.ROLLBACK_STARTED, tx.now(), null, "manually requested rollback")));
  }

  /**
   * Whether there is an earlier release to which a failed one may go back: not if all that is known
   * of its tasks is that they could not start, as with an image that is not there, nor if the
   * present release had been rolled out to its end and only nodes that came later fail.
   */
  static boolean hasGoodRelease(Transaction tx, Service service) {
    List<Task> tasks =
        tx.tasksOf(service.id()).stream()
            .filter(task -> task.specVersion() == service.previousVersion())
            .toList();
    return service.previousSpec() != null
        && !RolloutLog.wasCompleted(service)
        && (tasks.stream().noneMatch(ServiceWrites::couldNotStart)
            || tasks.stream().anyMatch(task -> task.status().container() != null));
  }

  private static boolean couldNotStart(Task task) {
    return task.state() == TaskState.REJECTED
        || (TaskEnds.isOwnFailure(task) && task.status().container() == null);
  }

  /** Goes back because the current spec's roll-out failed; there is no way back from that. */
  static Service rollbackFailed(Transaction tx, Service service, String why) {
    Service failed = RolloutLog.ended(service, tx.now(), Outcome.FAILED, why);
    return tx.put(
        leave(tx, failed, lastGood(service), true)
            .withPreviousVersion(0)
            .withUpdateStatus(new UpdateStatus(State.ROLLBACK_STARTED, tx.now(), null, why)));
  }

  /** The service under an earlier spec, with a note of the release that it gives up. */
  private static Service leave(
      Transaction tx, Service service, ServiceSpec earlier, boolean abandons) {
    Service back = revise(tx, service, earlier);
    if (OutdatedTasks.isOfSameRelease(service.spec(), earlier)) {
      return back;
    }
    return abandons && tx.cluster().featureLevel() >= 4
        ? back.withAbandonedVersion(service.specVersion())
            .withDeclaredReplicas(service.declaredReplicas())
        : back.withAbandonedVersion(0);
  }

  /**
   * A spec that the service has or had.
   *
   * @throws NotFoundException if it has no such version, or keeps it no longer
   */
  public static ServiceSpec kept(Service service, long version) {
    ServiceSpec spec = service.specAt(version);
    if (spec == null) {
      throw new NotFoundException(
          "service "
              + service.name()
              + " keeps no spec of version "
              + version
              + "; it is at version "
              + service.specVersion()
              + " and keeps "
              + (service.history().isEmpty()
                  ? "no earlier one"
                  : service.history().stream().map(Service.SpecRevision::version).toList()));
    }
    return spec;
  }

  /** The service under another release. */
  private static Service revise(Transaction tx, Service service, ServiceSpec spec) {
    Service revised = RolloutLog.superseded(withSpec(tx, service, spec), tx.now());
    if (service.hold() != null) {
      return revised.withoutHold().withPreviousVersion(service.hold().stableVersion());
    }
    return hasWorked(tx, service)
        ? revised
        : revised.withPreviousVersion(service.previousVersion());
  }

  /** Whether the current release came to its end, so that one may go back to it. */
  private static boolean hasWorked(Transaction tx, Service service) {
    UpdateStatus status = service.updateStatus();
    if (service.previousSpec() == null) {
      return true;
    }
    if (status == null) { // there was nothing to replace, or the updater has not looked yet
      return tx.tasksOf(service.id()).stream()
          .filter(task -> !service.spec().mode().isJob() || !task.state().isTerminal())
          .noneMatch(task -> task.isDesiredAlive() && OutdatedTasks.isOutdated(tx, service, task));
    }
    return status.state() != State.UPDATING && status.state() != State.PAUSED;
  }

  private static Service withSpec(Transaction tx, Service service, ServiceSpec spec) {
    int keep = tx.cluster().spec().specHistoryLimit();
    Set<Long> inUse = new HashSet<>();
    if (service.history().size() + 1 > keep) {
      for (Task task : tx.tasksOf(service.id())) {
        inUse.add(task.specVersion());
      }
      inUse.add(service.previousVersion());
      inUse.add(service.abandonedVersion());
      inUse.add(firstAfter(service, service.previousVersion()).version());
      inUse.addAll(lastOfReleases(service, spec, keep));
    }
    Service changed = service.withNewSpec(spec, keep, inUse);
    return spec.mode().equals(service.spec().mode()) ? changed : changed.withDeclaredReplicas(null);
  }

  /** The last versions of the newest releases before {@code next}: scaling pushes none out. */
  private static List<Long> lastOfReleases(Service service, ServiceSpec next, int most) {
    List<Long> versions = new ArrayList<>();
    List<SpecRevision> all = new ArrayList<>(service.history());
    all.add(0, new SpecRevision(service.specVersion(), service.spec()));
    ServiceSpec newer = next;
    for (SpecRevision revision : all) {
      if (versions.size() < most && !OutdatedTasks.isOfSameRelease(revision.spec(), newer)) {
        versions.add(revision.version());
      }
      newer = revision.spec();
    }
    return versions;
  }

  /**
   * The spec that a release may go back to while it is rolled out or paused: what that needs is in
   * use. Null if there is none.
   */
  public static @Nullable ServiceSpec wayBack(Service service) {
    UpdateStatus status = service.updateStatus();
    boolean open =
        status != null && (status.state() == State.UPDATING || status.state() == State.PAUSED);
    return open && !RolloutLog.wasCompleted(service) ? service.previousSpec() : null;
  }

  /**
   * The specs whose networks, secrets and configs a service needs: that of its current release, and
   * that of the one that this may go back to.
   */
  public static List<ServiceSpec> neededSpecs(Service service) {
    ServiceSpec wayBack = wayBack(service);
    return wayBack == null ? List.of(service.spec()) : List.of(service.spec(), wayBack);
  }

  /** Whether a service needs one of the secrets and configs that are meant. */
  public static boolean refersTo(Service service, Predicate<PayloadReference> meant) {
    return !service.isRemoved()
        && neededSpecs(service).stream()
            .flatMap(spec -> spec.task().container().payloads().stream())
            .anyMatch(meant);
  }

  /** The last release that worked, with what was changed since that replaces no task. */
  private static ServiceSpec lastGood(Service service) {
    ServiceSpec good = kept(service, service.previousVersion());
    ServiceSpec begun = firstAfter(service, service.previousVersion()).spec();
    ServiceSpec now = service.spec();
    return good.withMode(begun.mode().equals(now.mode()) ? good.mode() : now.mode())
        .withLabels(begun.labels().equals(now.labels()) ? good.labels() : now.labels());
  }

  private static SpecRevision firstAfter(Service service, long version) {
    SpecRevision first = new SpecRevision(service.specVersion(), service.spec());
    for (SpecRevision revision : service.history()) { // newest first
      if (revision.version() > version) {
        first = revision;
      }
    }
    return first;
  }
}

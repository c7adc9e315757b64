package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Hold;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdatePolicy.WhilePaused;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.UpdateStatus.State;
import io.swarm4j.model.internal.AbortedRelease;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.DataPolicies;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Provides the state changes that create, update, promote, abort and roll back a service.
 *
 * <p>A <em>release</em> is a change of what the tasks run. A change that replaces no task, such as
 * scaling, does not start a new release. It affects neither a running or paused roll-out nor the
 * rollback target. The rollback target is the last release whose roll-out completed.
 *
 * <p>The update policy can require jobs, canaries or approval. A new release then waits for them
 * before it replaces tasks, and {@link Releases} takes it through these stages.
 *
 * <p>This class is stateless. Its methods write only the service, and leave the tasks to the
 * leader's reconcilers. They can therefore run in a request on any manager, but tasks change only
 * after the method has returned.
 */
public final class ServiceWrites {
  private ServiceWrites() {}

  /**
   * Stores a new service. If its update policy names jobs, the first tasks are created only after
   * those jobs have completed.
   */
  public static Service create(Transaction tx, ServiceId id, ServiceSpec spec) {
    Service service = tx.put(Service.create(id, spec));
    return spec.effectiveUpdate().before().isEmpty()
        ? service
        : tx.put(Holds.begun(tx, service, 0, -1));
  }

  /**
   * Updates a service to a new spec. An equal spec changes nothing, except that it resumes a
   * roll-out that was paused by a failure. A change of the update or rollback policy, or of the
   * label for multiple writers, also resumes such a roll-out.
   *
   * @return the stored service
   */
  public static Service update(Transaction tx, Service service, ServiceSpec spec) {
    if (spec.equals(service.spec())) {
      return hasFailed(service) ? tx.put(resumed(tx, service, service)) : service;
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
            ? resumed(tx, service, changed)
            : changed);
  }

  /**
   * Checks whether a service update that a follower has prepared must be rejected because the
   * follower did not know the latest job runs. An update can wait for jobs, and it records the
   * first run number that counts for each job. If that number is outdated, a run that started
   * before the update would wrongly count for the update.
   */
  public static boolean overlooksRuns(Transaction newest, Service written) {
    Service present = newest.service(written.id());
    Hold before = present == null ? null : present.hold();
    Hold hold = written.hold();
    return hold != null
        && (before == null || !before.since().equals(hold.since()))
        && !ReleaseJobs.areAhead(newest, written, hold);
  }

  /**
   * Returns a copy of the service with a new spec, but with the same rollback target. This is used
   * when the new spec only adjusts the rolling update that is in progress.
   */
  private static Service amend(Transaction tx, Service service, ServiceSpec spec) {
    return withSpec(tx, service, spec).withPreviousVersion(service.previousVersion());
  }

  /**
   * Returns a copy of the service with a new spec to roll out. If the update policy requires jobs,
   * canary tasks or approval first, the roll-out is put on hold until then.
   *
   * <p>There are two exceptions. The roll-out is not put on hold if it would replace no task of the
   * spec to which it could be rolled back. Nor is it put on hold if there is no such spec and the
   * policy names no jobs.
   */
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

  /**
   * Checks whether the service's current spec is being rolled out, and at least one task of that
   * spec has run.
   */
  private static boolean isSucceeding(Transaction tx, Service service) {
    UpdateStatus status = service.updateStatus();
    return service.hold() == null
        && status != null
        && status.state() == State.UPDATING
        && RolloutProof.hasAnyRun(tx, service);
  }

  /**
   * Starts a rolling replacement of a service's tasks, so that they get a new version of a secret
   * or config.
   *
   * <p>An ordinary update can be configured to wait for jobs, canary tasks or a user's approval
   * before it replaces tasks. This replacement skips those steps. However, if an update of the
   * service is already waiting for those steps, that update keeps waiting, and its canary tasks are
   * replaced.
   *
   * @param spec the service's current spec. Where it refers to a specific version of the secret or
   *     config, the caller has already substituted the new version
   */
  public static Service renew(Transaction tx, Service service, ServiceSpec spec) {
    ServiceSpec renewed = spec.equals(service.spec()) ? forced(spec) : spec;
    return tx.put(
        service.hold() == null
            ? revise(tx, service, renewed).withoutUpdateStatus()
            : Holds.renewed(amend(tx, service, renewed)));
  }

  /**
   * Approves a service update that is on hold, so that it may replace the old tasks. The
   * replacement begins as soon as the jobs that precede the update have completed and its canary
   * tasks are ready.
   *
   * @throws ConflictException if no update is on hold, or the update on hold has failed
   */
  public static Service promote(Transaction tx, Service service) {
    Service promoted = Holds.promoted(service);
    return promoted.equals(service) ? service : tx.put(promoted);
  }

  /**
   * Aborts a service update that is still waiting for jobs, canaries or approval, and restores the
   * spec that ran before the update.
   *
   * @throws ConflictException if the service has no waiting update, or if it is waiting to run its
   *     first spec and so has no earlier spec to restore
   */
  public static Service abort(Transaction tx, Service service) {
    if (Holds.required(service, "abort").stableVersion() == 0) {
      throw new ConflictException(
          "service "
              + service.name()
              + " holds its first release, so there is no earlier release to return to; remove or"
              + " update the service");
    }
    return rollbackFailed(tx, service, AbortedRelease.ON_REQUEST);
  }

  /**
   * Returns a copy of {@code changed} whose paused roll-out is resumed. A paused rollback resumes
   * as a rollback.
   */
  private static Service resumed(Transaction tx, Service paused, Service changed) {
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
        && old.effectiveRollback().equals(now.effectiveRollback())
        && DataPolicies.isMultiWriter(old) == DataPolicies.isMultiWriter(now);
  }

  /**
   * Checks whether the roll-out of a service currently replaces no tasks, because it has failed or
   * is waiting for jobs, canaries or approval.
   */
  public static boolean isPaused(Service service) {
    return service.hold() != null || hasFailed(service);
  }

  /** Checks whether the roll-out of a service has failed and is waiting for a user's decision. */
  public static boolean hasFailed(Service service) {
    if (service.hold() != null) {
      return service.hold().stage() == Hold.Stage.FAILED;
    }
    UpdateStatus status = service.updateStatus();
    return status != null
        && (status.state() == State.PAUSED || status.state() == State.ROLLBACK_PAUSED);
  }

  /**
   * Checks whether a service has an update or rollback that is in progress, is paused, or is
   * waiting for jobs, canaries or approval.
   */
  static boolean isRollingOut(Service service) {
    UpdateStatus status = service.updateStatus();
    return isPaused(service)
        || (status != null
            && (status.state() == State.UPDATING || status.state() == State.ROLLBACK_STARTED));
  }

  /**
   * Returns the policy of the service's current or latest roll-out. This is the rollback policy for
   * a rollback, and the update policy otherwise.
   */
  public static UpdatePolicy rolloutPolicy(Service service) {
    UpdateStatus status = service.updateStatus();
    boolean rollback =
        status != null
            && (status.state() == State.ROLLBACK_STARTED
                || status.state() == State.ROLLBACK_PAUSED
                || status.state() == State.ROLLBACK_COMPLETED);
    return rollback ? service.spec().effectiveRollback() : service.spec().effectiveUpdate();
  }

  /**
   * Checks whether the current spec or any retained spec uses the order start-first, so that a slot
   * may have a new and an old task running at once.
   */
  public static boolean mayStartFirst(Service service) {
    return startsFirst(service.spec())
        || service.history().stream().anyMatch(revision -> startsFirst(revision.spec()));
  }

  private static boolean startsFirst(ServiceSpec spec) {
    return spec.effectiveUpdate().order() == UpdateOrder.START_FIRST
        || spec.effectiveRollback().order() == UpdateOrder.START_FIRST;
  }

  /**
   * Checks whether a terminated task must not be replaced yet, because its service's roll-out is
   * paused. Under the policy {@code WhilePaused.HOLD}, a task that ran the new spec is replaced
   * only after the roll-out resumes.
   */
  static boolean holds(Transaction tx, Service service, Task task) {
    return service.hold() == null
        && isPaused(service)
        && rolloutPolicy(service).whilePaused() == WhilePaused.HOLD
        && !OutdatedTasks.isOutdated(tx, service, task);
  }

  /**
   * Returns the service with the spec that the replacement of the task {@code old} must run.
   *
   * <p>While a roll-out is paused, a task that has to move to another node keeps its old task spec
   * and endpoint, because the move is not part of the roll-out. The policies that control the move
   * still come from the service's current spec.
   */
  static Service forSuccessorOf(Transaction tx, Service service, Task old) {
    if (service.hold() != null) {
      return service.forSlot(old.slot());
    }
    ServiceSpec own = service.specAt(old.specVersion());
    boolean keepsItsOwn =
        isPaused(service)
            && !TaskEnds.keepsResult(old)
            && OutdatedTasks.isOutdated(tx, service, old);
    return own != null && keepsItsOwn
        ? service
            .withSpec(service.spec().withTask(own.task()).withEndpoint(own.endpoint()))
            .withSpecVersion(old.specVersion())
        : service;
  }

  private static ServiceSpec forced(ServiceSpec spec) {
    TaskSpec task = spec.task();
    return spec.withTask(task.withForceUpdate(task.forceUpdate() + 1));
  }

  /**
   * Rolls a service back to an earlier spec at a user's request.
   *
   * <p>An update policy can make an update wait for jobs, canary tasks or approval. A rollback
   * normally skips this wait. It waits only if the target spec has such a policy and was never
   * rolled out completely.
   *
   * <p>If an update is currently waiting, a rollback to the spec that ran before it aborts that
   * update.
   *
   * @param version the spec version to restore, usually {@link Service#previousVersion}
   * @throws NotFoundException if the service never had that version, or no longer retains it
   */
  public static Service rollback(Transaction tx, Service service, long version) {
    Hold hold = service.hold();
    if (hold != null && version == hold.stableVersion()) {
      return abort(tx, service);
    }
    if (Holds.wasNeverRolledOut(service, kept(service, version))) {
      return update(tx, service, withCurrentLogin(service, kept(service, version)));
    }
    ServiceSpec earlier =
        version == service.previousVersion() && isRollingOut(service)
            ? lastGood(service)
            : kept(service, version);
    // Decides whether to mark the current spec as abandoned, so that applying it again does not
    // restart its roll-out. This is done for an unfinished update, and for a service that a user's
    // controller manages. That controller would otherwise apply the spec again and undo the
    // rollback immediately.
    boolean abandons = wayBack(service) != null || service.meta().owner() != null;
    return tx.put(
        leave(tx, service, earlier, abandons)
            .withPreviousVersion(hold == null ? service.specVersion() : hold.stableVersion())
            .withUpdateStatus(
                new UpdateStatus(
                    State.ROLLBACK_STARTED, tx.now(), null, "manually requested rollback")));
  }

  /**
   * Checks whether a failed update can be rolled back automatically.
   *
   * <p>The result is false in each of these cases:
   *
   * <ul>
   *   <li>The service has no previous spec.
   *   <li>The tasks of the previous spec could not start either, for example because its image is
   *       missing.
   *   <li>The current spec was once rolled out completely, and fails only on nodes that were
   *       updated later.
   * </ul>
   */
  static boolean hasGoodRelease(Transaction tx, Service service) {
    List<Task> tasks =
        tx.tasksOf(service.id()).stream()
            .filter(task -> task.specVersion() == service.previousVersion())
            .toList();
    return service.previousSpec() != null
        && !RolloutLog.wasCompleted(service)
        && (tasks.stream().noneMatch(TaskEnds::hasNeverStarted)
            || tasks.stream().anyMatch(task -> task.status().container() != null));
  }

  /**
   * Rolls a service back to its last working spec, after the update to the current spec has failed
   * or was aborted. This rollback cannot itself be rolled back.
   */
  static Service rollbackFailed(Transaction tx, Service service, String why) {
    Service failed = RolloutLog.failed(tx, service, why);
    return tx.put(
        leave(tx, failed, lastGood(service), true)
            .withPreviousVersion(0)
            .withUpdateStatus(new UpdateStatus(State.ROLLBACK_STARTED, tx.now(), null, why)));
  }

  /**
   * Returns a copy of the service that is rolled back to an earlier spec.
   *
   * @param abandons whether to mark the current spec as abandoned. If a user later applies an
   *     abandoned spec again, its roll-out does not restart
   */
  private static Service leave(
      Transaction tx, Service service, ServiceSpec earlier, boolean abandons) {
    Service back = revise(tx, service, withCurrentLogin(service, earlier));
    if (OutdatedTasks.isOfSameRelease(service.spec(), earlier)) {
      return back;
    }
    return abandons
        ? back.withAbandonedVersion(service.specVersion())
            .withDeclaredReplicas(service.declaredReplicas())
        : back.withAbandonedVersion(0);
  }

  /**
   * Returns an earlier spec with the service's current login, if that login is for the same
   * registry. The earlier login may have been revoked since.
   */
  private static ServiceSpec withCurrentLogin(Service service, ServiceSpec earlier) {
    Payload login = service.spec().registryLogin();
    ImageReference image = new ImageReference(earlier.task().container().image());
    return login != null
            && image.accepts(login)
            && image.hasRegistryOf(service.spec().task().container().image())
        ? earlier.withRegistryLogin(login)
        : earlier;
  }

  /**
   * Returns the current or an earlier spec of a service by its version.
   *
   * @throws NotFoundException if the service never had that version, or no longer retains it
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
                  ? "no earlier version"
                  : service.history().stream().map(Service.SpecRevision::version).toList()));
    }
    return spec;
  }

  /**
   * Returns a copy of the service with a new spec. The new spec supersedes any unfinished roll-out,
   * even if that roll-out is still waiting for jobs, canaries or approval.
   *
   * <p>The replaced spec becomes the target of a later rollback only if it was rolled out
   * completely. Otherwise the service keeps its earlier rollback target.
   */
  private static Service revise(Transaction tx, Service service, ServiceSpec spec) {
    Service revised = RolloutLog.superseded(withSpec(tx, service, spec), tx.now());
    if (service.hold() != null) {
      return revised.withoutHold().withPreviousVersion(service.hold().stableVersion());
    }
    return hasWorked(tx, service)
        ? revised
        : revised.withPreviousVersion(service.previousVersion());
  }

  /**
   * Checks whether the service's current spec has been rolled out completely, so that it can serve
   * as a rollback target.
   */
  private static boolean hasWorked(Transaction tx, Service service) {
    UpdateStatus status = service.updateStatus();
    if (service.previousSpec() == null) {
      return true;
    }
    // Without an update status, checks directly that no active task has an outdated spec. The
    // status is missing if no task had to be replaced, but also if the updater has not seen the new
    // spec yet.
    if (status == null) {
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

  /**
   * Returns the spec versions that must stay in the service's spec history when {@code next} is
   * stored. These are the last version of each of the most recent releases.
   *
   * <p>A release begins with a spec change that replaces tasks. Scaling adds a version but no
   * release, so repeated scaling would otherwise push earlier releases out of the history.
   */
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
   * Returns the spec to which an unfinished update can be rolled back, or null if there is none.
   * The networks, secrets and configs of that spec count as in use.
   */
  public static @Nullable ServiceSpec wayBack(Service service) {
    UpdateStatus status = service.updateStatus();
    boolean open =
        status != null && (status.state() == State.UPDATING || status.state() == State.PAUSED);
    return open && !RolloutLog.wasCompleted(service) ? service.previousSpec() : null;
  }

  /**
   * Returns the specs whose networks, secrets and configs a service needs. These are the current
   * spec and, during an unfinished update, the rollback target.
   */
  public static List<ServiceSpec> neededSpecs(Service service) {
    ServiceSpec wayBack = wayBack(service);
    return wayBack == null ? List.of(service.spec()) : List.of(service.spec(), wayBack);
  }

  /**
   * Checks whether the current spec or the rollback target of a service references a secret or
   * config that matches the predicate. A removed service references nothing.
   */
  public static boolean refersTo(Service service, Predicate<PayloadReference> meant) {
    return !service.isRemoved()
        && neededSpecs(service).stream()
            .flatMap(spec -> spec.task().container().payloads().stream())
            .anyMatch(meant);
  }

  /**
   * Returns the spec to which the service is rolled back after a failed update. This is the last
   * spec that is known to work. If the mode or the labels were changed during the failed update,
   * for example by scaling, the result keeps those changes.
   */
  private static ServiceSpec lastGood(Service service) {
    ServiceSpec good = kept(service, service.previousVersion());
    ServiceSpec begun = firstAfter(service, service.previousVersion()).spec();
    ServiceSpec now = service.spec();
    return good.withMode(begun.mode().equals(now.mode()) ? good.mode() : now.mode())
        .withLabels(begun.labels().equals(now.labels()) ? good.labels() : now.labels());
  }

  private static SpecRevision firstAfter(Service service, long version) {
    SpecRevision first = new SpecRevision(service.specVersion(), service.spec());
    // Goes through the service's earlier specs from newest to oldest.
    for (SpecRevision revision : service.history()) {
      if (revision.version() > version) {
        first = revision;
      }
    }
    return first;
  }
}

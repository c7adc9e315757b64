package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A stored service, which consists of its current spec, its earlier specs, its allocated addresses
 * and ports, and the status of its updates.
 *
 * <p>An instance is an immutable snapshot that any thread may read. To change a service, submit a
 * new {@link ServiceSpec}. Tasks refer to a spec by its version instead of carrying a copy. This
 * keeps tasks small, but means that the service must retain every spec that a task still uses.
 *
 * @param id the id of the service
 * @param meta the version, timestamps and scope of this object
 * @param spec the current spec
 * @param specVersion the version of the current spec, which starts at 1 and increases by one with
 *     each change
 * @param history the earlier specs, newest first. The list is bounded, but always contains the
 *     specs that tasks still use
 * @param previousVersion the spec version that a rollback returns to, or 0 if there is none
 * @param endpoint the allocated virtual addresses and published ports
 * @param updateStatus the status of the current or most recent rolling update, or null if there is
 *     none
 * @param job the progress of the job, or null if the service is not a job
 * @param removed the time at which the service was removed, or null if it was not. A removed
 *     service is no longer listed or found by name, but stays stored until its last task is deleted
 * @param rollouts the most recent updates and rollbacks, newest first. At most {@value
 *     #MOST_ROLLOUTS} are kept
 * @param envKnownFrom the first spec version that records hidden environment variables and the
 *     order of variables, or 0 if there is none. Version 0.1.0 did not store this information
 * @param repeated whether a client of the Docker Engine API has submitted the current spec again.
 *     The Engine API then also reports the current spec as the previous one, but a rollback still
 *     returns to an earlier spec
 * @param hold the status of the current spec while it waits for jobs, canaries or approval before
 *     replacing tasks, or null if it is not waiting
 * @param canarySlots the numbers of the extra slots that run canary tasks
 * @param abandonedVersion the spec version whose release was aborted or rolled back, or 0 if there
 *     is none or a later release has followed. Applying that spec again does not restart its
 *     release
 * @param declaredReplicas the replica count that the user requested before an autoscaler changed
 *     it, or null if no autoscaler has changed it
 */
@RecordBuilder
public record Service(
    ServiceId id,
    Meta meta,
    ServiceSpec spec,
    long specVersion,
    List<SpecRevision> history,
    long previousVersion,
    Endpoint endpoint,
    @Nullable UpdateStatus updateStatus,
    @Nullable JobStatus job,
    @Nullable Instant removed,
    List<RolloutRecord> rollouts,
    long envKnownFrom,
    boolean repeated,
    @Nullable Hold hold,
    List<Integer> canarySlots,
    long abandonedVersion,
    @Nullable Integer declaredReplicas)
    implements StoreObject, ServiceBuilder.With {

  /** The maximum number of entries in {@link #rollouts()}. */
  public static final int MOST_ROLLOUTS = 10;

  /**
   * Creates a service. Null lists are treated as empty, and null metadata and a null endpoint
   * receive their defaults.
   *
   * @param id the id of the service
   * @param meta the version, timestamps and scope of this object
   * @param spec the current spec
   * @param specVersion the version of the current spec, which starts at 1 and increases by one with
   *     each change
   * @param history the earlier specs, newest first
   * @param previousVersion the spec version that a rollback returns to, or 0 if there is none
   * @param endpoint the allocated virtual addresses and published ports
   * @param updateStatus the status of the current or most recent rolling update, or null if there
   *     is none
   * @param job the progress of the job, or null if the service is not a job
   * @param removed the time at which the service was removed, or null if it was not
   * @param rollouts the most recent updates and rollbacks, newest first
   * @param envKnownFrom the first spec version that records hidden environment variables and the
   *     order of variables, or 0 if there is none
   * @param repeated whether a client of the Docker Engine API has submitted the current spec again
   * @param hold the status of the current spec while it waits for jobs, canaries or approval before
   *     replacing tasks, or null if it is not waiting
   * @param canarySlots the numbers of the extra slots that run canary tasks
   * @param abandonedVersion the spec version whose release was aborted or rolled back, or 0 if
   *     there is none or a later release has followed
   * @param declaredReplicas the replica count that the user requested before an autoscaler changed
   *     it, or null if no autoscaler has changed it
   * @since 0.4.0
   */
  public Service {
    canarySlots = Copies.list(canarySlots);
    meta = Copies.or(meta, Meta.NEW);
    history = Copies.list(history);
    endpoint = Copies.or(endpoint, Endpoint.NONE);
    rollouts = Copies.list(rollouts);
  }

  @Override
  public Service withMeta(Meta newMeta) {
    return new Service(
        id,
        newMeta,
        spec,
        specVersion,
        history,
        previousVersion,
        endpoint,
        updateStatus,
        job,
        removed,
        rollouts,
        envKnownFrom,
        repeated,
        hold,
        canarySlots,
        abandonedVersion,
        declaredReplicas);
  }

  /**
   * {@return a copy of this service without an update status, as if the rollout of its current spec
   * had not started}
   *
   * @since 0.2.0
   */
  public Service withoutUpdateStatus() {
    return new Service(
        id,
        meta,
        spec,
        specVersion,
        history,
        previousVersion,
        endpoint,
        null,
        job,
        removed,
        rollouts,
        envKnownFrom,
        repeated,
        hold,
        canarySlots,
        abandonedVersion,
        declaredReplicas);
  }

  /**
   * {@return a copy of this service that no longer waits for jobs, canaries or approval} The copy
   * has no {@link Hold}, so its current spec may replace tasks.
   *
   * @since 0.3.0
   */
  public Service withoutHold() {
    return new Service(
        id,
        meta,
        spec,
        specVersion,
        history,
        previousVersion,
        endpoint,
        updateStatus,
        job,
        removed,
        rollouts,
        envKnownFrom,
        repeated,
        null,
        canarySlots,
        abandonedVersion,
        declaredReplicas);
  }

  /**
   * {@return a new service at spec version 1 that has not been stored yet}
   *
   * @param id the id of the service
   * @param spec the initial spec
   */
  public static Service create(ServiceId id, ServiceSpec spec) {
    return ServiceBuilder.builder().id(id).spec(spec).specVersion(1).envKnownFrom(1).build();
  }

  /** {@return the name of this service} */
  public String name() {
    return spec.name();
  }

  /**
   * {@return the name of this service prefixed with its scope, such as {@code acme/web}} A service
   * in the default scope has no prefix.
   *
   * @since 0.3.0
   */
  public String qualifiedName() {
    return scope().isEmpty() ? name() : scope() + "/" + name();
  }

  /**
   * {@return whether this service has been removed, and exists only until its remaining tasks have
   * stopped}
   */
  public boolean isRemoved() {
    return removed != null;
  }

  /**
   * {@return the spec with the given version, or null if that version is not retained}
   *
   * @param version the current or an earlier spec version
   */
  public @Nullable ServiceSpec specAt(long version) {
    if (version == specVersion) {
      return spec;
    }
    for (SpecRevision revision : history) {
      if (revision.version() == version) {
        return revision.spec();
      }
    }
    return null;
  }

  /**
   * {@return whether the task is a canary, which is an extra task that runs a new spec before that
   * spec is promoted}
   *
   * @param task a task of this service
   * @since 0.3.0
   */
  public boolean isCanary(Task task) {
    return isCanary(task.slot());
  }

  /**
   * {@return whether the slot is one of the extra slots that run canary tasks}
   *
   * @param slot a slot of this service
   * @since 0.3.0
   */
  public boolean isCanary(SlotKey slot) {
    return !canarySlots.isEmpty()
        && slot instanceof SlotKey.Numbered numbered
        && canarySlots.contains(numbered.number());
  }

  /**
   * {@return whether the task is a canary that must not receive any of the service's connections} A
   * canary is an extra task that runs a new spec while the update waits to be promoted. It receives
   * no connections if the update policy gives canaries a traffic share of 0. It also receives none
   * after that wait has ended.
   *
   * @param task a task of this service
   * @since 0.3.0
   */
  public boolean withholdsTraffic(Task task) {
    return isCanary(task)
        && (hold == null || Objects.equals(spec.effectiveUpdate().canaryShare(), 0));
  }

  /**
   * {@return this service as it applies to tasks that are not canaries} While a new spec waits for
   * jobs, canaries or approval, the result has the previous, stable spec as its current spec.
   * Otherwise the result is this service. The result is only for reading, and must never be stored.
   *
   * @since 0.3.0
   */
  public Service stable() {
    ServiceSpec stable = hold == null ? null : specAt(hold.stableVersion());
    if (hold == null || stable == null) {
      return this;
    }
    List<SpecRevision> all = new ArrayList<>(history);
    all.add(0, new SpecRevision(specVersion, spec));
    return new Service(
        id,
        meta,
        stable,
        hold.stableVersion(),
        all,
        0,
        endpoint,
        null,
        job,
        removed,
        rollouts,
        envKnownFrom,
        false,
        null,
        List.of(),
        0,
        null);
  }

  /**
   * {@return a view of this service whose spec is the one that the tasks of the given slot should
   * run} While a new spec waits for jobs, canaries or approval, only canary slots run it. For any
   * other slot, the result is {@link #stable()}.
   *
   * @param slot a slot of this service
   * @since 0.3.0
   */
  public Service forSlot(SlotKey slot) {
    return hold == null || isCanary(slot) ? this : stable();
  }

  /** {@return the spec that a rollback returns to, or null if there is none} */
  public @Nullable ServiceSpec previousSpec() {
    return previousVersion == 0 ? null : specAt(previousVersion);
  }

  /**
   * {@return a copy of this service that has the given spec as its next version} The current spec
   * moves to the history, and becomes the target of a rollback.
   *
   * @param newSpec the new spec
   * @param keep the number of most recent specs to keep in the history
   * @param inUse the spec versions that tasks still refer to, which are kept in addition
   */
  public Service withNewSpec(ServiceSpec newSpec, int keep, Set<Long> inUse) {
    List<SpecRevision> earlier = new ArrayList<>();
    earlier.add(new SpecRevision(specVersion, spec));
    for (SpecRevision revision : history) {
      if (earlier.size() < keep || inUse.contains(revision.version())) {
        earlier.add(revision);
      }
    }
    return with()
        .spec(newSpec)
        .specVersion(specVersion + 1)
        .history(earlier)
        .previousVersion(specVersion)
        .envKnownFrom(envKnownFrom == 0 ? specVersion + 1 : envKnownFrom)
        .repeated(false)
        .build();
  }

  /**
   * {@return an equal service that shares spec instances with an earlier copy of the service} Each
   * spec that is equal in both copies is taken from {@code earlier}. This saves memory on a manager
   * that decodes every new copy of the service from the replicated log, and would otherwise hold
   * the same spec several times.
   *
   * @param earlier an earlier copy of the same service
   */
  public Service sharingSpecsOf(Service earlier) {
    List<SpecRevision> shared = new ArrayList<>(history.size());
    for (SpecRevision revision : history) {
      shared.add(new SpecRevision(revision.version(), earlier.sharedSpec(revision)));
    }
    return with()
        .spec(earlier.sharedSpec(new SpecRevision(specVersion, spec)))
        .history(shared)
        .build();
  }

  private ServiceSpec sharedSpec(SpecRevision other) {
    ServiceSpec own = specAt(other.version());
    return own != null && own.equals(other.spec()) ? own : other.spec();
  }

  /**
   * An earlier spec of a service, as kept in its history.
   *
   * @param version the version that the spec had
   * @param spec the spec
   */
  public record SpecRevision(long version, ServiceSpec spec) {}
}

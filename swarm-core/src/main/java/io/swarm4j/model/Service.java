package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A service as stored: its spec, the specs it had before, and what the swarm gave it.
 *
 * @param id its identity
 * @param meta version and times
 * @param spec the spec in force
 * @param specVersion version of that spec; starts at 1 and rises by one with each change
 * @param history earlier specs, newest first, bounded but never without one that a task still runs
 * @param previousVersion version that a rollback returns to; 0 if there is none
 * @param endpoint addresses and ports
 * @param updateStatus the roll-out in progress or the last one; null if there was none
 * @param job progress of a job; null for other modes
 * @param removed when it was removed; its record stays, unlisted and nameless, until its last task
 *     is gone
 * @param rollouts what became of its updates and rollbacks, newest first, at most {@value
 *     #MOST_ROLLOUTS}
 * @param envKnownFrom first version of the spec that tells which variables of the image are hidden,
 *     and the order of the others; 0 for none: version 0.1.0 left that out
 * @param repeated whether a client of the Docker Engine API has sent the current spec once more, so
 *     that it sees that as the previous one, too; a rollback still returns to an earlier one
 * @param hold what the release in {@code spec} waits for before it replaces tasks; null unless it
 *     is held
 * @param canarySlots numbers of the extra slots in which a held release runs
 * @param abandonedVersion version of the spec whose release was aborted or rolled back, and that
 *     {@code apply} therefore does not start again; 0 if there is none, or another release has
 *     followed
 * @param declaredReplicas the replicas that were asked for before an autoscaler set the present
 *     number; null if none has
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
    @SinceLevel(3) @Nullable Hold hold,
    @SinceLevel(3) List<Integer> canarySlots,
    @SinceLevel(4) long abandonedVersion,
    @SinceLevel(4) @Nullable Integer declaredReplicas)
    implements StoreObject, ServiceBuilder.With {

  /** How many roll-outs are remembered. */
  public static final int MOST_ROLLOUTS = 10;

  /** A service as version 0.1.0 stored it. */
  public Service(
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
      List<RolloutRecord> rollouts) {
    this(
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
        0,
        false);
  }

  /** A service that holds no release. */
  public Service(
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
      boolean repeated) {
    this(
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
        List.of());
  }

  /** A service as version 0.3.0 stored it. */
  public Service(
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
      List<Integer> canarySlots) {
    this(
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
        hold,
        canarySlots,
        0,
        null);
  }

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

  /** This service as if its current spec had not been rolled out yet. */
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

  /** This service with its release no longer held. */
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

  /** A service that was just asked for. */
  public static Service create(ServiceId id, ServiceSpec spec) {
    return ServiceBuilder.builder().id(id).spec(spec).specVersion(1).envKnownFrom(1).build();
  }

  /** Its name. */
  public String name() {
    return spec.name();
  }

  /**
   * The name that tells it from those of other scopes: {@code acme/web}, by default {@code web}.
   */
  public String qualifiedName() {
    return scope().isEmpty() ? name() : scope() + "/" + name();
  }

  /** Whether it was removed and only waits for its last tasks to end. */
  public boolean isRemoved() {
    return removed != null;
  }

  /** The spec of a version, null if it is no longer kept. */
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

  /** Whether a task is an extra one that runs a release which is not promoted. */
  public boolean isCanary(Task task) {
    return isCanary(task.slot());
  }

  /** Whether a slot is one of the {@link #canarySlots}. */
  public boolean isCanary(SlotKey slot) {
    return !canarySlots.isEmpty()
        && slot instanceof SlotKey.Numbered numbered
        && canarySlots.contains(numbered.number());
  }

  /** Whether a task is a canary that gets none of the service's connections. */
  public boolean withholdsTraffic(Task task) {
    return isCanary(task)
        && (hold == null || Objects.equals(spec.effectiveUpdate().canaryShare(), 0));
  }

  /**
   * This service as its tasks have to follow it, except for canaries: while a release is held, with
   * the stable spec in force. For reading only; the result is never stored.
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
        false);
  }

  /** This service as the tasks of a slot have to follow it; see {@link #stable}. */
  public Service forSlot(SlotKey slot) {
    return hold == null || isCanary(slot) ? this : stable();
  }

  /** The spec that a rollback returns to, null if there is none. */
  public @Nullable ServiceSpec previousSpec() {
    return previousVersion == 0 ? null : specAt(previousVersion);
  }

  /**
   * The service under a new spec.
   *
   * @param keep how many earlier specs are kept at the least
   * @param inUse versions that tasks still refer to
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
   * This service, holding the specs of an earlier state of it where they are equal to its own: a
   * replica, which reads both from a log, keeps each spec once.
   */
  public Service sharingSpecsOf(Service earlier) {
    List<SpecRevision> shared = new ArrayList<>(history.size());
    for (SpecRevision revision : history) {
      shared.add(new SpecRevision(revision.version(), earlier.same(revision)));
    }
    return with().spec(earlier.same(new SpecRevision(specVersion, spec))).history(shared).build();
  }

  private ServiceSpec same(SpecRevision other) {
    ServiceSpec own = specAt(other.version());
    return own != null && own.equals(other.spec()) ? own : other.spec();
  }

  /** A spec that was in force once. */
  public record SpecRevision(long version, ServiceSpec spec) {}
}

package io.swarm4j.agent.internal;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.Volume.Claim;
import io.swarm4j.store.internal.LostRevisions;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the swarm knows about one node's copy of a volume, beyond its {@link
 * io.swarm4j.model.Volume}.
 *
 * @param since the revision from which the copy counts as data, or 0 if an earlier version recorded
 *     it
 * @param born when the data was first recorded on any node
 * @param users how services use or have used the copy, by their names in lower case
 * @param labels the labels of the mount that created the volume
 * @param accepted the revision at which a user last accepted the copy, or 0
 * @param recovered the lost revision as of which the node has reported the copy after a restore, or
 *     0
 * @param writtenAfter the ranges of revisions that were lost when a task last wrote to the copy
 * @param doubts the slot numbers whose data in this copy may not be current
 * @param startedWithout the tasks that have started on this copy although it lacked their data
 * @param presence what the node has last reported
 */
@RecordBuilder
public record CopyFacts(
    long since,
    Instant born,
    Map<String, Use> users,
    Map<String, String> labels,
    long accepted,
    long recovered,
    List<LostRevisions.Gap> writtenAfter,
    Map<Integer, Doubt> doubts,
    List<TaskId> startedWithout,
    Presence presence)
    implements CopyFactsBuilder.With {

  /** Whether a service has ever mounted the copy for writing, and whether it requires its data. */
  public record Use(boolean writes, boolean requires) {}

  /** The reason why a copy may not be current. */
  public enum Doubt {
    /** The slot's data has continued elsewhere, or was given up. */
    OUTDATED,
    /** This copy and another one may each have changes that the other lacks. */
    DIVERGED
  }

  /** The state of a copy on its node. */
  public enum Presence {
    /** The runtime has never listed the volume. */
    UNSEEN,
    PRESENT,
    MISSING,
    /** The volume was missing, and a task that only prefers its data has created it again. */
    REPLACED
  }

  public static CopyFacts of(long since, Instant born) {
    return new CopyFacts(
        since, born, Map.of(), Map.of(), 0, 0, List.of(), Map.of(), List.of(), Presence.UNSEEN);
  }

  /**
   * Returns how the service of a claim uses the copy, or null if only an earlier version saw that.
   */
  public @Nullable Use useBy(Claim claim) {
    return users.get(claim.service().toLowerCase(Locale.ROOT));
  }

  /** Checks whether the slot of a claim may have written to the copy. */
  public boolean isWriter(Claim claim) {
    Use use = useBy(claim);
    return use == null || use.writes();
  }

  /** Checks whether every known use of a copy with these claims has been read-only. */
  public boolean isOnlyRead(List<Claim> claims) {
    return !claims.isEmpty()
        && claims.stream().noneMatch(this::isWriter)
        && users.values().stream().noneMatch(Use::writes);
  }

  /** Returns the doubts that remain when another slot begins to use the copy. */
  public Map<Integer, Doubt> divergences() {
    Map<Integer, Doubt> diverged = new TreeMap<>(doubts);
    diverged.values().removeIf(doubt -> doubt != Doubt.DIVERGED);
    return diverged;
  }

  /** Returns these facts with the doubt that a slot's data is outdated, unless it has diverged. */
  public CopyFacts outdated(int slot) {
    Map<Integer, Doubt> all = new TreeMap<>(doubts);
    all.putIfAbsent(slot, Doubt.OUTDATED);
    return withDoubts(all);
  }

  /** Returns these facts without the doubt that a slot's data is outdated. */
  public CopyFacts notOutdated(int slot) {
    Map<Integer, Doubt> others = new TreeMap<>(doubts);
    others.remove(slot, Doubt.OUTDATED);
    return withDoubts(others);
  }

  /** Checks whether the node has reported that the copy is missing, or was created again. */
  public boolean isLost() {
    return presence == Presence.MISSING || presence == Presence.REPLACED;
  }

  public boolean isRequired() {
    return users.values().stream().anyMatch(Use::requires);
  }
}

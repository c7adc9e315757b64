package io.swarm4j.agent.internal;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.Volume;
import io.swarm4j.store.internal.LostRevisions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the swarm knows about one node's copy of a volume, beyond its {@link
 * io.swarm4j.model.Volume}.
 *
 * <p>Nodes of 0.12.0 read and write this record too. Only they use {@code recovered}, {@code
 * writtenAfter} and {@code startedWithout}, and only they set {@code doubts}.
 *
 * @param since the revision from which the copy counts as data, or 0 if that is unknown
 * @param born when the data was first recorded on any node
 * @param users how services use or have used the copy, by their names in lower case
 * @param labels the labels of the mount that created the volume
 * @param accepted the revision at which a user last accepted the copy, or 0
 * @param doubts the slot numbers whose data in this copy may not be current
 * @param presence what the node has last reported
 * @param found whether any node already had a volume of this name when the name was first recorded
 * @param mustBeNew whether a task has yet to create the volume, and must not use one that the node
 *     has already. The first start and an acceptance end that condition
 * @param left what a move has left here, or null if this is no former copy of a move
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
    Presence presence,
    boolean found,
    boolean mustBeNew,
    @Nullable Left left)
    implements CopyFactsBuilder.With {

  /** Whether a service has ever mounted the copy for writing, and whether it requires its data. */
  public record Use(boolean writes, boolean requires) {}

  /**
   * A former copy as a move has left it.
   *
   * @param digest the digest of its files
   * @param claims the slots whose data it held
   */
  public record Left(String digest, List<Volume.Claim> claims) {}

  /** The reason why a copy may not be current. */
  public enum Doubt {
    /** The slot's data has continued elsewhere, or was given up. */
    OUTDATED,
    /** This copy and another one may each have changes that the other lacks. */
    DIVERGED
  }

  /** The state of a copy on its node. */
  public enum Presence {
    /** The volume is not known to have been created. */
    UNSEEN,
    PRESENT,
    MISSING,
    /** The volume was missing, and a node of 0.12.0 has created it again. */
    REPLACED
  }

  public static CopyFacts of(long since, Instant born) {
    return new CopyFacts(
        since,
        born,
        Map.of(),
        Map.of(),
        0,
        0,
        List.of(),
        Map.of(),
        List.of(),
        Presence.UNSEEN,
        false,
        false,
        null);
  }

  /** Checks whether the data of a slot may not be current. The first slot of a job counts as 1. */
  public boolean isInDoubt(SlotKey slot) {
    return slot instanceof SlotKey.Numbered(int number) && doubts.containsKey(Math.max(1, number));
  }

  public boolean isRequired() {
    return users.values().stream().anyMatch(Use::requires);
  }
}

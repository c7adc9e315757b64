package io.swarm4j.store.internal;

import io.swarm4j.model.Authority;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.FormerLeases;
import io.swarm4j.security.JoinToken;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the revision of a state that has lost its latest changes in a restore or recovery, so
 * that no revision is used twice. The new range of revisions is called an epoch.
 *
 * <p>Nodes, clients and external resources still remember the lost revisions as watch positions,
 * object versions and fencing tokens. New revisions must be higher than those, so the epoch is part
 * of the revision, as in ZooKeeper's transaction ids. The revision jumps to the number of
 * microseconds since 1970. No swarm commits a million times per second, so this number is higher
 * than every lost revision, even if the same backup was restored before.
 *
 * <p>All comparisons of revisions thus remain valid across the restore. The numbers stay below
 * 2<sup>53</sup>, so JSON parsers represent them exactly.
 */
public final class Epochs {
  /**
   * The records that order a node to delete volume data, with one kind for each node id. A record
   * is named {@code <scope id>/<volume>}, with an empty volume for all volumes of the scope.
   */
  public static final RecordKind<String> DELETIONS =
      RecordKind.of(StoredRecord.RESERVED + "deletion.", RecordFormat.TEXT);

  private static final Logger LOG = LoggerFactory.getLogger(Epochs.class);

  /**
   * How far the revision jumps after a restore if it cannot be taken from the wall clock. A restore
   * must skip all revisions that may have been lost, and normally sets the revision to the current
   * time in microseconds. If the clock is too far behind for that, this number is added instead. It
   * corresponds to about two months at a thousand commits per second.
   */
  private static final long SKIP_WITHOUT_CLOCK = 5_000_000_000L;

  /**
   * The start of 2026, in microseconds since 1970. After a restore, the numbers of job runs
   * continue from the number of seconds since this instant. Every version of Swarm4J was released
   * after this instant, so the time of a restore is always later.
   */
  private static final long ORIGIN_OF_RUNS = 1_767_225_600_000_000L;

  private static final long MICROS_PER_SECOND = 1_000_000;

  private Epochs() {}

  /**
   * Returns the lowest number that a new run of a job may get, so that the numbers of runs that
   * were lost in a restore from a backup are not reused. This applies to jobs that the application
   * declares in code and calls on request. The result is 0 if the swarm has never been restored.
   *
   * <p>A restore sets the store's revision to the current time in microseconds. A run number is
   * only an {@code int}, so this method converts the revision to seconds since 2026. The result is
   * above all lost run numbers, unless a job has had more than one run per second since the
   * previous restore.
   */
  public static int lowestRunNumber(long revision) {
    long seconds = (revision - ORIGIN_OF_RUNS) / MICROS_PER_SECOND;
    return seconds < 0 || seconds > Integer.MAX_VALUE / 2 ? 0 : (int) seconds;
  }

  /**
   * Returns the empty state with which a swarm in memory begins. Its revision is the number of
   * microseconds since 2026, so its fencing tokens exceed those of its earlier lives. That number
   * is too low to count as a restore. A simulation begins at revision 0.
   */
  public static View beginInMemory(Time time) {
    long now = TimeUnit.MICROSECONDS.convert(Duration.between(Instant.EPOCH, time.now()));
    return Times.isReal(time) && now > ORIGIN_OF_RUNS
        ? View.of(now - ORIGIN_OF_RUNS, List.of())
        : View.EMPTY;
  }

  /**
   * Returns a copy of a restored or recovered state with a much higher revision. The swarm may have
   * made later commits that are now lost, and the jump keeps their revision numbers from being used
   * again. The copy has the same objects and change history, and its cluster is marked as
   * {@linkplain FormerLeases#recovered recovered}. The jump is recorded in {@link LostRevisions}.
   *
   * <p>Pending deletions of single volumes are left out. The node may have carried out such a
   * deletion since, and a new volume may have the same name. The deletion of a removed scope's
   * volumes is kept, because no later scope has that scope's id.
   */
  public static View begin(View state, Instant now) {
    return begin(state, now, false);
  }

  /**
   * Returns the state with which a swarm continues from a backup, as {@link #begin} does. The
   * backup may have credentials that were withdrawn since, so its join tokens are replaced and its
   * client certificates are suspended.
   */
  public static View restore(View backup, Instant now) {
    return begin(backup, now, true);
  }

  private static Cluster withNewTokens(Cluster cluster) {
    Authority authority = cluster.authority();
    return authority == null
        ? cluster
        : cluster.withAuthority(
            authority.withSecrets(
                Stream.of(NodeRole.WORKER, NodeRole.MANAGER)
                    .map(role -> new Authority.JoinSecret(role, JoinToken.newSecret(), null, false))
                    .toList()));
  }

  private static View begin(View state, Instant now, boolean fromBackup) {
    long byClock = TimeUnit.MICROSECONDS.convert(Duration.between(Instant.EPOCH, now));
    long revision =
        byClock > Math.max(state.revision(), SKIP_WITHOUT_CLOCK)
            ? byClock
            : state.revision() + SKIP_WITHOUT_CLOCK;
    List<StoreObject> objects = new ArrayList<>();
    for (StoreObject object : state.objects()) {
      if (object instanceof Task task && mayStillStart(task) && state.specOf(task).isFenced()) {
        objects.add(task.withGeneration(task.generation() + revision - state.revision()));
      } else if (object instanceof Cluster cluster) {
        objects.add(
            new FormerLeases(FormerLeases.of(cluster).remaining(), true)
                .storeIn(fromBackup ? withNewTokens(cluster) : cluster, now));
      } else if (object instanceof StoredRecord record && deletesOneVolume(record)) {
        LOG.warn(
            "The pending deletion of volume {} on node {} is cancelled, because a newer volume may have that name. If you do not need the data, remove the volume on that node.",
            record.name().replaceFirst("^/", ""),
            DELETIONS.suffixOf(record));
      } else if (!object.id().equals(LostRevisions.ID)) {
        objects.add(object);
      }
    }
    if (!state.nodes().isEmpty()) {
      objects.add(LostRevisions.after(state, revision, now, fromBackup));
    }
    List<byte[]> history = new ArrayList<>();
    StoredHistory.parts(state).forEach(history::add);
    return StoredHistory.restored(View.of(revision, objects), history);
  }

  private static boolean deletesOneVolume(StoredRecord record) {
    return DELETIONS.includes(record) && !record.name().endsWith("/");
  }

  /**
   * Returns whether the task is meant to run but has not started yet. After a restore from a
   * backup, such a task needs a new fencing token. Tasks with higher tokens may have replaced it
   * after the backup was taken.
   */
  private static boolean mayStillStart(Task task) {
    return task.isDesiredAlive() && task.state().isBefore(TaskState.RUNNING);
  }
}

package io.swarm4j.store.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.FormerLeases;
import io.swarm4j.store.StoredHistory;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Begins a new epoch for a state that continues without its last changes, after a restore or a
 * recovery.
 *
 * <p>Nodes, clients and fenced resources remember revisions of the lost changes: as positions,
 * versions and fencing tokens. So the epoch is part of the revision, as in ZooKeeper's transaction
 * ids: the state skips to the microseconds since 1970. No swarm commits a million times a second,
 * so that is above all that was lost, also if the same backup was restored before. Every comparison
 * of revisions then holds across the restore, in nodes of all versions. The numbers stay below
 * 2<sup>53</sup>, so that readers of JSON keep them exact.
 */
public final class Epochs {

  /** Two months of a thousand commits a second; what is skipped if the clock is behind. */
  private static final long SKIP_WITHOUT_CLOCK = 5_000_000_000L;

  private Epochs() {}

  /**
   * The same objects and history, at the first revision of an epoch that begins now. The cluster is
   * marked as {@linkplain FormerLeases#recovered recovered}.
   */
  public static View begin(View state, Instant now) {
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
            new FormerLeases(FormerLeases.of(cluster).remaining(), true).storeIn(cluster, now));
      } else {
        objects.add(object);
      }
    }
    List<byte[]> history = new ArrayList<>();
    StoredHistory.parts(state).forEach(history::add);
    return StoredHistory.restored(View.of(revision, objects), history);
  }

  /** Its token would be lower than those of the successors that it had in the lost changes. */
  private static boolean mayStillStart(Task task) {
    return task.isDesiredAlive() && task.state().isBefore(TaskState.RUNNING);
  }
}

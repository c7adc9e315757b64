package io.swarm4j.raft.internal;

import java.io.IOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Snapshot storage that lists its directory only when it is opened and when {@link
 * #loadLatestSnapshot} is called.
 *
 * <p>Ratis asks for the latest snapshot on every log append. As long as there is no snapshot, the
 * superclass lists the directory each time. Such a listing could also find the first snapshot too
 * early, before its file is synced and its digest is written. The append then fails if another
 * thread registers that snapshot at the same time.
 */
final class SnapshotStorage extends SimpleStateMachineStorage {
  private volatile boolean hasSnapshot;

  @Override
  public void init(RaftStorage storage) throws IOException {
    super.init(storage);
    loadLatestSnapshot();
  }

  @Override
  public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
    return hasSnapshot ? super.getLatestSnapshot() : null;
  }

  @Override
  public @Nullable SingleFileSnapshotInfo updateLatestSnapshot(
      @Nullable SingleFileSnapshotInfo found) {
    if (found == null) {
      return getLatestSnapshot();
    }
    SingleFileSnapshotInfo latest = super.updateLatestSnapshot(found);
    hasSnapshot = true;
    return latest;
  }
}

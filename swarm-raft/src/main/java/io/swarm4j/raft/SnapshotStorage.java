package io.swarm4j.raft;

import java.io.IOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * The folder of snapshots, which is listed only when it is opened and by {@link
 * #loadLatestSnapshot}.
 *
 * <p>Ratis asks for the latest snapshot with every append, and the superclass lists the folder each
 * time while there is none. Such a listing could also find the first snapshot before it has its
 * digest and is on disk, and fails the append if that snapshot is registered meanwhile.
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

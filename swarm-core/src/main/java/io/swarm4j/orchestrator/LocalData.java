package io.swarm4j.orchestrator;

import io.swarm4j.model.Internal;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.volume.internal.UnrecordedVolumes;
import io.swarm4j.volume.internal.VolumeMarks;

/**
 * Connects the orchestrator to the records of local volumes.
 */
@Internal
public final class LocalData {
  private LocalData() {}

  /**
   * Creates the reconciler that records which slots have data in which local volumes. It must run
   * before the reconcilers that create tasks.
   */
  public static Reconciler keeper(RestartSupervisor restarts) {
    return new VolumeKeeper(restarts);
  }



  /** Checks whether a change of a record can change the {@link Home} of a slot. */
  static boolean mayChangeHomes(Change change) {
    return change.latest() instanceof Volume || UnrecordedVolumes.concern(change) || LostRevisions.concern(change) || VolumeMarks.concern(change);
  }

}

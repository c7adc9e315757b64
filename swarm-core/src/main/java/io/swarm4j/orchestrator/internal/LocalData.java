package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Internal;

/** Connects the orchestrator to the records of local volumes. */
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
}

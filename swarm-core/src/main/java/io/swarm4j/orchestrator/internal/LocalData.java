package io.swarm4j.orchestrator.internal;

/** Connects the orchestrator to the records of local volumes. */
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

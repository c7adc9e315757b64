package io.swarm4j.examples.containers;

/** Something ordinary that happens to one of several machines. */
enum FleetEvent {
  REDEPLOYMENT,

  /** Redeploys all machines, each as soon as the one before is ready. */
  ROLLING_REDEPLOYMENT,
  KILL,
  REBOOT,
  POWER_CUT,
  ENGINE_RESTART;

  /** Returns whether no request and no lookup of a name may fail. */
  boolean isSeamless() {
    return this == REDEPLOYMENT || this == ROLLING_REDEPLOYMENT;
  }
}

package io.swarm4j.examples.containers;

/** Something ordinary that happens to one of several machines. */
enum FleetEvent {
  REDEPLOYMENT,
  KILL,
  REBOOT,
  POWER_CUT,
  ENGINE_RESTART
}

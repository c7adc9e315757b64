package io.swarm4j.examples.containers;

/** Something ordinary that happens between two starts of an application. */
enum Event {
  CTRL_C,
  KILL,
  CTRL_C_DURING_UPDATE,
  KILL_DURING_UPDATE,
  CLOSE,
  REBOOT,
  POWER_CUT,
  ENGINE_RESTART,
  UPDATE,
  MOVED_TAG,
  NEW_SECRET,
  FAILED_PULL,
  RENAMED_SERVICE,
  OTHER_FOLDER,
  DELETED_DATA,
  OTHER_TMP,
  DOCKER_STOP,
  PRUNE
}

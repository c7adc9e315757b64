package io.swarm4j.model;

/** Specifies how a new version of a secret or config affects the running tasks that use it. */
public enum ChangePolicy {
  /**
   * Running tasks keep the old version, and only tasks that start later receive the new version.
   */
  NONE,
  /**
   * Running tasks are replaced according to the service's update policy. This is the default. A job
   * and a service that has completed are left alone, and their next tasks get the new version.
   */
  RESTART,
  /** The file is replaced inside running tasks, which then receive SIGHUP. */
  SIGNAL,
  /** The file is replaced inside running tasks, without a signal or restart. */
  HOT;

  /** {@return whether running tasks receive a new version without being replaced} */
  public boolean reachesRunningTasks() {
    return this == SIGNAL || this == HOT;
  }
}

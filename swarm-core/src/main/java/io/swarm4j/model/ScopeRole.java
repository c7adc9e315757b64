package io.swarm4j.model;

import java.util.Locale;

/**
 * The permissions of an Engine API client within its scope. Each role includes the permissions of
 * the roles that are declared before it.
 *
 * @since 0.3.0
 */
public enum ScopeRole {
  /**
   * Allows listing and inspecting objects, and reading logs and events. This includes the values of
   * environment variables in specs.
   */
  READ,
  /**
   * Allows creating, updating and removing services, networks, secrets and configs, in addition to
   * {@link #READ}.
   */
  DEPLOY,
  /**
   * Allows running commands in tasks, attaching to tasks and releasing volumes, in addition to
   * {@link #DEPLOY}.
   */
  ADMINISTER;

  /** {@return the name of this role in lower case, such as {@code deploy}} */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}

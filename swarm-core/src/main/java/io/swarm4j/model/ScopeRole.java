package io.swarm4j.model;

import java.util.Locale;

/** What a caller of the Engine API may do in its scope. Each role includes those before it. */
public enum ScopeRole {
  /** Lists and inspects, and reads logs and events. Specs show their variables to it. */
  READ,
  /** Also creates, changes and removes services, networks, secrets and configs. */
  DEPLOY,
  /** Also runs commands in tasks, attaches to them, and releases volumes. */
  ADMINISTER;

  /** Its name in texts. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}

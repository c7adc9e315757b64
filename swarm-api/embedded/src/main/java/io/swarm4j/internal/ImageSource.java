package io.swarm4j.internal;

import org.jspecify.annotations.Nullable;

/**
 * How a deployment under {@code docker()} obtains the image of a service.
 *
 * @param policy the compose file's {@code pull_policy}, or an empty string for the default
 * @param build the service's build section, or null if it has none
 */
public record ImageSource(String policy, EngineOptions.@Nullable Build build) {

  /** Checks whether the image may come from a registry. */
  public boolean mayPull() {
    return !policy.matches("never|build");
  }

  /** Checks whether the policy asks for a pull of an image that the engine has. */
  public boolean refreshes() {
    return policy.matches("always|daily|weekly|every_.*");
  }
}

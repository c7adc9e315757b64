package io.swarm4j.model;

/**
 * Delays the tasks of a service until another service has reached a given state, like {@code
 * depends_on} in a compose file. A service that is scaled to zero replicas satisfies every
 * condition.
 *
 * @param service the name of the service to wait for
 * @param condition the state to wait for; null means {@link DependencyCondition#STARTED}
 * @param stopInReverse whether the awaited service keeps running until the dependent tasks have
 *     stopped, when both services are removed
 */
public record Dependency(String service, DependencyCondition condition, boolean stopInReverse) {

  /** The state that a service must reach before the tasks that depend on it start. */
  public enum DependencyCondition {
    /**
     * At least one task of the service is starting, is running or has completed. For a service with
     * the meaning of Docker Compose, the runtime must have started all replicas.
     */
    STARTED,
    /**
     * At least one task of the service is running and has passed its health check, if it has one.
     */
    HEALTHY,
    /** The tasks of the service have completed successfully. */
    COMPLETED
  }

  /**
   * Creates and validates a dependency.
   *
   * @param service the name of the service to wait for
   * @param condition the state to wait for; null means {@link DependencyCondition#STARTED}
   * @param stopInReverse whether the awaited service keeps running until the dependent tasks have
   *     stopped, when both services are removed
   * @throws InvalidSpecException if the service name is null or blank
   */
  public Dependency {
    condition = Copies.or(condition, DependencyCondition.STARTED);
    Check.of("Dependency")
        .that(
            service != null && !service.isBlank(),
            Fault.Code.MISSING,
            "service",
            service,
            "the name of a service")
        .orThrow();
  }
}

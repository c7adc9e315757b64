package io.swarm4j.scheduler;

/**
 * A change that would allow a waiting task to be scheduled.
 *
 * @param subject the kind of object that must be changed
 * @param text a description of the change for users
 * @since 0.2.0
 */
public record Remedy(Subject subject, String text) {

  /** The kind of object that a remedy changes. */
  public enum Subject {
    /** The remedy changes the spec of the service. */
    SPEC,
    /** The remedy changes a label or the availability of a node. */
    NODE,
    /**
     * The fix requires a change to the rest of the swarm, such as adding a node or running another
     * service.
     */
    SWARM
  }
}

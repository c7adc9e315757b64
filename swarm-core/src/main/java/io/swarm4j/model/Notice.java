package io.swarm4j.model;

/**
 * A condition that the doctor reports although it is no fault of the swarm, such as a port that is
 * closed for IPv6. A notice stops no task, and does not make a diagnosis unhealthy. The doctor
 * repeats the notice for as long as the condition lasts.
 *
 * <pre>{@code
 * swarm.doctor().check().stream()
 *     .flatMap(diagnosis -> diagnosis.notices().stream())
 *     .filter(notice -> notice.kind() == Notice.Kind.PORT_CLOSED_ON_IPV6)
 *     .forEach(System.out::println);
 * }</pre>
 *
 * <p>See {@code docs/troubleshooting.md} in the manual.
 *
 * @param kind the condition, by which programs can select notices
 * @param subject the affected object, such as {@code service acme/db}
 * @param text a description of the condition for people
 * @param remedy what a user can do to end the condition
 * @since 0.11.0
 */
public record Notice(Kind kind, String subject, String text, String remedy) {

  /**
   * The conditions that cause a notice. Later versions can add constants.
   *
   * @since 0.11.0
   */
  public enum Kind {

    /**
     * A published port is bound to an IPv6 address, on which the kernel's data plane does not open
     * it.
     */
    PORT_CLOSED_ON_IPV6,

    /** A manager could not compare its state with that of another manager. */
    STATE_NOT_COMPARED
  }

  /** Returns the notice as one line for users. */
  @Override
  public String toString() {
    return subject + ": " + text + "; " + remedy;
  }
}

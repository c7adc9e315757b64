package io.swarm4j.model;

/**
 * Thrown when the swarm can no longer tell whether a request took effect.
 *
 * <p>The swarm keeps a receipt of each request for a limited time. If the answer to a request is
 * lost for longer than that, the request is not run again, because it might then take effect twice.
 * Check the state, or the system that the request acts on, before you repeat the call.
 *
 * <pre>{@code
 * try {
 *   swarm.jobs().call("pay", Map.of("bill", "4711"), Duration.ofMinutes(10));
 * } catch (OutcomeUnknownException unknown) {
 *   System.err.println("Check whether bill 4711 was paid: " + unknown.getMessage());
 * }
 * }</pre>
 *
 * <p>The page "Guarantees and limits", {@code docs/guarantees.md}, states the limits.
 *
 * @since 0.5.0
 */
public class OutcomeUnknownException extends UnavailableException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param message what is unknown, and what the caller can do
   * @since 0.5.0
   */
  public OutcomeUnknownException(String message) {
    super(message);
  }
}

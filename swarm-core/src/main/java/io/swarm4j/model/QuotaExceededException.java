package io.swarm4j.model;

import java.util.List;

/**
 * Thrown when a request is valid, but would exceed a {@link ScopeQuota} or a {@link Quota}. No part
 * of the request has been applied.
 *
 * <pre>{@code
 * try {
 *   swarm.services().scale("web", 50);
 * } catch (QuotaExceededException full) {
 *   System.out.println("upgrade your plan: " + full.getMessage());
 * }
 * }</pre>
 *
 * <p>A request that also has other errors fails with a plain {@link InvalidSpecException}. See
 * {@code docs/tenants.md} in the manual.
 *
 * @since 0.6.0
 */
public final class QuotaExceededException extends InvalidSpecException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception whose message describes the given faults.
   *
   * @param faults one fault for each exceeded limit, of which there must be at least one
   */
  public QuotaExceededException(List<Fault> faults) {
    super(faults);
  }
}

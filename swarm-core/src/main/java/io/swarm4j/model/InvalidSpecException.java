package io.swarm4j.model;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown when a spec or request is invalid. No part of the request has been applied. {@link
 * #faults()} lists all errors that were found.
 */
public class InvalidSpecException extends SwarmException {
  private static final long serialVersionUID = 1L;

  private final transient List<Fault> faults;

  /**
   * Creates an exception whose message describes the given faults.
   *
   * @param faults the validation errors, of which there must be at least one
   */
  public InvalidSpecException(List<Fault> faults) {
    super(describe(faults));
    this.faults = List.copyOf(faults);
  }

  /** {@return all validation errors, in the order of the fields} The list is never empty. */
  public List<Fault> faults() {
    return faults;
  }

  private static String describe(List<Fault> faults) {
    return faults.size() == 1
        ? faults.getFirst().toString()
        : faults.size()
            + " errors: "
            + faults.stream().map(Fault::toString).collect(Collectors.joining("; "));
  }
}

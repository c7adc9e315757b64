package io.swarm4j.agent;

import io.swarm4j.model.Reason;
import io.swarm4j.model.SwarmException;

/**
 * Signals that a runtime could not prepare or start a task, or could not perform an operation on
 * it. The exception carries a structured {@link Reason} for the task's status.
 */
public class TaskFailure extends SwarmException {
  private static final long serialVersionUID = 1L;

  private final transient Reason reason;

  /** Creates a failure with a structured reason and an error message for the task's status. */
  public TaskFailure(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /**
   * Creates a failure with a structured reason, an error message for the task's status, and the
   * underlying exception.
   */
  public TaskFailure(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /** Returns the cause of the failure in structured form. */
  public Reason reason() {
    return reason;
  }
}

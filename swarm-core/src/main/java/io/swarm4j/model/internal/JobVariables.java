package io.swarm4j.model.internal;

/** The variables that tell a task of a job about its run. */
public final class JobVariables {
  /** The number of a worker's run. */
  public static final String RUN = "SWARM_JOB_RUN";

  /** When the schedule wanted a worker's run, in ISO 8601. */
  public static final String DUE = "SWARM_JOB_DUE";

  /** The parameter by which a caller finds its run again, and so never starts it twice. */
  public static final String CALL = "SWARM_JOB_CALL";

  private JobVariables() {}
}

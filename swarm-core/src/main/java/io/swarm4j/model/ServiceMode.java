package io.swarm4j.model;

/** Specifies how many tasks a service has, and whether they run indefinitely or to completion. */
public sealed interface ServiceMode {

  /**
   * Runs a fixed number of interchangeable tasks, in slots that are numbered from 1.
   *
   * @param replicas the number of tasks, 0 or more
   */
  record Replicated(int replicas) implements ServiceMode {
    /**
     * Creates a replicated mode.
     *
     * @param replicas the number of tasks, 0 or more
     * @throws InvalidSpecException if the number of replicas is negative
     */
    public Replicated {
      Check.of("Replicated").that(replicas >= 0, "replicas", replicas, "0 or more").orThrow();
    }
  }

  /** Runs one task on every node that satisfies the service's placement. */
  record Global() implements ServiceMode {}

  /**
   * Runs a job until a given number of its tasks have completed successfully.
   *
   * @param maxConcurrent the maximum number of tasks that run at the same time, at least 1
   * @param totalCompletions the number of tasks that must complete, at least 1
   */
  record ReplicatedJob(int maxConcurrent, int totalCompletions) implements ServiceMode {
    /**
     * Creates a replicated job mode.
     *
     * @param maxConcurrent the maximum number of tasks that run at the same time, at least 1
     * @param totalCompletions the number of tasks that must complete, at least 1
     * @throws InvalidSpecException if either number is less than 1
     */
    public ReplicatedJob {
      Check.of("ReplicatedJob")
          .that(maxConcurrent >= 1, "maxConcurrent", maxConcurrent, "1 or more")
          .that(totalCompletions >= 1, "totalCompletions", totalCompletions, "1 or more")
          .orThrow();
    }
  }

  /**
   * Runs a job with one task on every node that satisfies the service's placement. Each task runs
   * to completion.
   */
  record GlobalJob() implements ServiceMode {}

  /**
   * {@return whether this mode runs one task on each eligible node, rather than tasks in numbered
   * slots}
   */
  default boolean isGlobal() {
    return this instanceof Global || this instanceof GlobalJob;
  }

  /** {@return whether the tasks of this mode run to completion, rather than indefinitely} */
  default boolean isJob() {
    return this instanceof ReplicatedJob || this instanceof GlobalJob;
  }
}

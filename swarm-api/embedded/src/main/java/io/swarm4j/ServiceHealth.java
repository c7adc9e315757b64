package io.swarm4j;

import java.time.Duration;
import java.util.List;

/**
 * The number of tasks of a service in each condition, together with the service's ports that are
 * not open. {@link Services#health} returns it.
 *
 * @param wanted the number of tasks that the spec currently requires
 * @param running the number of running tasks, including tasks that are not ready and tasks on
 *     unreachable nodes
 * @param ready the number of tasks on connected nodes that are ready and listen on their declared
 *     ports; a task in a crash loop counts only after it has kept running for a while
 * @param starting the number of tasks that are starting
 * @param unhealthy the number of tasks that have failed too many consecutive health checks
 * @param ports the published ports, and the ports of the service's virtual addresses, that are not
 *     open
 * @param outdated the number of ready tasks that run an earlier spec
 * @param scheduleLag how far a job is behind its schedule, or zero if the job is on time or the
 *     service has no schedule
 * @param runProblems sentences that say why a job is behind its schedule, and which of its runs
 *     were told to stop but have not ended, with their stack traces
 */
public record ServiceHealth(
    int wanted,
    int running,
    int ready,
    int starting,
    int unhealthy,
    List<PortProblem> ports,
    int outdated,
    Duration scheduleLag,
    List<String> runProblems) {

  /**
   * Creates a health summary with immutable copies of the lists.
   *
   * @param wanted the number of tasks that the spec currently requires
   * @param running the number of running tasks
   * @param ready the number of ready tasks
   * @param starting the number of tasks that are starting
   * @param unhealthy the number of unhealthy tasks
   * @param ports the ports that are not open
   * @param outdated the number of ready tasks that run an earlier spec
   * @param scheduleLag how far a job is behind its schedule
   * @param runProblems the reasons why a job is behind its schedule, and its runs that do not end
   * @since 0.6.0
   */
  public ServiceHealth {
    ports = List.copyOf(ports);
    runProblems = List.copyOf(runProblems);
  }

  /**
   * {@return whether the required number of tasks are ready and run the current spec, and all ports
   * are open}
   */
  public boolean isComplete() {
    return ready - outdated >= wanted && ports.isEmpty();
  }
}

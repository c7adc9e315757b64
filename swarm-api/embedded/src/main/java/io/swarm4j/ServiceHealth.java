package io.swarm4j;

import java.util.List;

/**
 * The number of tasks of a service in each condition, and its ports that are not open.
 *
 * @param wanted tasks that its spec asks for now
 * @param running running tasks, also unready ones and those on unreachable nodes
 * @param ready tasks that are ready and listen on their declared ports, on nodes that are
 *     connected; one in a crash loop counts once it has stayed
 * @param starting tasks that are starting
 * @param unhealthy tasks with too many failed health checks in a row
 * @param ports published ports, and ports of its virtual addresses, that are not open
 * @param outdated those of the ready tasks that run an earlier spec
 */
public record ServiceHealth(
    int wanted,
    int running,
    int ready,
    int starting,
    int unhealthy,
    List<PortProblem> ports,
    int outdated) {

  /** Copies the list. */
  public ServiceHealth {
    ports = List.copyOf(ports);
  }

  /** With no outdated task. */
  public ServiceHealth(
      int wanted, int running, int ready, int starting, int unhealthy, List<PortProblem> ports) {
    this(wanted, running, ready, starting, unhealthy, ports, 0);
  }

  /** With all ports open. */
  public ServiceHealth(int wanted, int running, int ready, int starting, int unhealthy) {
    this(wanted, running, ready, starting, unhealthy, List.of());
  }

  /** Whether as many tasks of the current spec as wanted are ready, and all its ports are open. */
  public boolean isComplete() {
    return ready - outdated >= wanted && ports.isEmpty();
  }
}

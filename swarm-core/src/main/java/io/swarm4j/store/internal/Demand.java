package io.swarm4j.store.internal;

import io.swarm4j.model.EndpointSpec.EndpointMode;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import org.jspecify.annotations.Nullable;

/**
 * Counts what the specs of services ask for, whether or not it exists yet. The store keeps the sum
 * of all services, so that a request can be checked against the swarm's limits in constant time.
 *
 * @param replicas the replicas of replicated services, and the tasks that replicated jobs can run
 *     at once
 * @param globals the number of services that have a task on each node
 * @param completions the other tasks of the runs that replicated jobs keep
 * @param ports the published ports
 * @param virtualPorts the ports of all virtual addresses
 * @param routes the pairs of a port and a task that the port leads to
 */
public record Demand(
    long replicas, long globals, long completions, long ports, long virtualPorts, long routes) {
  public static final Demand NONE = new Demand(0, 0, 0, 0, 0, 0);

  /** Each count of one service is cut to this value, so that no sum overflows. */
  private static final long MOST = 1L << 40;

  /** Returns the demand of a service. A removed service has none. */
  public static Demand of(@Nullable Service service) {
    if (service == null || service.isRemoved()) {
      return NONE;
    }
    ServiceSpec spec = service.spec();
    long ports = spec.endpoint().ports().size();
    long addresses = spec.endpoint().mode() == EndpointMode.VIP ? virtualAddresses(spec) : 0;
    long virtualPorts = addresses * (ports + spec.task().container().exposedPorts().size());
    long routes = (long) Math.min(MOST, (double) (ports + virtualPorts) * concurrentTasks(spec, 1));
    return switch (spec.mode()) {
      case ServiceMode.Replicated mode ->
          new Demand(mode.replicas(), 0, 0, ports, virtualPorts, routes);
      case ServiceMode.ReplicatedJob mode -> {
        long running = (long) concurrentTasks(spec, 0) * concurrentRuns(spec, mode);
        long all = Math.min(MOST, (long) mode.totalCompletions() * keptRuns(service));
        yield new Demand(running, 0, Math.max(0, all - running), ports, virtualPorts, routes);
      }
      case ServiceMode.Global _, ServiceMode.GlobalJob _ ->
          new Demand(0, 1, 0, ports, virtualPorts, routes);
    };
  }

  /**
   * Returns the number of a job's runs whose tasks count as replicas. Queued and scheduled runs
   * start without a request that could be refused, so all possible runs count. A job with a single
   * task counts once, because applications declare many such jobs, and few are busy at once.
   */
  private static int concurrentRuns(ServiceSpec spec, ServiceMode.ReplicatedJob mode) {
    return mode.totalCompletions() > 1 ? Math.max(1, spec.effectiveJob().concurrentRuns()) : 1;
  }

  private static int virtualAddresses(ServiceSpec spec) {
    return spec.task().networks().size() + (spec.endpoint().ports().isEmpty() ? 0 : 1);
  }

  /**
   * Returns the number of tasks that a service, or one run of a job, has at the same time.
   *
   * @param nodes the number of nodes on which a global service has a task
   */
  public static int concurrentTasks(ServiceSpec spec, int nodes) {
    return switch (spec.mode()) {
      case ServiceMode.Replicated mode -> mode.replicas();
      case ServiceMode.ReplicatedJob mode ->
          Math.min(mode.maxConcurrent(), mode.totalCompletions());
      case ServiceMode.Global _, ServiceMode.GlobalJob _ -> nodes;
    };
  }

  /**
   * Returns the number of a job's runs whose tasks count. A scheduled job counts with all runs that
   * it will keep, because its runs start without a request that could be refused.
   */
  public static int keptRuns(Service service) {
    JobPolicy policy = service.spec().effectiveJob();
    if (policy.schedule() != null) {
      return policy.keepRuns();
    }
    return service.job() == null ? 1 : Math.max(1, service.job().runs().size());
  }

  /** Returns the sum of this demand and a multiple of another one. */
  public Demand plus(int times, Demand other) {
    return new Demand(
        replicas + times * other.replicas,
        globals + times * other.globals,
        completions + times * other.completions,
        ports + times * other.ports,
        virtualPorts + times * other.virtualPorts,
        routes + times * other.routes);
  }
}

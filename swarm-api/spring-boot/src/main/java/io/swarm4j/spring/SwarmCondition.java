package io.swarm4j.spring;

import io.swarm4j.PortProblem;
import io.swarm4j.ServiceHealth;
import io.swarm4j.Swarm;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.model.SwarmException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The health of a swarm, in the form that the Spring Boot health indicators report.
 *
 * @param up false if the cluster member has a problem such as a missing quorum, if a service has no
 *     ready task, or if a published port is not open. Jobs and services that want no tasks do not
 *     count
 * @param details the number of ready tasks of each service, and a description of any other problem
 */
record SwarmCondition(boolean up, Map<String, Object> details) {

  /** Determines whether the application's cluster member is ready, without reading the state. */
  static SwarmCondition readiness(ClusterTroubles member) {
    return member.isReady()
        ? new SwarmCondition(true, Map.of())
        : new SwarmCondition(false, Map.of("cluster", member.now()));
  }

  /** Determines whether the member can continue without a restart. */
  static SwarmCondition liveness(ClusterTroubles member) {
    return member
        .failure()
        .map(why -> new SwarmCondition(false, Map.of("failure", why)))
        .orElseGet(() -> new SwarmCondition(true, Map.of()));
  }

  /**
   * Determines the health of a swarm. If the member has troubles, the swarm is reported as down
   * without reading its state.
   */
  static SwarmCondition of(Swarm swarm, ClusterTroubles member) {
    List<String> troubles = member.now();
    if (!troubles.isEmpty()) {
      return new SwarmCondition(false, Map.of("cluster", troubles));
    }
    Map<String, Object> details = new LinkedHashMap<>();
    List<String> warnings = member.warnings();
    if (!warnings.isEmpty()) {
      details.put("cluster", warnings);
    }
    Map<String, ServiceHealth> healths = new HashMap<>();
    boolean up = true;
    try {
      // The services of tenants do not affect the health of this application.
      for (Service service : swarm.view().in(swarm.scope()).services()) {
        ServiceHealth health = service.isRemoved() ? null : healthOf(swarm, service);
        if (health != null && service.spec().mode().isJob()) {
          if (!health.runProblems().isEmpty()) {
            details.put(service.name(), health.runProblems());
          }
        } else if (health != null) {
          healths.put(service.name(), health);
          details.put(service.name(), health.ready() + " of " + health.wanted() + " tasks ready");
          up &= health.ready() > 0 || health.wanted() == 0;
        }
      }
      List<PortProblem> ports =
          swarm.portProblems().stream().filter(port -> port.scope().equals(swarm.scope())).toList();
      if (!ports.isEmpty()) {
        details.put("ports", ports.stream().map(PortProblem::toString).toList());
      }
      // A closed port does not count if the health of its service shows that the service can do
      // without it.
      boolean portsAreOpen =
          ports.stream()
              .map(port -> healths.get(port.service()))
              .allMatch(health -> health != null && health.ports().isEmpty());
      return new SwarmCondition(up && portsAreOpen, details);
    } catch (SwarmException unavailable) {
      return new SwarmCondition(false, Map.of("error", unavailable.toString()));
    }
  }

  private static @Nullable ServiceHealth healthOf(Swarm swarm, Service service) {
    try {
      return swarm.services().health(service.id().toString());
    } catch (NotFoundException removedMeanwhile) {
      return null;
    }
  }
}

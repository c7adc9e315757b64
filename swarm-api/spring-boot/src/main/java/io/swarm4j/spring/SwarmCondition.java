package io.swarm4j.spring;

import io.swarm4j.PortProblem;
import io.swarm4j.ServiceHealth;
import io.swarm4j.Swarm;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Service;
import io.swarm4j.model.SwarmException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a swarm is, as a health indicator tells it.
 *
 * @param up false if the cluster has no quorum, a service has no task that answers, or a published
 *     port is not open
 * @param details for each service, how many of its tasks are ready; and what else is wrong
 */
record SwarmCondition(boolean up, Map<String, Object> details) {

  /** The condition of a swarm, whose state is not read while its member has {@code troubles}. */
  static SwarmCondition of(Swarm swarm, List<String> troubles) {
    if (!troubles.isEmpty()) {
      return new SwarmCondition(false, Map.of("cluster", troubles));
    }
    Map<String, Object> details = new LinkedHashMap<>();
    boolean up = true;
    try {
      // What tenants run says nothing about the health of this application.
      for (Service service : swarm.view().in(swarm.scope()).services()) {
        if (service.isRemoved() || service.spec().mode().isJob()) {
          continue;
        }
        ServiceHealth health = healthOf(swarm, service);
        if (health != null) {
          details.put(service.name(), health.ready() + " of " + health.wanted() + " tasks ready");
          up &= health.ready() > 0 || health.wanted() == 0;
        }
      }
      List<PortProblem> ports =
          swarm.portProblems().stream().filter(port -> port.scope().equals(swarm.scope())).toList();
      if (!ports.isEmpty()) {
        details.put("ports", ports.stream().map(PortProblem::toString).toList());
      }
      return new SwarmCondition(up && ports.isEmpty(), details);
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

package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how many slots each service may fill, which is limited only in an oversized state. See
 * {@link Capacity#slotLimits}. It runs on the leader's loop as part of {@link ServiceOrchestrator}.
 */
final class SlotLimits {
  private static final Logger LOG = LoggerFactory.getLogger(SlotLimits.class);

  private final Capacity capacity;
  private Map<ServiceId, Integer> limits = Map.of();

  SlotLimits(Capacity capacity) {
    this.capacity = capacity;
  }

  int of(Service service) {
    return limits.getOrDefault(service.id(), Integer.MAX_VALUE);
  }

  boolean appliesTo(Service service) {
    return limits.containsKey(service.id());
  }

  /** Computes the limits again, and returns the services whose limit has changed. */
  List<ServiceId> update(State state) {
    Map<ServiceId, Integer> former = limits;
    limits = capacity.slotLimits(state);
    if (limits.equals(former)) {
      return List.of();
    }
    limits.forEach((id, limit) -> {
      if (!former.containsKey(id)) {
        LOG.warn("{}", capacity.describeLimit(Objects.requireNonNull(state.service(id)), limit));
      }
    });
    return Stream.concat(former.keySet().stream(), limits.keySet().stream())
        .filter(id -> !Objects.equals(former.get(id), limits.get(id)))
        .toList();
  }

  void end() {
    limits = Map.of();
  }
}

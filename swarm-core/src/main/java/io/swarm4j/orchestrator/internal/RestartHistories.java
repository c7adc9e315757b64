package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.ComposeProject;
import java.util.LinkedHashMap;
import java.util.Map;

/** Holds the {@link RestartHistory} of each slot that has tasks. */
final class RestartHistories {
  private final Map<ServiceId, Map<SlotKey, RestartHistory>> histories = new LinkedHashMap<>();

  /**
   * Returns the restart history of a slot. Starts a new history if the spec version or job run
   * differs from the recorded one.
   */
  RestartHistory of(ServiceId service, SlotKey slot, long specVersion, int iteration) {
    Map<SlotKey, RestartHistory> slots =
        histories.computeIfAbsent(service, _ -> new LinkedHashMap<>());
    RestartHistory history = slots.get(slot);
    if (history == null || !history.isOf(specVersion, iteration)) {
      history = new RestartHistory(specVersion, iteration);
      slots.put(slot, history);
    }
    return history;
  }

  /** Checks whether the restart policy forbids a replacement of a terminated task. */
  boolean isFinal(Service service, Task ended) {
    RestartHistory history = histories.getOrDefault(service.id(), Map.of()).get(ended.slot());
    if (history == null || !history.isOf(service.specVersion(), ended.iteration())) {
      history = new RestartHistory(service.specVersion(), ended.iteration());
    }
    return !ComposeProject.replaces(service.spec(), ended)
        && !history.allows(
            service.spec().task().effectiveRestart(), ended, service.spec().mode().isJob());
  }

  /** Discards the history of a slot after its last task was deleted. */
  void forgetSlot(Task last) {
    Map<SlotKey, RestartHistory> slots = histories.get(last.serviceId());
    if (slots != null) {
      slots.remove(last.slot());
    }
  }

  void forget(ServiceId service) {
    histories.remove(service);
  }

  void clear() {
    histories.clear();
  }
}

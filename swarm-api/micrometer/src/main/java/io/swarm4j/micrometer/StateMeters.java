package io.swarm4j.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.RolloutRecord;
import io.swarm4j.model.RolloutRecord.Outcome;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.internal.ScheduleDelay;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Registers the meters for nodes, for updates and rollbacks, and for the number of objects in the
 * store.
 */
final class StateMeters {
  private final Map<Outcome, Counter> rollouts = new EnumMap<>(Outcome.class);
  private volatile View view = View.EMPTY;

  StateMeters(Meters meters) {
    for (NodeState state : NodeState.values()) {
      for (NodeRole role : NodeRole.values()) {
        meters.gauge(
            "swarm.nodes",
            Tags.of("state", text(state), "role", text(role)),
            "Nodes, by state and role; a node is ready while it has a session with the leader",
            () -> nodes(state, role));
      }
    }
    for (Outcome outcome : Outcome.values()) {
      if (outcome == Outcome.UNDER_WAY || outcome == Outcome.PAUSED) {
        meters.gauge(
            "swarm.rollouts.open",
            Tags.of("state", text(outcome)),
            "Updates and rollbacks that have not finished",
            () -> open(outcome));
      }
      if (outcome != Outcome.UNDER_WAY) {
        rollouts.put(
            outcome,
            meters.counter(
                "swarm.rollouts",
                Tags.of("outcome", text(outcome)),
                "Finished updates and rollbacks, by outcome"));
      }
    }
    objects(meters, "task", View::taskCount);
    objects(meters, "service", state -> state.services().size());
    objects(meters, "node", state -> state.nodes().size());
    objects(meters, "network", state -> state.networks().size());
    objects(meters, "secret", state -> state.secrets().size());
    objects(meters, "config", state -> state.configs().size());
  }

  private static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private void objects(Meters meters, String kind, ToIntFunction<View> size) {
    meters.gauge(
        "swarm.store.objects",
        Tags.of("kind", kind),
        "Objects in the state of the swarm",
        () -> size.applyAsInt(view));
  }

  private long nodes(NodeState state, NodeRole role) {
    return view.nodes().stream()
        .filter(node -> node.status().state() == state && node.role() == role)
        .count();
  }

  private long open(Outcome outcome) {
    return view.services().stream()
        .filter(service -> !service.rollouts().isEmpty())
        .filter(service -> service.rollouts().getFirst().outcome() == outcome)
        .count();
  }

  ScheduleDelay delayOf(ServiceId id, Instant now) {
    View current = view;
    Service service = current.service(id);
    return service == null
        ? ScheduleDelay.NONE
        : ScheduleDelay.of(service, current.tasksOf(id), now);
  }

  void set(View newest) {
    view = newest;
  }

  /**
   * Increments the roll-out counters for each update or rollback of the service that has reached an
   * outcome with this change.
   */
  @SuppressWarnings("ReferenceEquality")
  void changed(@Nullable Service before, @Nullable Service after) {
    if (after == null || (before != null && before.rollouts() == after.rollouts())) {
      return;
    }
    List<RolloutRecord> known = before == null ? List.of() : before.rollouts();
    for (RolloutRecord each : after.rollouts()) {
      Counter counter = rollouts.get(each.outcome());
      if (counter != null && !known.contains(each)) {
        counter.increment();
      }
    }
  }
}

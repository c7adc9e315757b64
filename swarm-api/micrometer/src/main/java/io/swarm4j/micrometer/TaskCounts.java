package io.swarm4j.micrometer;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts tasks by service and phase, and by the reason for which they are waiting. The tasks are
 * counted lazily when a gauge is read, at most once per version of the state, because a task
 * changes many times between two scrapes. This class is thread-safe.
 */
final class TaskCounts {

  /** A coarse grouping of task states that is suitable for graphs. */
  enum Phase {
    PENDING,
    PREPARING,
    STARTING,
    RUNNING;

    /** Returns the phase of a task state, or null if the state means that the task has ended. */
    static @Nullable Phase of(TaskState state) {
      return switch (state) {
        case NEW, PENDING -> PENDING;
        case ASSIGNED, ACCEPTED, PREPARING, READY -> PREPARING;
        case STARTING -> STARTING;
        case RUNNING -> RUNNING;
        default -> null;
      };
    }
  }

  private final Map<ServiceId, Map<Phase, Integer>> byPhase = new HashMap<>();
  private final Map<Class<?>, Integer> waiting = new HashMap<>();
  private volatile View newest = View.EMPTY;
  private View counted = View.EMPTY;

  void set(View view) {
    newest = view;
  }

  synchronized int of(ServiceId service, Phase phase) {
    count();
    return byPhase.getOrDefault(service, Map.of()).getOrDefault(phase, 0);
  }

  synchronized int waitingFor(Class<?> reason) {
    count();
    return waiting.getOrDefault(reason, 0);
  }

  @SuppressWarnings("ReferenceEquality") // Views are immutable, so identity is enough.
  private void count() {
    View view = newest;
    if (view != counted) {
      counted = view;
      byPhase.clear();
      waiting.clear();
      view.tasks().forEach(task -> count(task, view));
    }
  }

  private void count(Task task, View view) {
    Phase phase = Phase.of(task.state());
    if (phase == null) {
      return;
    }
    Reason reason = task.status().reason();
    if (reason != null && phase != Phase.RUNNING) {
      waiting.merge(reason.getClass(), 1, Integer::sum);
    }
    // Looks up the task's node in order to skip tasks on lost nodes. Such a task keeps its last
    // reported state, so counting it would hide that a replica is missing.
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    boolean down = node != null && node.status().state() == NodeState.DOWN;
    if (!down && !(reason instanceof Reason.NodeLost)) {
      byPhase
          .computeIfAbsent(task.serviceId(), _ -> new EnumMap<>(Phase.class))
          .merge(phase, 1, Integer::sum);
    }
  }
}

package io.swarm4j.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Registers and updates the meters for why tasks wait or end, and for how long tasks take to start
 * or to be replaced.
 */
final class TaskMeters {
  private final Map<Class<?>, Counter> ended = new HashMap<>();

  /**
   * For each slot that awaits a replacement task, the time at which its task ended unexpectedly or
   * its node went down. An entry is removed when a task runs in the slot again.
   */
  private final Map<Place, Instant> losses = new HashMap<>();

  private final Timer start;
  private final Timer replacement;

  TaskMeters(Meters meters, TaskCounts counts) {
    for (Class<?> reason : Reason.class.getPermittedSubclasses()) {
      Tags tags = Tags.of("reason", text(reason));
      ended.put(
          reason, meters.counter("swarm.tasks.ended", tags, "Tasks that have ended, by reason"));
      if (reason != Reason.InProgress.class) {
        meters.gauge(
            "swarm.tasks.waiting",
            tags,
            "Tasks that are waiting, by reason",
            () -> counts.waitingFor(reason));
      }
    }
    start = meters.timer("swarm.task.start", "Time from the creation of a task until it runs");
    replacement =
        meters.timer(
            "swarm.task.replacement", "Time from the loss of a task until its replacement runs");
  }

  /**
   * Converts a subtype of {@link Reason} to the value of a metric tag. For example, {@code
   * NoSuitableNode} becomes {@code no_suitable_node}. The exception is {@code InProgress}, which
   * becomes {@code none}. Tasks that were stopped on request also have the value {@code none}.
   */
  private static String text(Class<?> reason) {
    return reason == Reason.InProgress.class
        ? "none"
        : reason.getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
  }

  /**
   * Clears the times at which slots lost their tasks, which are kept to measure how long a
   * replacement takes. This method is called before the whole state is read again.
   */
  void reset() {
    losses.clear();
  }

  /**
   * Updates the metrics after a task has changed. If the task has started running, records how long
   * the start took. If the task has ended, counts the reason why it ended.
   */
  void changed(Task before, Task after, View view) {
    if (before.state() == after.state()) {
      return;
    }
    if (after.state() == TaskState.RUNNING) {
      Instant at = after.status().at();
      start.record(Duration.between(after.meta().createdAt(), at));
      Instant loss = losses.isEmpty() ? null : losses.remove(Place.of(after));
      if (loss != null) {
        replacement.record(Duration.between(loss, at));
      }
    } else if (after.state().isTerminal() && !before.state().isTerminal()) {
      Reason reason = after.status().reason();
      Counter counter = reason == null ? null : ended.get(reason.getClass());
      if (counter != null) {
        counter.increment();
      }
      if (isLoss(after, view)) {
        losses.put(Place.of(after), after.status().at());
      }
    }
  }

  /**
   * Returns whether a task has ended unexpectedly. A task that was shut down, whose service is
   * gone, or that completed as part of a job is not a loss.
   */
  private static boolean isLoss(Task ended, View view) {
    Service service = view.service(ended.serviceId());
    return ended.state() != TaskState.SHUTDOWN
        && service != null
        && !(ended.state() == TaskState.COMPLETE && service.spec().mode().isJob());
  }

  /**
   * Marks the tasks of a node as awaiting a replacement when the node goes down, and removes these
   * marks when the node returns.
   */
  void changed(@Nullable Node before, Node after, View view) {
    boolean wasLost = before != null && before.status().state() == NodeState.DOWN;
    boolean isLost = after.status().state() == NodeState.DOWN;
    if (wasLost == isLost) {
      return;
    }
    for (Task task : view.tasksOn(after.id())) {
      if (!isLost) {
        losses.remove(Place.of(task));
      } else if (!task.state().isTerminal()) {
        losses.put(Place.of(task), after.status().since());
      }
    }
  }

  /**
   * Discards the times at which a removed service lost tasks. These times are kept to measure how
   * long a replacement takes, but a removed service gets no replacements.
   */
  void removed(ServiceId service) {
    losses.keySet().removeIf(place -> place.service().equals(service));
  }

  /** Identifies a slot of a service, in which a new task replaces a lost task. */
  private record Place(ServiceId service, SlotKey slot) {
    static Place of(Task task) {
      return new Place(task.serviceId(), task.slot());
    }
  }
}

package io.swarm4j.micrometer;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps a gauge for each volume for which tasks wait on a node. */
final class VolumeMeters {
  private final Meters meters;
  private final Map<TaskId, String> waiting = new ConcurrentHashMap<>();
  private final Map<String, Gauge> gauges = new HashMap<>();

  VolumeMeters(Meters meters) {
    this.meters = meters;
  }

  /** Reads the waiting tasks from the whole state. */
  void reset(View view) {
    List.copyOf(waiting.keySet()).forEach(task -> changed(task, null));
    view.tasks().forEach(task -> changed(task.id(), task));
  }

  /** Follows the change of a task, which is null if it was deleted. */
  void changed(TaskId id, @Nullable Task task) {
    String former;
    if (task != null
        && task.isDesiredAlive()
        && task.status().reason() instanceof Reason.AwaitingVolume why) {
      String volume = (task.scope().isEmpty() ? "" : task.scope() + "/") + why.volume();
      former = waiting.put(id, volume);
      gauges.computeIfAbsent(volume, this::gauge);
    } else {
      former = waiting.remove(id);
    }
    if (former != null && !waiting.containsValue(former)) {
      meters.remove(List.of(gauges.remove(former)));
    }
  }

  private Gauge gauge(String volume) {
    return meters.gauge(
        "swarm.volume.tasks.waiting",
        Tags.of("volume", volume),
        "Tasks that wait until the volume's data is back, a copy is accepted, or the volume is released",
        () -> Collections.frequency(waiting.values(), volume));
  }
}

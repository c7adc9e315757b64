package io.swarm4j.orchestrator;

import io.swarm4j.model.Internal;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.VolumeHomes;
import org.jspecify.annotations.Nullable;

/** Where the tasks of a slot have left data in volumes that only one node has. */
@Internal
public final class LocalData {
  private LocalData() {}

  /** The component that keeps the stored volumes; it must run before those that create tasks. */
  public static Reconciler keeper(RestartSupervisor restarts) {
    return new VolumeKeeper(restarts);
  }

  /** Whether tasks of a service keep data on their node. */
  public static boolean isKept(ServiceSpec spec) {
    return VolumeHomes.isKept(spec);
  }

  /** The node that has the data of a slot; null if there is none, or it is gone. */
  public static @Nullable NodeId home(State state, ServiceId service, SlotKey slot) {
    return VolumeHomes.home(state, service, slot);
  }

  /** The same if the next task may run nowhere else. */
  public static @Nullable NodeId onlyHome(
      State state, ServiceId service, ServiceSpec spec, SlotKey slot) {
    return VolumeHomes.onlyHome(state, service, spec, slot);
  }

  /** What keeps a task on a node, such as {@code volume data of db.1 is on node w1}. */
  public static String text(State state, Task task, String hostname) {
    return VolumeHomes.text(state, task, hostname);
  }
}

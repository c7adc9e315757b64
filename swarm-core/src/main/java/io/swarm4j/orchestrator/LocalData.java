package io.swarm4j.orchestrator;

import io.swarm4j.model.Internal;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.VolumeHomes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node on which the tasks of a slot have left data in node-local volumes. That node is
 * called the slot's home.
 */
@Internal
public final class LocalData {
  private LocalData() {}

  /**
   * Creates the reconciler that records which slots have data in which local volumes. It must run
   * before the reconcilers that create tasks.
   */
  public static Reconciler keeper(RestartSupervisor restarts) {
    return new VolumeKeeper(restarts);
  }

  /** Checks whether the tasks of a spec mount a volume whose data stays on their node. */
  public static boolean isKept(ServiceSpec spec) {
    return DataPolicies.hasLocalData(spec);
  }

  /**
   * Returns the node that has the volume data of a slot, or null if the slot has no data or that
   * node was removed.
   */
  public static @Nullable NodeId home(State state, ServiceId service, SlotKey slot) {
    return VolumeHomes.home(state, service, slot);
  }

  /**
   * Returns the node on which the next task of a slot must run, because the slot's volume data is
   * on that node. Returns null if the task is not tied to a node in this way. A slot is a replica
   * position such as {@code db.1}.
   */
  public static @Nullable NodeId onlyHome(
      State state, ServiceId service, ServiceSpec spec, SlotKey slot) {
    return VolumeHomes.requiredHome(state, service, spec, slot);
  }

  /**
   * Returns a message that explains why a task is bound to a node, such as {@code volume data of
   * db.1 is on node w1}.
   */
  public static String text(State state, Task task, String hostname) {
    return VolumeHomes.text(state, task, hostname);
  }
}

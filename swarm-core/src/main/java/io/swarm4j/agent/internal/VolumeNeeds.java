package io.swarm4j.agent.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The conditions on its data that a node checks before it starts a task.
 *
 * @param required whether the task requires any of its volumes
 * @param permit the answer to the task's {@link DataUse}, or null if the leader gives none
 */
public record VolumeNeeds(boolean required, List<Need> volumes, @Nullable Permit permit) {
  public static final VolumeNeeds NONE = new VolumeNeeds(false, List.of(), null);

  /**
   * The conditions for one volume or recorded bind folder.
   *
   * @param name the name by which the task mounts the volume, with placeholders expanded
   * @param hold why the leader makes the task wait, or null
   * @param formerWriters the stopping tasks on the node that must end first
   * @param cache whether the task may start without the data, unless its {@link DataUse} names the
   *     volume
   */
  public record Need(
      String name,
      boolean writes,
      @Nullable Hold hold,
      List<TaskId> formerWriters,
      boolean cache) {}

  /**
   * The leader's order to wait, unless the volume is on shared storage. Only nodes of 0.12.0 read
   * the other components.
   *
   * @param message the reason and the remedies
   */
  public record Hold(String message, boolean seen, List<NodeId> homes) {
    public Hold(String message) {
      this(message, true, List.of());
    }
  }

  /**
   * The leader's permission to run a server on its data.
   *
   * @param reason why the task must wait, or null if it need not or the leader has yet to decide
   */
  public record Permit(boolean granted, @Nullable Reason reason, String message) {}

  /** Checks whether the leader makes the task wait. */
  public boolean isHeld() {
    return (permit != null && permit.reason() != null)
        || volumes.stream().anyMatch(need -> need.hold() != null);
  }
}

package io.swarm4j.agent.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The conditions on local volumes that a node checks before it starts a task.
 *
 * @param required whether the task must wait if its data is missing
 */
public record VolumeNeeds(boolean required, List<Need> volumes) {
  public static final VolumeNeeds NONE = new VolumeNeeds(false, List.of());

  /**
   * The conditions for one volume.
   *
   * @param name the name by which the task mounts the volume, with placeholders expanded
   * @param hold why the leader makes the task wait, or null
   * @param formerWriters the stopping tasks on the node that must end first
   */
  public record Need(
      String name, boolean writes, @Nullable Hold hold, List<TaskId> formerWriters) {}

  /**
   * The leader's order to wait.
   *
   * @param message the reason and the remedies
   * @param seen whether a node has listed the volume, which shows that the mount has an effect
   * @param homes the nodes with an intact copy, if the task waits only because it may get the wrong
   *     copy
   */
  public record Hold(String message, boolean seen, List<NodeId> homes) {
    public Hold(String message, boolean seen) {
      this(message, seen, List.of());
    }
  }

  /** Returns the remedies for a task that waits for a decision about a volume. */
  public static String remedies(String scope, String volume) {
    return choice(scope, volume)
        + ", or give the data up with docker volume rm or the label swarm4j.moves.local-data=prefers";
  }

  /** Returns the advice to accept a copy, which is the only remedy that gives no data up. */
  public static String choice(String scope, String volume) {
    return (scope.isEmpty() ? "" : "have the operator ")
        + "choose a node's copy with "
        + acceptCommand(scope, volume, "NODE");
  }

  /** Returns the command that makes a node's copy the data of a volume. */
  public static String acceptCommand(String scope, String volume, String node) {
    return "swarm4j volume accept "
        + (scope.isEmpty() ? "" : "--scope " + scope + " ")
        + volume
        + " "
        + node;
  }

  /** Describes a volume that is missing or was replaced, with the remedies. */
  public static String describe(
      CopyFacts.Presence presence, String scope, String volume, String hostname) {
    return "volume "
        + volume
        + (presence == CopyFacts.Presence.REPLACED
            ? " was missing on node "
                + hostname
                + ", and a task has created it again without the data; restore its files and "
            : " is missing on node "
                + hostname
                + "; bring its disk back, scale the service to 0 and restore the files, ")
        + remedies(scope, volume);
  }
}

package io.swarm4j.volume.internal;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.agent.internal.FileRequest.Target;
import io.swarm4j.agent.internal.VolumeStorage;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stored move of volumes, or a stored restore of one volume. {@link VolumeTransfers} has its
 * transitions.
 *
 * @param id twelve hexadecimal digits, with which the node labels the volumes that it creates
 * @param from the node that a move reads, or null for a restore
 * @param to the node that gets the files
 * @param holders the nodes on which the volumes' tasks may be, beginning with a move's source
 * @param targets the volumes, of which the user has named the first
 * @param begun the revision at which the transfer was requested
 * @param bytes how many bytes a move has copied
 * @param digest the digest of a restore's staging volume, once that has been verified
 * @param failure why the transfer has failed, or why its installation has not succeeded so far
 */
@RecordBuilder
public record VolumeTransfer(
    String id,
    @Nullable NodeId from,
    NodeId to,
    List<NodeId> holders,
    List<Target> targets,
    long begun,
    Phase phase,
    long bytes,
    String digest,
    @Nullable Failure failure)
    implements VolumeTransferBuilder.With {

  /** The steps of a transfer. The records change at the end of a copy or a staging, all at once. */
  public enum Phase {
    /** The leader checks a move, and the tasks keep running. */
    CHECKING,
    /** The tasks of a move stop, and the files are copied. */
    COPYING,
    /** The node unpacks the archive of a restore beside the volume. */
    STAGING,
    /**
     * The node replaces the volume with the staged files. This step is repeated until it succeeds.
     */
    INSTALLING,
    /** The transfer has failed, and the node has yet to delete the incomplete copy. */
    UNDOING,
    /** The record only keeps the outcome for the caller. */
    ENDED
  }

  /**
   * The cause of a failure.
   *
   * @param transitory whether a node or the leader was lost, so that another attempt may succeed
   */
  public record Failure(boolean transitory, String text) {
    public SwarmException toException() {
      return transitory ? new UnavailableException(text) : new ConflictException(text);
    }
  }

  public boolean isMove() {
    return from != null;
  }

  /** Returns the volume that the user has named. */
  public VolumeStorage.Name volume() {
    return targets.getFirst().place().volume();
  }

  /** Checks whether no task may start on the volumes. */
  public boolean holdsTasks() {
    return phase == Phase.COPYING || phase == Phase.STAGING || phase == Phase.INSTALLING;
  }

  /** Checks whether the transfer may still change the volumes or their records. */
  public boolean isActive() {
    return phase == Phase.CHECKING || holdsTasks();
  }

  boolean includes(String scope, String name) {
    return volume().scope().equals(scope)
        && targets.stream().anyMatch(target -> target.place().volume().name().equals(name));
  }

  /** Says what happens to the volume, as in {@code volume data is being moved to node h2}. */
  public String describe(State state) {
    return "volume "
        + volume().name()
        + (isMove() ? " is being moved to node " : " is being restored on node ")
        + hostname(state, to);
  }

  public static String hostname(State state, NodeId id) {
    Node node = state.node(id);
    return node == null ? id.toString() : node.hostname();
  }
}

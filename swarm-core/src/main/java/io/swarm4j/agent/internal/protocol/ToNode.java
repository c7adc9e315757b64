package io.swarm4j.agent.internal.protocol;

import io.swarm4j.agent.ImageUse;
import io.swarm4j.model.Payload;
import io.swarm4j.model.TaskId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message from a manager to a node's agent. The messages in the other direction are defined in
 * {@link ToManager}.
 */
public sealed interface ToNode {

  /**
   * Confirms that a session has been opened. The complete set of assignments follows this message.
   *
   * @param session the id of the session, which all later messages carry
   * @param heartbeat the time until the first heartbeat is due
   * @param term the leader's term. A node that has already seen a later term rejects the session,
   *     unless a majority has confirmed this leader since, as after a restore
   * @param failover the swarm's failover time, from which the node derives its lease, or null if
   *     the swarm has none
   * @param unconfirmed how long ago a majority last confirmed the leader. The node shortens its
   *     lease by this time
   */
  record Registered(
      long session,
      Duration heartbeat,
      long term,
      @Nullable Duration failover,
      @Nullable Duration unconfirmed)
      implements ToNode {}

  /**
   * Rejects a registration, or ends a session that is no longer valid. The node should register
   * again after a delay.
   *
   * @param closed whether the leader has stored the report of a node that is shutting down
   */
  record Refused(String why, boolean closed) implements ToNode {

    /** Creates a rejection that confirms nothing. */
    public Refused(String why) {
      this(why, false);
    }

    /**
     * The rejection of a node that is not a member of the swarm. The node was removed, and its
     * tasks are run on other nodes.
     */
    public static final Refused NO_MEMBER = new Refused("node not registered");
  }

  /**
   * Acknowledges a heartbeat, which renews the node's lease.
   *
   * @param next the time until the next heartbeat is due
   * @param assignments the number of {@link Assignments} messages that the manager has sent in this
   *     session. A node that has received fewer has missed one and must register again
   * @param failover the swarm's failover time, or null if the swarm has none
   * @param unconfirmed how long ago a majority last confirmed the leader. The node shortens its
   *     lease by this time
   * @param sent the send time from the acknowledged heartbeat
   * @param spread the period over which nodes should spread their reconnection if they lose this
   *     leader
   * @param clock the swarm's current time, or null if the leader does not know it
   * @param deletions the orders to delete volumes that the node has not confirmed yet
   * @param answersImages whether the heartbeat asked which pulled images are still needed, and the
   *     next three lists contain the answer
   * @param unneededImages the images from the heartbeat that no longer appear in any service spec
   *     of their scope
   * @param abandonedImages the images from the heartbeat whose scope has been removed
   * @param supersededImages the images from the heartbeat that only older releases have
   */
  record HeartbeatHeard(
      long session,
      Duration next,
      long assignments,
      @Nullable Duration failover,
      @Nullable Duration unconfirmed,
      @Nullable Instant sent,
      @Nullable Duration spread,
      @Nullable Instant clock,
      List<String> deletions,
      boolean answersImages,
      List<ImageUse> unneededImages,
      List<ImageUse> abandonedImages,
      List<ImageUse> supersededImages)
      implements ToNode {
    public HeartbeatHeard {
      deletions = deletions == null ? List.of() : List.copyOf(deletions);
      unneededImages = unneededImages == null ? List.of() : List.copyOf(unneededImages);
      abandonedImages = abandonedImages == null ? List.of() : List.copyOf(abandonedImages);
      supersededImages = supersededImages == null ? List.of() : List.copyOf(supersededImages);
    }
  }

  /**
   * Confirms that the report with this sequence number has been committed, so the node can stop
   * repeating it.
   */
  record ReportHeard(long session, long sequence) implements ToNode {}

  /**
   * Sends a node its complete set of tasks, or a change to that set.
   *
   * @param sequence the number of this message within the session, starting at 0. After a gap in
   *     the numbers, the node must register again
   * @param complete whether {@code updates} is the complete set, in which case the node removes all
   *     other tasks
   * @param updates the tasks that are new or whose assignment has changed
   * @param removals the tasks that the node must remove together with their resources
   * @param manifest the encoded records of the node's volumes, or null if they have not changed
   */
  record Assignments(
      long session,
      long sequence,
      boolean complete,
      List<Assignment> updates,
      List<TaskId> removals,
      @Nullable Payload manifest)
      implements ToNode {}

  /**
   * Carries the manager's message within a stream to one of the node's tasks.
   *
   * @param stream the number of the stream within this session. A stream begins with {@link
   *     ToTask.Open}
   */
  record StreamPart(long session, long stream, ToTask part) implements ToNode {}
}

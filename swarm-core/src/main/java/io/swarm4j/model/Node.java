package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.NodeLabels;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a member of the swarm, which is either a manager or a worker.
 *
 * @param id the id of the node
 * @param meta the version and timestamps of this object
 * @param spec the settings that operators have chosen for the node
 * @param description the properties that the node has reported, or {@link NodeDescription#UNKNOWN}
 *     before it first connects
 * @param status the node's connection state
 * @param role the node's current role, which may lag behind the role in its spec
 * @param manager the node's status as a manager, or null for a worker
 * @param attachments the node's own addresses on the networks that its tasks use, if the data plane
 *     needs such addresses
 * @param drain the status of the node's drain, or null if the node is not being drained
 */
@RecordBuilder
public record Node(
    NodeId id,
    Meta meta,
    NodeSpec spec,
    NodeDescription description,
    NodeStatus status,
    NodeRole role,
    @Nullable ManagerStatus manager,
    List<Attachment> attachments,
    @Nullable Drain drain)
    implements StoreObject, NodeBuilder.With {

  /**
   * Creates a node. A null role is replaced by the role in the spec, and null metadata, description
   * and attachments receive their defaults.
   *
   * @param id the id of the node
   * @param meta the version and timestamps of this object
   * @param spec the settings that operators have chosen for the node
   * @param description the properties that the node has reported, or {@link
   *     NodeDescription#UNKNOWN} before it first connects
   * @param status the node's connection state
   * @param role the node's current role, which may lag behind the role in its spec
   * @param manager the node's status as a manager, or null for a worker
   * @param attachments the node's own addresses on the networks that its tasks use, if the data
   *     plane needs such addresses
   * @param drain the status of the node's drain, or null if the node is not being drained
   * @since 0.2.0
   */
  public Node {
    meta = Copies.or(meta, Meta.NEW);
    description = Copies.or(description, NodeDescription.UNKNOWN);
    role = Copies.or(role, spec.role());
    attachments = Copies.list(attachments);
  }

  /**
   * {@return the resources that tasks can reserve on this node} These are the node's reported
   * resources, adjusted by the reservation and overcommit labels in {@link NodeLabels}.
   *
   * @since 0.2.0
   */
  public Resources capacity() {
    return NodeLabels.capacity(description.resources(), spec.labels());
  }

  /** Returns a copy of this node with the given manager status, which is null for a worker. */
  @Override
  public Node withManager(@Nullable ManagerStatus standing) {
    return new Node(id, meta, spec, description, status, role, standing, attachments, drain);
  }

  /**
   * Returns a copy of this node with the given drain status, which is null if the node is not being
   * drained.
   *
   * @since 0.2.0
   */
  @Override
  public Node withDrain(@Nullable Drain newDrain) {
    return new Node(id, meta, spec, description, status, role, manager, attachments, newDrain);
  }

  /**
   * Creates a node that has no network addresses of its own and is not being drained.
   *
   * @param id the id of the node
   * @param meta the version and timestamps of this object
   * @param spec the settings that operators have chosen for the node
   * @param description the properties that the node has reported, or {@link
   *     NodeDescription#UNKNOWN} before it first connects
   * @param status the node's connection state
   * @param role the node's current role, which may lag behind the role in its spec
   * @param manager the node's status as a manager, or null for a worker
   */
  public Node(
      NodeId id,
      Meta meta,
      NodeSpec spec,
      NodeDescription description,
      NodeStatus status,
      NodeRole role,
      @Nullable ManagerStatus manager) {
    this(id, meta, spec, description, status, role, manager, List.of(), null);
  }

  @Override
  public Node withMeta(Meta newMeta) {
    return new Node(id, newMeta, spec, description, status, role, manager, attachments, drain);
  }

  /** {@return the host name of this node, or its id if the node has not reported a host name} */
  public String hostname() {
    return description.hostname().isEmpty() ? id.toString() : description.hostname();
  }

  /**
   * {@return a description of this node's current problems, or an empty string if there are none}
   * For a node that is not ready, the result is the status message. For a ready node, it describes
   * failed cleanups and problems of the runtime.
   */
  public String trouble() {
    return status.state() == NodeState.READY
        ? Stream.of(StuckRemoval.summary(description.stuckRemovals()), description.trouble())
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining("; "))
        : status.message();
  }

  /** {@return whether this node can receive new tasks, which requires it to be ready and active} */
  public boolean isSchedulable() {
    return status.state() == NodeState.READY && spec.availability() == Availability.ACTIVE;
  }

  /** {@return whether this node is down or drained, so that its tasks must run elsewhere} */
  public boolean mustBeEmpty() {
    return status.state() == NodeState.DOWN || spec.availability() == Availability.DRAIN;
  }

  /** The role of a node in the swarm. */
  public enum NodeRole {
    /** The node runs tasks, and takes no part in managing the swarm. */
    WORKER,
    /**
     * The node keeps a replica of the swarm's state and can become the leader. It can also run
     * tasks.
     */
    MANAGER
  }

  /**
   * Specifies whether a node may receive and keep tasks. Operators set the availability in the
   * node's spec.
   */
  public enum Availability {
    /** The node can receive new tasks. */
    ACTIVE,
    /** The node keeps its running tasks, but receives no new tasks. */
    PAUSE,
    /** The node receives no new tasks, and its running tasks move to other nodes. */
    DRAIN
  }

  /** The state of the connection between a node and the leader. */
  public enum NodeState {
    /** The state of the node is not known, for example because the node has not connected yet. */
    UNKNOWN,
    /**
     * The node is considered lost. Its tasks are handled according to their {@link
     * DisconnectPolicy}.
     */
    DOWN,
    /** The node is connected and sends heartbeats. */
    READY,
    /**
     * The node's connection has broken, but the node is not yet considered down. Its tasks stay
     * assigned, but do not count as ready.
     */
    DISCONNECTED
  }

  /**
   * The status of a node in its role as a manager.
   *
   * @param leader whether this manager is the leader
   * @param reachable whether the leader can reach this manager
   * @param address the address at which nodes connect to this manager, as {@code host:port}
   * @param raft the address at which other managers reach this manager's Raft log, or an empty
   *     string if the log needs no address
   */
  public record ManagerStatus(boolean leader, boolean reachable, String address, String raft) {

    /**
     * Creates the status of a manager. A null Raft address is treated as empty.
     *
     * @param leader whether this manager is the leader
     * @param reachable whether the leader can reach this manager
     * @param address the address at which nodes connect to this manager, as {@code host:port}
     * @param raft the address at which other managers reach this manager's Raft log, or an empty
     *     string if the log needs no address
     */
    public ManagerStatus {
      raft = Copies.or(raft, "");
    }

    /**
     * Creates the status of a manager that has no address for Raft replication.
     *
     * @param leader whether this manager is the leader
     * @param reachable whether the leader can reach this manager
     * @param address the address at which nodes connect to this manager, as {@code host:port}
     */
    public ManagerStatus(boolean leader, boolean reachable, String address) {
      this(leader, reachable, address, "");
    }
  }
}

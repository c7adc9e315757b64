package io.swarm4j.engine;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.EmbeddedBackend;
import io.swarm4j.engine.internal.NodeBackend;
import io.swarm4j.engine.internal.monitor.MonitorApi;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.node.EntryOptions;
import io.swarm4j.node.NewSecrets;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.store.View;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The adapter through which {@link EngineApi} and {@link MonitorApi} access a node and its swarm
 * membership. It hides whether the node is part of an embedded swarm or runs as its own process.
 *
 * <pre>{@code
 * NodeSeat embedded = NodeSeat.embedded(swarm, "m1");
 * NodeSeat standalone = NodeSeat.of(swarmNode);
 * }</pre>
 *
 * <p>Implementations must be thread-safe.
 */
public interface NodeSeat {

  /** Returns the node's host name. */
  String hostname();

  /** Returns the node's source of clocks and threads. */
  Time time();

  /** Returns the node's membership state, such as whether it is part of a swarm. */
  Standing standing();

  /**
   * Returns the swarm that the node is a member of. Returns null if the node is not {@link
   * Standing#ACTIVE}, or is a worker without access to the swarm's state.
   */
  @Nullable Swarm swarm();

  /**
   * Returns the swarm as far as this node knows it locally, or null if the node is locked or not in
   * a swarm. On a worker node that has no access to the swarm's state, the result shows only that
   * node's own tasks. The default implementation returns {@link #swarm}.
   *
   * @since 0.2.0
   */
  default @Nullable Swarm local() {
    return swarm();
  }

  /**
   * Returns whether the node is a manager that currently knows of no leader. Such a node answers
   * requests from its own copy of the state, which {@link #local} returns. The default
   * implementation returns false.
   *
   * @since 0.2.0
   */
  default boolean isLeaderless() {
    return false;
  }

  /**
   * Returns the manager addresses that the node knows without access to the swarm's state. The
   * default implementation returns an empty list.
   *
   * @since 0.2.0
   */
  default List<String> managers() {
    return List.of();
  }

  /** Returns this node's record in the swarm's state, or null if there is none. */
  @Nullable Node self();

  /** Returns the node's id, or an empty string if the node is not in a swarm. */
  default String nodeId() {
    Node present = self();
    return present == null ? "" : present.id().toString();
  }

  /**
   * Returns the problems that prevent the node from working in its swarm, such as a missing leader.
   * {@code /readyz} succeeds only if the list is empty, as it is by default.
   *
   * @since 0.2.0
   */
  default List<String> troubles() {
    return List.of();
  }

  /**
   * Writes an encrypted backup of this manager's copy of the swarm's state. The default
   * implementation, which embedded swarms use, always throws.
   *
   * @param file the file to write, on the node's machine
   * @return the key that is required to restore the backup
   * @throws io.swarm4j.model.SwarmException if the node is not a manager, does not support backups,
   *     or cannot write the file
   * @since 0.2.0
   */
  default String backup(Path file) {
    throw new ApiException(
        501,
        "an embedded swarm cannot write a backup; copy the data directory of the application that"
            + " embeds the swarm instead");
  }

  /**
   * Returns the reason why the node must be restarted, such as a full disk. {@code /healthz}
   * succeeds only if the reason is empty, as it is by default.
   *
   * @since 0.2.0
   */
  default String failure() {
    return "";
  }

  /** Returns whether the node is a manager of its swarm. */
  default boolean isManager() {
    Node present = self();
    return present != null && present.role() == Node.NodeRole.MANAGER;
  }

  /**
   * Returns the swarm networks that the node knows locally. A manager knows all networks. A worker
   * knows the ingress network and the networks that its tasks are attached to.
   *
   * @since 0.2.0
   */
  default List<Network> networks() {
    Swarm joined = swarm();
    if (joined == null) {
      return List.of();
    }
    View view = joined.view();
    Node present = self();
    if (present == null || isManager()) {
      return view.networks();
    }
    Set<NetworkId> used =
        view.tasksOn(present.id()).stream()
            .filter(Task::holdsNode)
            .flatMap(task -> task.attachments().stream())
            .map(Attachment::network)
            .collect(Collectors.toSet());
    return view.networks().stream()
        .filter(network -> network.spec().ingress() || used.contains(network.id()))
        .toList();
  }

  /**
   * Reserves addresses on the swarm's networks for a standalone container that the node's container
   * engine is about to create. The swarm holds these addresses in a placeholder service. The
   * default implementation reserves nothing.
   *
   * @param guest the container and the networks that it requests
   * @return the id of the placeholder service, and the requested networks that belong to the swarm
   * @throws io.swarm4j.model.PermissionDeniedException if a requested network is not attachable
   * @since 0.2.0
   */
  default Guests.Place attach(Guests.Guest guest) {
    return new Guests.Place(null, List.of());
  }

  /**
   * Records the name and id that the container engine has assigned to a standalone container, so
   * that the container can be found under them on the swarm's networks. The default implementation
   * does nothing.
   *
   * @param identity the container's name and id, and the placeholder service that holds its
   *     addresses
   * @since 0.2.0
   */
  default void identify(Guests.Identity identity) {}

  /**
   * Releases the addresses that were reserved for a standalone container that no longer exists. The
   * default implementation does nothing.
   *
   * @param guest the id of the placeholder service that holds the addresses
   * @since 0.2.0
   */
  default void detach(ServiceId guest) {}

  /**
   * Creates a swarm with this node as its first manager. The default implementation always throws,
   * because an embedded node is already in a swarm.
   *
   * @param options the node's addresses and initial availability
   * @param settings the settings of the new swarm
   * @return the node's id
   * @throws io.swarm4j.model.SwarmException if the node is already in a swarm
   */
  default String init(EntryOptions options, ClusterSpec settings) {
    throw alreadyAMember();
  }

  /**
   * Joins an existing swarm. The default implementation always throws, because an embedded node is
   * already in a swarm.
   *
   * @param token the join token
   * @param managers the addresses of one or more managers, any of which can admit the node
   * @param options the node's addresses and initial availability
   * @throws io.swarm4j.model.SwarmException if the node is already in a swarm, or is not admitted
   */
  default void join(String token, List<String> managers, EntryOptions options) {
    throw alreadyAMember();
  }

  private static ApiException alreadyAMember() {
    return new ApiException(
        503,
        "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and"
            + " join another one.");
  }

  /**
   * Leaves the swarm. The default implementation, which embedded swarms use, always throws.
   *
   * @param force whether to leave even if the node is a manager
   * @throws io.swarm4j.model.SwarmException if the node is not in a swarm, or is not allowed to
   *     leave
   */
  default void leave(boolean force) {
    throw new ApiException(
        501,
        "a node of an embedded swarm cannot leave through the Engine API; remove the node in the"
            + " application that embeds the swarm");
  }

  /**
   * Returns the join token for nodes of the given role. Returns an empty string if this node is not
   * a manager, or if the swarm is embedded and therefore needs no tokens.
   */
  default String joinToken(Node.NodeRole role) {
    return "";
  }

  /**
   * Returns the key that unlocks a manager after a restart, or an empty string if autolock is
   * disabled.
   */
  default String unlockKey() {
    return "";
  }

  /**
   * Unlocks a locked manager. The default implementation always throws, because an embedded manager
   * is never locked.
   *
   * @param key the swarm's unlock key
   * @throws io.swarm4j.model.SwarmException if the manager is not locked, or the key is wrong
   */
  default void unlock(String key) {
    throw new ApiException(409, "swarm is not locked");
  }

  /**
   * Returns the settings that {@code docker swarm init} uses for all values that the client omits.
   * The default implementation returns {@link ClusterSpec#DEFAULT}.
   */
  default ClusterSpec initialSettings() {
    return ClusterSpec.DEFAULT;
  }

  /**
   * Atomically replaces the swarm's settings and rotates the requested secrets.
   *
   * @param version the version of the cluster object that the client last read
   * @param settings the new settings
   * @param secrets which join tokens, unlock key and root certificate to rotate
   * @throws io.swarm4j.model.SwarmException if the settings are invalid, a rotation is not
   *     possible, or the cluster object has changed since {@code version}
   */
  void update(long version, ClusterSpec settings, NewSecrets secrets);

  /** The membership state of a node, which {@code docker info} shows as {@code LocalNodeState}. */
  enum Standing {
    /** The node is not part of a swarm. */
    INACTIVE,
    /** The node is joining a swarm. */
    PENDING,
    /** The node is part of a swarm. */
    ACTIVE,
    /**
     * The node is part of a swarm, but cannot read the swarm's state until it receives the unlock
     * key.
     */
    LOCKED,
    /** The node is part of a swarm, but an error prevents it from participating. */
    ERROR
  }

  /** Returns the adapter for a node that runs as its own process. */
  static NodeSeat of(SwarmNode node) {
    return new NodeBackend(node);
  }

  /**
   * Returns the adapter for the node with the given host name in an embedded swarm. Such a node
   * cannot join or leave a swarm through the Engine API.
   */
  static NodeSeat embedded(Swarm swarm, String hostname) {
    return new EmbeddedBackend(swarm, hostname);
  }
}

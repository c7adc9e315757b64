package io.swarm4j.engine;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.EmbeddedBackend;
import io.swarm4j.engine.internal.NodeBackend;
import io.swarm4j.internal.Guests;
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

/** The node that an endpoint speaks for, and its place in a swarm. Thread-safe. */
public interface NodeSeat {

  /** Name of the node's host. */
  String hostname();

  /** Source of the node's time and threads. */
  Time time();

  /** How the node stands to a swarm. */
  Standing standing();

  /** The swarm that it is a member of; null unless {@link Standing#ACTIVE}. */
  @Nullable Swarm swarm();

  /**
   * The swarm as far as the node knows it by itself: on a worker that has no way to the whole, its
   * own tasks. Null if it is in none, or locked.
   */
  default @Nullable Swarm local() {
    return swarm();
  }

  /** Whether it is a manager that knows of no leader, and therefore goes by {@link #local}. */
  default boolean isLeaderless() {
    return false;
  }

  /** Addresses at which the node finds managers, as far as they are known without the whole. */
  default List<String> managers() {
    return List.of();
  }

  /** Its own record in that swarm; null if there is none. */
  @Nullable Node self();

  /** The node's id in its swarm; empty if it is in none. */
  default String nodeId() {
    Node present = self();
    return present == null ? "" : present.id().toString();
  }

  /** What keeps the node from doing its part in a swarm; empty if nothing does. */
  default List<String> troubles() {
    return List.of();
  }

  /**
   * Writes this manager's copy of the swarm's state to a file of its machine, encrypted.
   *
   * @return the key that a restore asks for
   * @throws io.swarm4j.model.SwarmException if it is no manager, or the file cannot be written
   */
  default String backup(Path file) {
    throw new ApiException(
        501, "an embedded swarm keeps its state in the data directory of its program: copy that");
  }

  /** Why the node can continue only after a restart; empty if it can. */
  default String failure() {
    return "";
  }

  /** Whether it is a manager of its swarm. */
  default boolean isManager() {
    Node present = self();
    return present != null && present.role() == Node.NodeRole.MANAGER;
  }

  /**
   * The networks of its swarm that it knows by itself: all of them on a manager, on a worker those
   * that its tasks are on, and the one of published ports.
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
   * Has the swarm hold addresses for a container that the node's engine is about to run.
   *
   * @throws io.swarm4j.model.PermissionDeniedException if a network is for services alone
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  default Guests.Place attach(Guests.Guest guest) {
    return new Guests.Place(null, List.of());
  }

  /**
   * Lets such a container be found by the name and the id that its engine has given it.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  default void identify(Guests.Identity identity) {}

  /** Gives the addresses of a container back that is gone. */
  default void detach(ServiceId guest) {}

  /**
   * Begins a swarm with this node as its first manager.
   *
   * @return the node's id
   * @throws io.swarm4j.model.SwarmException if it is in one
   */
  default String init(EntryOptions options, ClusterSpec settings) {
    throw alreadyAMember();
  }

  /**
   * Joins a swarm.
   *
   * @param managers addresses of managers, any of which will do
   * @throws io.swarm4j.model.SwarmException if it is in one, or is not let in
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
   * Leaves the swarm.
   *
   * @param force also as a manager
   * @throws io.swarm4j.model.SwarmException if it is in none, or may not leave
   */
  default void leave(boolean force) {
    throw new ApiException(
        501, "a node of an embedded swarm cannot leave by itself; remove it from its program");
  }

  /** The token that lets nodes of a role in; empty where nodes need none. */
  default String joinToken(Node.NodeRole role) {
    return "";
  }

  /** What managers that are started again ask for; empty while they ask for nothing. */
  default String unlockKey() {
    return "";
  }

  /**
   * Unlocks a locked manager.
   *
   * @throws io.swarm4j.model.SwarmException if it is not locked, or the key is another one
   */
  default void unlock(String key) {
    throw new ApiException(409, "swarm is not locked");
  }

  /** The settings of a swarm that it would begin, where a client says nothing. */
  default ClusterSpec initialSettings() {
    return ClusterSpec.DEFAULT;
  }

  /**
   * Replaces settings and secrets of the swarm: all of them, or nothing.
   *
   * @param version of the swarm's record, as the client has seen it
   * @throws io.swarm4j.model.SwarmException if they can not hold, or the record is another one
   */
  void update(long version, ClusterSpec settings, NewSecrets secrets);

  /** How a node stands to a swarm. */
  enum Standing {
    /** Not part of one. */
    INACTIVE,
    /** On its way into one. */
    PENDING,
    /** Part of one. */
    ACTIVE,
    /** Part of one whose state it can not read before it is given the unlock key. */
    LOCKED,
    /** Part of one, and not able to take part. */
    ERROR
  }

  /** The seat of a node that is a process of its own. */
  static NodeSeat of(SwarmNode node) {
    return new NodeBackend(node);
  }

  /** The seat of a node of an embedded swarm, which is always part of it. */
  static NodeSeat embedded(Swarm swarm, String hostname) {
    return new EmbeddedBackend(swarm, hostname);
  }
}

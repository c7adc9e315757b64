package io.swarm4j.model.internal;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceSpec;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies guest services. A guest service is a placeholder for a standalone container that a
 * user has created directly on a node's Docker Engine, and its task holds the container's network
 * addresses.
 *
 * <p>The swarm can neither move nor stop such a container. The task therefore stays on its node
 * until the node is removed, even if the node is drained or down.
 *
 * @since 0.2.0
 */
public final class GuestServices {
  /**
   * The label that marks a guest service, which represents a standalone container. Its value is the
   * container's name, if the user gave it one.
   */
  public static final String LABEL = "io.swarm4j.guest";

  /**
   * The service label that holds the id of the standalone container, once the Docker Engine has
   * created it.
   */
  public static final String CONTAINER_LABEL = LABEL + ".container";

  /**
   * The label of a standalone container that holds the address of the node's DNS server. When the
   * container was created, the node put this address first in the container's list of DNS servers,
   * ahead of those that the client requested.
   */
  public static final String SERVER_LABEL = LABEL + ".dns";

  private static final int SHORT_ID = 12;

  private GuestServices() {}

  /**
   * Returns the names of the standalone container that a placeholder service represents. A
   * placeholder service holds the swarm network addresses of a container that a user created
   * directly on a Docker Engine. The names are the container's name and its short id. The short id
   * is also the container's default host name.
   *
   * @param spec the spec of a service
   * @return the names, or an empty list if the service is not a placeholder
   */
  public static List<String> names(ServiceSpec spec) {
    String id = spec.labels().getOrDefault(CONTAINER_LABEL, "");
    String name = spec.labels().get(LABEL);
    if (name == null) {
      return List.of();
    }
    return Stream.of(name, id.substring(0, Math.min(SHORT_ID, id.length())))
        .filter(each -> !each.isEmpty())
        .toList();
  }

  /**
   * {@return whether the service is a placeholder for a standalone container}
   *
   * @param spec the spec of the service
   */
  public static boolean isGuest(ServiceSpec spec) {
    return spec.labels().containsKey(LABEL);
  }

  /**
   * {@return a placement that allows only the given node} The swarm represents each standalone
   * container by a placeholder service. This placement keeps the task of that service on the
   * container's node.
   *
   * @param node the id of the container's node
   */
  public static Placement on(NodeId node) {
    return Placement.constrained("node.id==" + node);
  }

  /**
   * {@return the id of the node that runs a standalone container} The swarm represents such a
   * container by a placeholder service. The result is null if the spec does not belong to a
   * placeholder service.
   *
   * @param spec the spec of the service
   */
  public static @Nullable NodeId nodeOf(ServiceSpec spec) {
    if (!isGuest(spec) || spec.task().placement().constraints().size() != 1) {
      return null;
    }
    try {
      return NodeId.parse(spec.task().placement().constraints().getFirst().value());
    } catch (InvalidSpecException noId) {
      return null;
    }
  }
}

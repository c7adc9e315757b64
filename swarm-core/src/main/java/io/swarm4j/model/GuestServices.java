package io.swarm4j.model;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Services that stand for a container which a user has made on the engine of a node. The task of
 * such a service holds the container's addresses. The swarm can neither move nor end the container,
 * so the task stays whatever happens to the node, short of its removal.
 */
@Internal
public final class GuestServices {
  /** Marks them; its value is the container's name, if it was given one. */
  public static final String LABEL = "io.swarm4j.guest";

  /** Has the id of the container, once its engine has made it. */
  public static final String CONTAINER_LABEL = LABEL + ".container";

  /** A label of the container: the name server that its node has put before the client's own. */
  public static final String SERVER_LABEL = LABEL + ".dns";

  private static final int SHORT_ID = 12;

  private GuestServices() {}

  /**
   * What a container is called by its engine: its name, and the beginning of its id, which is its
   * host name unless it was given one. None for other services.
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

  /** Whether a service stands for such a container. */
  public static boolean isGuest(ServiceSpec spec) {
    return spec.labels().containsKey(LABEL);
  }

  /** The placement of one whose container is on a node. */
  public static Placement on(NodeId node) {
    return Placement.constrained("node.id==" + node);
  }

  /** The node of its container; null if it stands for none. */
  public static @Nullable NodeId nodeOf(ServiceSpec spec) {
    if (!isGuest(spec) || spec.task().placement().constraints().size() != 1) {
      return null;
    }
    try {
      return NodeId.parse(spec.task().placement().constraints().get(0).value());
    } catch (InvalidSpecException noId) {
      return null;
    }
  }
}

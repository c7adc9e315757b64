package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * Services that stand for a container which somebody has made on the engine of a node. The task of
 * such a service holds the container's addresses. The swarm can neither move nor end the container,
 * so the task stays whatever happens to the node, short of its removal.
 */
@Internal
public final class GuestServices {
  /** Marks them; its value is the container's name, if it was given one. */
  public static final String LABEL = "io.swarm4j.guest";

  private GuestServices() {}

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

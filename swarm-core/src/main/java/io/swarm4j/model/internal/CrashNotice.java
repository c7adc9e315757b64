package io.swarm4j.model.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ServiceSpec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The leader's record that a node with the kernel's data plane has lost its connection without a
 * goodbye, as it does when its JVM is killed. The node's containers probably still run, so the
 * leader marks the node as down only when its lease expires. Java tasks and fenced tasks do not
 * wait for that.
 *
 * <p>The notice is an engine label in the node's description, so it outlasts a change of leader.
 * The node withdraws the notice by registering with a description of its own.
 */
public final class CrashNotice {

  private static final String LABEL = "swarm4j.crashed";

  private CrashNotice() {}

  /** Checks whether the leader would wait for a node after a crash. */
  public static boolean isPossible(Cluster cluster, Node node) {
    return cluster.spec().failover() != null && hasKernelPlane(node);
  }

  /** Returns the description with a notice. */
  public static NodeDescription add(NodeDescription description) {
    Map<String, String> labels = new TreeMap<>(description.engineLabels());
    labels.put(LABEL, "true");
    return description.withEngineLabels(labels);
  }

  /** Checks whether a node has crashed, and the leader still waits for its return. */
  public static boolean isAwaited(@Nullable Node node) {
    return node != null
        && node.status().state() != NodeState.DOWN
        && node.status().state() != NodeState.READY
        && node.description().engineLabels().containsKey(LABEL);
  }

  /** Checks whether a crashed node keeps the tasks of a spec, which are unfenced containers. */
  public static boolean keeps(Node node, ServiceSpec spec) {
    return isAwaited(node) && !spec.isFenced() && isContainer(node, spec);
  }

  /** Checks whether a node runs a spec as a container on the kernel's data plane. */
  public static boolean isContainer(Node node, ServiceSpec spec) {
    String image = ImageSupport.normalized(spec.task().container().image());
    return hasKernelPlane(node)
        && ImageSupport.of(node.description().images(), image) == ImageSupport.PULLS;
  }

  private static boolean hasKernelPlane(Node node) {
    return !node.description().dataPathAddress().isEmpty();
  }
}

package io.swarm4j.docker.internal.server;

import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows the engine of each node that runs in this JVM. Embedded nodes often share one engine, and
 * therefore its volumes. Engines are compared by address, because copied machines have the same
 * engine id. This class is thread-safe.
 */
public final class NodeEngines {
  private static final Map<NodeId, EngineConnection> ENGINES = new ConcurrentHashMap<>();

  private NodeEngines() {}

  public static void add(NodeId node, EngineConnection engine) {
    ENGINES.put(node, engine);
  }

  public static void remove(EngineConnection engine) {
    ENGINES.values().removeIf(engine::equals);
  }

  /** Checks whether the nodes include another one than {@code self}, and all use its engine. */
  static boolean areShared(@Nullable NodeId self, EngineConnection own, List<NodeId> nodes) {
    return nodes.stream().anyMatch(node -> !node.equals(self))
        && nodes.stream()
            .map(ENGINES::get)
            .allMatch(other -> other != null && other.address().equals(own.address()));
  }
}

package io.swarm4j.node;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.os.internal.Closeables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts nodes in this JVM that communicate over real TLS connections on loopback. Closing this
 * object closes all its nodes.
 */
public final class TestNodes implements AutoCloseable {
  public static final Duration LIMIT = Duration.ofSeconds(60);
  static final ClusterSpec FAST = ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMillis(500));
  public static final JvmImages IMAGES =
      JvmImages.builder()
          .image(
              "idle",
              task -> {
                task.out().println("here is " + task.name());
                task.awaitStop();
              })
          .build();

  private final Path root;
  private final ArrayDeque<AutoCloseable> open = new ArrayDeque<>();
  private final AtomicInteger count = new AtomicInteger();

  public TestNodes(Path root) {
    this.root = root;
  }

  /** Returns a builder for a node whose data directory is named after the node. */
  public SwarmNodeBuilder builder(String name) {
    return builder(root.resolve(name), name);
  }

  /** Returns a builder for a node with the given data directory. */
  static SwarmNodeBuilder builder(Path directory, String name) {
    return SwarmNode.builder(directory)
        .hostname(name)
        .listen("127.0.0.1:0")
        .cluster(FAST)
        .images(IMAGES);
  }

  /** Starts a node. It belongs to a swarm only if its data directory says so. */
  public SwarmNode start(String name) {
    return own(builder(name).start());
  }

  public <T extends AutoCloseable> T own(T resource) {
    open.push(resource);
    return resource;
  }

  /** Starts the first manager of a new swarm. */
  public SwarmNode manager() {
    SwarmNode node = start("m" + count.incrementAndGet());
    node.init();
    return node;
  }

  /** Starts another manager, joins it through {@code first}, and waits until it is ready. */
  public SwarmNode manager(SwarmNode first, String name) {
    SwarmNode node = start(name);
    node.join(first.joinToken(NodeRole.MANAGER), first.address(), NodeRole.MANAGER);
    awaitState(first, node.id(), NodeState.READY);
    return node;
  }

  /** Starts a worker, joins it through {@code manager}, and waits until it is ready. */
  public SwarmNode worker(SwarmNode manager, String name) {
    SwarmNode node = start(name);
    node.join(manager.joinToken(NodeRole.WORKER), manager.address());
    awaitState(manager, node.id(), NodeState.READY);
    return node;
  }

  public static void awaitState(SwarmNode manager, NodeId id, NodeState state) {
    boolean there =
        manager
            .swarm()
            .await(view -> view.node(id) != null && view.node(id).status().state() == state, LIMIT);
    if (!there) {
      throw new AssertionError(
          id + " did not become " + state + ": " + manager.swarm().view().nodes());
    }
  }

  public static ServiceSpec idle(String name, int replicas) {
    return ServiceSpec.of(name, "idle").withReplicas(replicas);
  }

  public static long running(SwarmNode manager, String service) {
    return manager.swarm().services().tasks(service).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .count();
  }

  @Override
  public void close() {
    while (!open.isEmpty()) {
      Closeables.quietly(open.pop());
    }
  }
}

package io.swarm4j.node.internal;

import io.swarm4j.ImageResolver;
import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.internal.assembly.NodeRuntimes;
import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.internal.runtime.ImageBuilders;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeAddresses;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Isolates a restored manager that only serves to inspect a backup. An instance replaces the node's
 * runtime and data plane, and can neither run a task nor open a port.
 *
 * <p>Each guarantee has a second guard. The manager has no orchestrator or scheduler. It listens on
 * a random loopback port, where it refuses all calls, and its client for other nodes is closed.
 */
public final class Rehearsal implements RuntimeFactory, NodeNetwork {
  /** The text that explains a rehearsal to an operator. */
  public static final String NOTICE =
      "this node only rehearses a restore, so it runs no tasks and has no contact with other nodes; for a real restore, use an empty data directory";

  private static final String LOOPBACK = "127.0.0.1";

  private Rehearsal() {}

  public static boolean isOf(NodeSettings settings) {
    return settings.runtime() instanceof Rehearsal;
  }

  /**
   * Returns the settings without their addresses, runtimes, admission hooks, image resolver and
   * fence command.
   */
  public static NodeSettings isolate(NodeSettings given) {
    return new NodeSettings(
        given.directory(),
        given.hostname(),
        new NodeAddresses(new HostPort(LOOPBACK, 0), null, null),
        new Rehearsal(),
        given.engineLabels(),
        given.cluster(),
        given.placement(),
        false,
        false,
        given.externalAuthority(),
        given.access(),
        List.of(),
        ImageResolver.NONE,
        given.electionTimeout(),
        given.time(),
        List.of(),
        null,
        new ImageBuilders());
  }

  /** Assembles a manager whose only reconciler records the manager's own status. */
  static ManagerAssembly manager(
      NodeSettings settings, Loop loop, Log log, ManagerNetwork network, Reconciler roster) {
    Time time = settings.time();
    return new ManagerAssembly(
        time, loop, time.newChance(), log, network, (_, _) -> false, List.of(roster));
  }

  @Override
  public Runtime create(NodeOptions node, Time time, Loop loop) {
    return NodeRuntimes.inJvm(JvmImages.NONE, "swarm-").create(node, time, loop);
  }

  @Override
  public NodeNetwork network() {
    return this;
  }

  @Override
  public String address() {
    return LOOPBACK;
  }

  @Override
  public void begin(NodeId node, Supplier<View> states, ChangeFeed feed) {
    // A rehearsal applies no network state.
  }

  @Override
  public CompletionStage<List<Difference>> diagnose(boolean repair) {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public long appliedRevision() {
    return 0;
  }

  @Override
  public CompletionStage<Void> inForce(long revision) {
    return CompletableFuture.completedFuture(null);
  }
}

package io.swarm4j.internal.network;

import io.swarm4j.Diagnosis;
import io.swarm4j.NodeNetwork;
import io.swarm4j.PortProblem;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.admission.NetworkSurroundings;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.network.allocator.AllocatorOptions;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.network.dataplane.FrontendPlan;
import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Data planes that come with the runtimes of nodes, each in a process of its own: this manager sees
 * what that of its own node does, and the others follow a little later.
 */
public final class RuntimeNetwork extends ManagerNetwork {
  private static final Duration WITHDRAWAL_LEASE = Duration.ofSeconds(5);

  private final String node;
  private final NodeNetwork own;
  private final List<Subnet> routes;
  private final Supplier<View> views;
  private final Loop loop;

  /**
   * Of one node.
   *
   * @param node its name
   * @param own what came with its runtime
   * @param views gives the manager's state
   */
  public RuntimeNetwork(String node, NodeNetwork own, Supplier<View> views, Time time) {
    this.node = node;
    this.own = own;
    this.routes = List.copyOf(own.hostRoutes());
    this.views = views;
    this.loop = time.newLoop("swarm-" + node + "-withdrawals");
  }

  @Override
  public AllocatorOptions allocation() {
    return AllocatorOptions.DEFAULT.withAddressForEveryNode(true).withForeignRoutes(routes);
  }

  @Override
  public AddressPlan plan() {
    return AddressPlan.none();
  }

  @Override
  public void follow(Manager manager) {
    // the node's own data plane follows the state, whoever leads
  }

  @Override
  public NetworkSurroundings surroundings(State state) {
    return new NetworkSurroundings(routes, List.of(own), List.of());
  }

  @Override
  public CompletionStage<@Nullable Void> inForce(long revision) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    own.inForce(revision).thenRun(() -> loop.schedule(FOLLOWED_AFTER, () -> done.complete(null)));
    loop.schedule(WITHDRAWAL_LEASE, () -> done.complete(null));
    return done;
  }

  @Override
  public CompletionStage<Void> withdrawn(Task task, long revision) {
    Duration drain = FrontendPlan.drain(views.get(), task);
    CompletableFuture<Void> done = new CompletableFuture<>();
    inForce(revision).thenRun(() -> loop.schedule(drain, () -> done.complete(null)));
    return done;
  }

  @Override
  public CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    return new OwnPlane(node, own, views).diagnose(repair);
  }

  @Override
  public TrafficCounts counts() {
    return TrafficCounts.NONE;
  }

  @Override
  public List<PortProblem> problems() {
    return own.portProblems();
  }

  @Override
  public void close() {
    loop.close();
  }
}

package io.swarm4j.internal.network;

import io.swarm4j.Diagnosis;
import io.swarm4j.NodeNetwork;
import io.swarm4j.PortProblem;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.network.internal.dataplane.FrontendPlan;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the data planes that the runtimes of this process's nodes provide, such as the
 * kernel's data plane.
 *
 * <p>A task may be stopped once all these data planes have removed its endpoint and its drain
 * period has passed. The wait for the data planes has a timeout, so that an unresponsive node
 * cannot block the stop.
 *
 * <p>The class keeps the data plane of each node in a concurrent map, and is thread-safe. Its
 * timers run on the given event loop.
 */
public final class NodeNetworks implements ManagerNetwork {
  private static final Duration WITHDRAWAL_LEASE = Duration.ofSeconds(5);
  private static final Duration DIAGNOSIS_LIMIT = Duration.ofSeconds(20);

  private final Loop loop;
  private final Supplier<View> views;
  private final Duration lag;
  private final Map<String, NodeNetwork> byNode = new ConcurrentHashMap<>();
  private volatile NetworkSurroundings surroundings = NetworkSurroundings.NONE;

  /**
   * Creates an instance without any data planes.
   *
   * @param views supplies the current state of the swarm, from which the data planes are configured
   * @param lag the additional time that data planes in other processes need to apply a change; zero
   *     if there are no other processes
   */
  public NodeNetworks(Loop loop, Supplier<View> views, Duration lag) {
    this.loop = loop;
    this.views = views;
    this.lag = lag;
  }

  /** Adds the data plane of a node. */
  public void add(String node, NodeNetwork network) {
    byNode.put(node, network);
  }

  /**
   * Returns the restrictions that new networks must respect, such as the routes already in use on
   * the hosts of the given data planes. Blocks while it reads the routing tables of those hosts.
   */
  static NetworkSurroundings surroundingsOf(List<NodeNetwork> planes) {
    return new NetworkSurroundings(
        planes.stream().flatMap(plane -> plane.hostRoutes().stream()).distinct().toList(),
        planes,
        List.of());
  }

  /**
   * Reads the routing tables of the registered nodes' hosts, so that new networks avoid those
   * routes. Blocks, and returns this instance.
   */
  public NodeNetworks survey() {
    surroundings = surroundingsOf(List.copyOf(byNode.values()));
    return this;
  }

  @Override
  public NetworkSurroundings surroundings(State state) {
    return surroundings;
  }

  @Override
  public AllocatorOptions allocation() {
    return AllocatorOptions.DEFAULT
        .withAddressForEveryNode(true)
        .withForeignRoutes(surroundings.foreignRoutes());
  }

  /**
   * Unregisters the data plane of a node, so that changes no longer wait for that node to apply
   * them.
   */
  public void forget(String node) {
    byNode.remove(node);
  }

  @Override
  public List<PortProblem> portProblems() {
    return byNode.values().stream().flatMap(plane -> plane.portProblems().stream()).toList();
  }

  @Override
  public boolean claimsPorts() {
    return !isEmpty();
  }

  public boolean isEmpty() {
    return byNode.isEmpty();
  }

  /**
   * Returns a stage that completes once all nodes have applied the revision, or after a timeout.
   */
  @Override
  public CompletionStage<@Nullable Void> inForce(long revision) {
    Collection<NodeNetwork> all = byNode.values();
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    Duration fanOut = lag.isZero() ? lag : ManagerNetwork.fanOut(views.get());
    Runnable finish = () -> done.complete(null);
    Callbacks.thenRun(
        CompletableFuture.allOf(
            all.stream()
                .map(network -> network.inForce(revision).toCompletableFuture())
                .toArray(CompletableFuture[]::new)),
        lag.isZero() ? finish : () -> loop.schedule(lag.plus(fanOut), finish));
    loop.schedule(WITHDRAWAL_LEASE.plus(fanOut), finish);
    return done;
  }

  /**
   * Returns one diagnosis for each node, ordered by node name. If a node does not respond in time,
   * its diagnosis reports the timeout.
   */
  @Override
  public CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    long intended = views.get().revision();
    List<CompletableFuture<Diagnosis>> all = new ArrayList<>();
    new TreeMap<>(byNode)
        .forEach((name, network) -> {
          CompletableFuture<Diagnosis> one =
              network
                  .diagnose(repair)
                  .thenCombine(
                      network.notices(),
                      (found, notices) ->
                          new Diagnosis(
                              name, intended, network.appliedRevision(), found, "", notices))
                  .exceptionally(failure ->
                      diagnosis(name, network, intended, List.of(), "" + Failures.cause(failure)))
                  .toCompletableFuture();
          loop.schedule(
              DIAGNOSIS_LIMIT,
              () ->
                  one.complete(
                      diagnosis(
                          name,
                          network,
                          intended,
                          List.of(),
                          "no answer within " + Durations.rounded(DIAGNOSIS_LIMIT))));
          all.add(one);
        });
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }

  private static Diagnosis diagnosis(
      String name, NodeNetwork network, long intended, List<Difference> found, String failure) {
    return new Diagnosis(name, intended, network.appliedRevision(), found, failure);
  }

  @Override
  public CompletionStage<Void> withdrawn(Task task, long revision) {
    if (isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Duration drain = FrontendPlan.drain(views.get(), task);
    CompletableFuture<Void> done = new CompletableFuture<>();
    inForce(revision).thenRun(() -> loop.schedule(drain, () -> done.complete(null)));
    return done;
  }
}

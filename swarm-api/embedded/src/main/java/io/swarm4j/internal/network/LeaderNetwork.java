package io.swarm4j.internal.network;

import io.swarm4j.PortProblem;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.NetworkAccess;
import io.swarm4j.internal.Waiting;
import io.swarm4j.internal.admission.NetworkSurroundings;
import io.swarm4j.model.Network;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.network.allocator.AllocatorOptions;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.network.dataplane.FrontendPlan;
import io.swarm4j.network.dataplane.LoopbackLease;
import io.swarm4j.network.dataplane.Neighbours;
import io.swarm4j.network.dataplane.UserSpacePlane;
import io.swarm4j.network.endpoint.EndpointTable;
import io.swarm4j.store.State;
import io.swarm4j.store.Store;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The user-space data plane of a machine on which the nodes of a swarm are processes: one manager's
 * process carries the traffic of all of them.
 *
 * <p>The first one to lead takes the swarm's block of loopback addresses. It keeps them for as long
 * as it is a manager, whichever manager leads, so that published ports and connections outlast a
 * change of the leader. When it ends, the leader takes its place. Thread-safe.
 */
public final class LeaderNetwork extends UserSpaceNetwork {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderNetwork.class);
  private static final Duration RETRY = Duration.ofMillis(200);

  private final Time time;
  private final MachinePlane plane;
  private final Neighbours neighbours;
  private final Supplier<@Nullable UserSpacePlane> earlier;
  private final boolean possible = LoopbackLease.isSupported();
  private final Loop loop;
  private boolean warned;
  private volatile boolean closed;
  private volatile @Nullable Manager leading;

  /** Whether the process of another manager carries the traffic, as far as this one knows. */
  private volatile boolean elsewhere;

  /**
   * Carries nothing before {@link #follow}.
   *
   * @param localhost whether published ports are open on 127.0.0.1, too
   * @param neighbours the other machines of the swarm
   * @param earlier gives the plane that this process began while another machine led; null if none
   */
  public LeaderNetwork(
      String name,
      Time time,
      boolean localhost,
      Neighbours neighbours,
      Supplier<@Nullable UserSpacePlane> earlier) {
    super(name);
    this.neighbours = neighbours;
    this.earlier = earlier;
    this.time = time;
    this.plane = new MachinePlane(name, time, localhost, neighbours);
    this.loop = time.newLoop("swarm-" + name + "-leader-network");
  }

  /** Whether this process has begun to carry the traffic of its machine as that of the leader. */
  public boolean isCarrying() {
    return !closed && plane.running() != null;
  }

  @Override
  @Nullable UserSpacePlane carrying() {
    return isCarrying() ? plane.running() : earlier.get();
  }

  /** Each task listens on the same loopback network. */
  @Override
  public AllocatorOptions allocation() {
    return AllocatorOptions.DEFAULT.withAddressForEveryTask(true);
  }

  @Override
  public NetworkSurroundings surroundings(State state) {
    return NetworkSurroundings.NONE.withCarried(AddressPlan.overlays(state));
  }

  /** Begins with the first leadership of {@code manager}. */
  @Override
  public void follow(Manager manager) {
    manager
        .store()
        .onLeadership(
            new Store.Leadership() {
              @Override
              public void gained() {
                loop.execute(() -> begin(manager));
              }

              @Override
              public void lost() {
                loop.execute(() -> leading = null);
              }
            });
  }

  /** Kept by the plane that begins with the swarm. */
  @Override
  public AddressPlan plan() {
    CompletableFuture<AddressPlan> taken = new CompletableFuture<>();
    loop.execute(
        () -> {
          try {
            taken.complete(possible ? plane.lease(name, null) : AddressPlan.none());
          } catch (RuntimeException refused) {
            taken.completeExceptionally(refused);
          }
        });
    return new Waiting(time).join(taken);
  }

  private void begin(Manager manager) {
    leading = manager;
    proceed();
  }

  private void proceed() {
    Manager manager = leading;
    if (manager == null || carrying() != null) {
      return;
    }
    Network ingress = NetworkLookup.ingress(manager.store().view());
    if (ingress != null && !isLoopback(ingress) && possible && !warned) {
      warned = true;
      LOG.warn(
          "nothing carries this node's networks: those of its swarm need the kernel's data plane;"
              + " start the node with it (--runtime docker --data-plane kernel)");
    }
    if (ingress == null || !isLoopback(ingress)) {
      loop.schedule(RETRY, this::proceed); // a new swarm is about to make it
      return;
    }
    try {
      plane.lease(name, ingress);
      plane.start(manager.store()::view, manager.store().feed());
      elsewhere = false;
    } catch (SwarmException taken) {
      if (!elsewhere) {
        elsewhere = true;
        LOG.info("another process carries the network until it ends: {}", taken.getMessage());
      }
      loop.schedule(RETRY, this::proceed);
    }
  }

  private static boolean isLoopback(Network ingress) {
    return !ingress.spec().pools().isEmpty()
        && AddressPlan.isLoopback(ingress.spec().pools().get(0).subnet().first());
  }

  @Override
  public CompletionStage<Void> withdrawn(Task task, long revision) {
    CompletionStage<Void> here = super.withdrawn(task, revision);
    Manager manager = leading;
    View view = manager == null ? View.EMPTY : manager.store().view();
    return view.nodes().stream().anyMatch(neighbours.elsewhere())
        ? CompletableFuture.allOf(here.toCompletableFuture(), drainedElsewhere(view, task))
        : here;
  }

  /** The end of connections from other machines is not seen here: all have their time. */
  private CompletableFuture<@Nullable Void> drainedElsewhere(View view, Task task) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.schedule(
        FOLLOWED_AFTER.plus(ManagerNetwork.fanOut(view)).plus(FrontendPlan.drain(view, task)),
        () -> done.complete(null));
    return done;
  }

  @Override
  public void close() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.execute(
        () -> {
          leading = null;
          closed = true;
          plane.close();
          done.complete(null);
        });
    try {
      new Waiting(time).join(done, Duration.ofSeconds(10));
    } finally {
      loop.close();
    }
  }

  @Override
  NetworkAccess otherwise() {
    return new CarriedElsewhere();
  }

  /** Another process of this machine carries the traffic, or none does. */
  private final class CarriedElsewhere implements NetworkAccess {
    @Override
    public CompletionStage<@Nullable Void> inForce(long revision) {
      CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
      if (elsewhere) {
        loop.schedule(FOLLOWED_AFTER, () -> done.complete(null));
      } else {
        done.complete(null);
      }
      return done;
    }

    @Override
    public List<PortProblem> portProblems() {
      Manager manager = leading;
      return possible || manager == null ? List.of() : withoutAddresses(manager.store().view());
    }
  }

  /** The published ports of nodes that are processes, on a machine without addresses for them. */
  private static List<PortProblem> withoutAddresses(View view) {
    return EndpointTable.of(view).frontends().stream()
        .filter(place -> place.address() == null)
        .map(
            place ->
                new PortProblem(
                    Objects.requireNonNull(view.service(place.service())).name(),
                    "",
                    InetSocketAddress.createUnresolved("127.0.0.1", place.port()),
                    "nodes that are processes of one machine need loopback addresses of their own,"
                        + " which Linux has after 'ip address add 127.0.0.1/8 dev lo'; found a new"
                        + " swarm then, or start its nodes in one JVM",
                    Objects.requireNonNull(view.service(place.service())).scope()))
        .toList();
  }
}

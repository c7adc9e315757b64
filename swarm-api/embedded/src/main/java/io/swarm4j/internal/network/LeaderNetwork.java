package io.swarm4j.internal.network;

import io.swarm4j.PortProblem;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.model.Network;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.network.internal.dataplane.FrontendPlan;
import io.swarm4j.network.internal.dataplane.LoopbackLease;
import io.swarm4j.network.internal.dataplane.Neighbours;
import io.swarm4j.network.internal.dataplane.UserSpacePlane;
import io.swarm4j.network.internal.endpoint.EndpointTable;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Store;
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
 * Runs the user-space data plane on a machine whose nodes are separate processes. One manager's
 * process carries the traffic of all these nodes.
 *
 * <p>The first manager to become leader leases the swarm's block of loopback addresses. It keeps
 * the block for as long as it is a manager, so that published ports and connections survive a
 * leader change. When that process exits, its connections break and the current leader takes over.
 *
 * <p>This class is thread-safe. The lease and the data plane are managed on its own event loop.
 */
public final class LeaderNetwork extends UserSpaceNetwork {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderNetwork.class);
  private static final Duration RETRY = Duration.ofMillis(200);

  private final Time time;
  private final MachinePlane plane;
  private final boolean localhost;
  private final Neighbours neighbours;
  private final Supplier<@Nullable UserSpacePlane> earlier;
  private final boolean possible = LoopbackLease.isSupported();
  private final Loop loop;
  private boolean warned;
  private volatile boolean closed;
  private volatile @Nullable Manager leading;

  /**
   * Whether the last attempt to start the data plane found that the data plane is already running
   * in the process of another manager.
   */
  private volatile boolean elsewhere;

  /**
   * Creates the network, which carries no traffic until {@link #follow} is called.
   *
   * @param localhost whether published ports are also opened on 127.0.0.1
   * @param neighbours the other machines of the swarm
   * @param earlier supplies a data plane that this process is already running, or null if there is
   *     none. The process may have started one while the leader was on another machine
   */
  public LeaderNetwork(
      String name,
      Time time,
      boolean localhost,
      Neighbours neighbours,
      Supplier<@Nullable UserSpacePlane> earlier) {
    super(name);
    this.localhost = localhost;
    this.neighbours = neighbours;
    this.earlier = earlier;
    this.time = time;
    this.plane = new MachinePlane(name, time, localhost, neighbours);
    this.loop = time.newLoop("swarm-" + name + "-leader-network");
  }

  /**
   * Returns whether this process currently runs the data plane that carries the traffic of all
   * nodes on this machine. A manager starts that data plane when it becomes the leader, and may
   * keep running it after it has lost leadership.
   */
  public boolean isCarrying() {
    return !closed && plane.running() != null;
  }

  @Override
  @Nullable UserSpacePlane runningPlane() {
    return isCarrying() ? plane.running() : earlier.get();
  }

  /**
   * Returns options that give every task its own IP address. All tasks share the machine's loopback
   * network, so they could not otherwise listen on the same port.
   */
  @Override
  public AllocatorOptions allocation() {
    return AllocatorOptions.DEFAULT.withAddressForEveryTask(true);
  }

  /**
   * Returns whether the port is on the machine's external address although the swarm has not
   * claimed the machine's ports by publishing on 127.0.0.1. Several such swarms can run on one
   * machine and publish the same port, and only one of them can get it on that address.
   */
  @Override
  public boolean isOptional(PortProblem problem) {
    return !localhost
        && neighbours.outside().stream()
            .anyMatch(ip -> ip.toInetAddress().equals(problem.address().getAddress()));
  }

  @Override
  public boolean claimsPorts() {
    return localhost;
  }

  @Override
  public NetworkSurroundings surroundings(State state) {
    return NetworkSurroundings.NONE.withCarried(AddressPlan.overlays(state), false);
  }

  /**
   * Registers a listener that starts the user-space data plane when {@code manager} first becomes
   * leader. The data plane carries the traffic of the tasks on this machine.
   */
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

  /**
   * Reserves a block of loopback addresses for a new swarm, and returns the plan for using them.
   * The data plane uses the same block when it starts later.
   */
  @Override
  public AddressPlan plan() {
    CompletableFuture<AddressPlan> taken = new CompletableFuture<>();
    loop.execute(() -> {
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
    if (manager == null || runningPlane() != null) {
      return;
    }
    Network ingress = NetworkLookup.ingress(manager.store().view());
    if (ingress != null && !isLoopback(ingress) && possible && !warned) {
      warned = true;
      LOG.warn(
          "this node cannot carry the traffic of the swarm's networks, because they need the"
              + " kernel's data plane; start the node with --runtime docker --data-plane kernel");
    }
    if (ingress == null || !isLoopback(ingress)) {
      // Tries again later, because a new swarm may not have created its ingress network yet.
      loop.schedule(RETRY, this::proceed);
      return;
    }
    try {
      plane.lease(name, ingress);
      plane.start(manager.store()::view, manager.store().feed());
      elsewhere = false;
    } catch (SwarmException taken) {
      if (!elsewhere) {
        elsewhere = true;
        LOG.info(
            "another process on this machine runs the data plane; this manager takes over when that"
                + " process exits: {}",
            taken.getMessage());
      }
      loop.schedule(RETRY, this::proceed);
    }
  }

  private static boolean isLoopback(Network ingress) {
    return !ingress.spec().pools().isEmpty()
        && AddressPlan.isLoopback(ingress.spec().pools().getFirst().subnet().first());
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

  /**
   * Returns a future that completes when a task's connections on other machines can be assumed to
   * have drained. This process cannot observe those connections, so the future always waits for the
   * full drain period.
   */
  private CompletableFuture<@Nullable Void> drainedElsewhere(View view, Task task) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.schedule(
        PROPAGATION_DELAY.plus(ManagerNetwork.fanOut(view)).plus(FrontendPlan.drain(view, task)),
        () -> done.complete(null));
    return done;
  }

  @Override
  public void close() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.execute(() -> {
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
  NetworkAccess fallback() {
    return new CarriedElsewhere();
  }

  /**
   * The {@link NetworkAccess} implementation for the time in which this process runs no data plane.
   * Another manager's process on this machine may be forwarding the traffic of tasks instead.
   */
  private final class CarriedElsewhere implements NetworkAccess {
    @Override
    public CompletionStage<@Nullable Void> inForce(long revision) {
      CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
      if (elsewhere) {
        loop.schedule(PROPAGATION_DELAY, () -> done.complete(null));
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

  /**
   * Reports every published port as a problem. This is for nodes that run as separate processes on
   * one machine. Each such node needs its own loopback address to open the ports, and this machine
   * does not provide those addresses.
   */
  private static List<PortProblem> withoutAddresses(View view) {
    return EndpointTable.of(view).frontends().stream()
        .filter(place -> place.address() == null)
        .map(place ->
            new PortProblem(
                Objects.requireNonNull(view.service(place.service())).name(),
                "",
                InetSocketAddress.createUnresolved("127.0.0.1", place.port()),
                "nodes that are processes of one machine need loopback addresses of their own,"
                    + " which Linux has after 'ip address add 127.0.0.1/8 dev lo'; run that"
                    + " command and create a new swarm, or start all nodes in one JVM",
                Objects.requireNonNull(view.service(place.service())).scope()))
        .toList();
  }
}

package io.swarm4j.network.internal.dataplane;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.dataplane.ClosedPort;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.network.internal.endpoint.EndpointTable;
import io.swarm4j.network.internal.lb.Applied;
import io.swarm4j.network.internal.lb.Balancer;
import io.swarm4j.network.internal.lb.BalancerConfig;
import io.swarm4j.network.internal.lb.Frontend;
import io.swarm4j.network.internal.lb.Serving;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Callbacks;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The user-space data plane of a swarm. It runs a load balancer behind the published ports and
 * virtual addresses, and a DNS server, and keeps both in sync with the committed state.
 *
 * <p>The plane owns the endpoint table, the balancer, the DNS server, and the list of task stops
 * that wait until their task is withdrawn from the balancer. It runs on its own event loop, and its
 * public methods may be called from other threads.
 *
 * <p>Changes that arrive while a configuration is being applied are combined into the next
 * configuration. The plane needs no privileges, but all traffic is copied through this JVM.
 *
 * @since 0.2.0
 */
public final class UserSpacePlane implements EndpointGate, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UserSpacePlane.class);

  /**
   * The maximum time to wait until the load balancer or the DNS server has applied a revision of
   * the swarm's state. A task is normally removed from the load balancer before it is stopped.
   * After this time, the task is stopped anyway.
   */
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(5);

  /** The delay before ports that could not be opened are tried again. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  private static final long CLOSE_SECONDS = 5;

  private final String name;
  private final Loop loop;
  private final MachineAddresses machine;
  private final EndpointTable endpoints;
  private final FrontendCache cache = new FrontendCache();
  private final NamePlane names;
  private final @Nullable BackendRelays relays;
  private final List<Waiting> waiting = new ArrayList<>();

  /**
   * The tasks whose connections did not close within the drain time. These connections are cut when
   * the task terminates.
   */
  private final Set<TaskId> lingering = new HashSet<>();

  private final Set<NodeId> halted = new HashSet<>();
  private final List<RevisionWaiter> revisionWaiters = new ArrayList<>();
  private final List<CompletableFuture<@Nullable Void>> settling = new ArrayList<>();
  private final TrafficMeter meter = new TrafficMeter();
  private volatile @Nullable Balancer balancer;
  private volatile View view;

  /** The services whose published ports an injected outage has closed. */
  private Set<ServiceId> down = Set.of();

  private Function<View, Set<ServiceId>> outages = _ -> Set.of();
  private boolean dirty = true;
  private boolean applying;
  private volatile long applied;

  /**
   * The highest revision that the balancer has received. A plan gets at least this revision,
   * because the balancer ignores lower ones, and the revision falls when the node changes its Raft
   * group.
   */
  private long submitted;

  private volatile List<ClosedPort> problems = List.of();
  private boolean retrying;
  private volatile boolean closed;

  private record RevisionWaiter(long revision, CompletableFuture<@Nullable Void> done) {}

  private record Waiting(Task task, long revision, CompletableFuture<Void> done) {}

  private UserSpacePlane(
      String name,
      Loop loop,
      MachineAddresses machine,
      View start,
      NamePlane names,
      @Nullable BackendRelays relays) {
    this.relays = relays;
    this.machine = machine;
    this.name = name;
    this.loop = loop;
    this.view = start;
    this.names = names;
    this.endpoints = EndpointTable.of(start);
  }

  /**
   * Starts a data plane that follows a change feed. If the plane falls too far behind the feed, it
   * reloads the state from {@code views}. If {@code relays} is not null, the load balancer connects
   * to tasks through these relays, which inject network faults.
   *
   * @since 0.3.0
   */
  public static UserSpacePlane following(
      Supplier<View> views,
      ChangeFeed feed,
      String name,
      Time time,
      MachineAddresses machine,
      Discovery discovery,
      @Nullable BackendRelays relays) {
    Loop loop = time.newLoop("swarm-" + name + "-network");
    View start = views.get();
    NamePlane names = new NamePlane(name, loop, Chance.secure(), discovery, machine::canListenOn);
    UserSpacePlane plane = new UserSpacePlane(name, loop, machine, start, names, relays);
    PortMap ports = machine.ports();
    if (ports != null) {
      ports.onChange(() -> loop.execute(plane::portsChanged));
    }
    loop.execute(() -> plane.reset(start));
    if (relays != null) {
      relays.closePortsWith(plane::closeOnly);
    }
    plane.followFrom(views, feed, start);
    return plane;
  }

  private void followFrom(Supplier<View> views, ChangeFeed feed, View start) {
    feed.follow(
        start.revision(),
        loop,
        listener(() -> {
          View now = views.get();
          reset(now);
          followFrom(views, feed, now);
        }));
  }

  /**
   * Returns a listener that applies each commit to this plane. The listener must be called on the
   * plane's loop.
   */
  private ChangeFeed.Listener listener(Runnable onLost) {
    return new ChangeFeed.Listener() {
      @Override
      public void changed(Commit commit, List<Change> changes) {
        follow(commit);
      }

      @Override
      public void lost(long revision) {
        onLost.run();
      }
    };
  }

  /**
   * Recomputes and applies the whole configuration from a state. Must be called on the plane's
   * loop.
   */
  void reset(View state) {
    view = state;
    cache.clear();
    endpoints.reset(state);
    names.reset(state);
    dirty = true;
    apply();
  }

  private void portsChanged() {
    dirty = true;
    apply();
  }

  private void follow(Commit commit) {
    view = commit.after();
    names.follow(commit);
    dirty |= cache.follow(commit.changes(), view, endpoints);
    for (Change change : commit.changes()) {
      dirty |= change.latest() instanceof Node && changesNodeAddress(change);
      if (change.latest() instanceof Task task) {
        cutIfEnded(task.id());
      }
    }
    apply();
  }

  private static boolean changesNodeAddress(Change change) {
    return !(change.before() instanceof Node before
        && change.after() instanceof Node after
        && FrontendPlan.address(before).equals(FrontendPlan.address(after))
        && Objects.equals(before.description().relay(), after.description().relay()));
  }

  private void apply() {
    if (applying || closed) {
      return;
    }
    Set<ServiceId> nowDown = outages.apply(view);
    dirty |= !nowDown.equals(down);
    down = nowDown;
    if (!dirty) {
      inForce(view.revision(), problems);
      return;
    }
    dirty = false;
    if (balancer != null && balancer.hasLostListener()) {
      cache.clear();
    }
    FrontendPlan plan = FrontendPlan.of(view, endpoints, machine, halted, down, cache);
    if (plan.frontends().isEmpty() && balancer == null) {
      inForce(view.revision(), plan.problems(List.of()));
      return;
    }
    long revision = view.revision();
    if (balancer == null) {
      try {
        balancer = Balancer.builder(name).relays(relays).build();
      } catch (RuntimeException | LinkageError failure) {
        failed(revision, "the balancer cannot start: " + failure);
        return;
      }
    }
    applying = true;
    submitted = Math.max(submitted, revision);
    submit(balancer, submitted, plan)
        .whenComplete((result, failure) ->
            loop.execute(() -> {
              applying = false;
              if (failure == null) {

                plan.retryLater(result.bindFailures(), cache);
                plan.opened(result.listening());
                inForce(revision, plan.problems(result.bindFailures()));
              } else if (!closed) {
                LOG.error(
                    "the balancer could not apply the configuration of revision {}",
                    revision,
                    failure);
                failed(revision, "the balancer failed: " + failure);
              }
              apply();
            }));
  }

  private static CompletionStage<Applied> submit(
      Balancer target, long revision, FrontendPlan plan) {
    return CompletableFuture.completedFuture(plan.frontends())
        .thenApply(frontends -> new BalancerConfig(revision, frontends))
        .thenCompose(config ->
            plan.isWhole() ? target.apply(config) : target.replace(plan.replaced(), config));
  }

  /** Reports all published ports as closed, and makes the next plan whole. */
  private void failed(long revision, String cause) {
    cache.clear();
    inForce(revision, FrontendPlan.of(view, endpoints, machine, halted, down).allClosed(cause));
  }

  private void retry() {
    retrying = false;
    if (!problems.isEmpty()) {
      dirty = true;
      apply();
    }
  }

  private void inForce(long revision, List<ClosedPort> newProblems) {
    if (!newProblems.equals(problems)) {
      ClosedRanges.describe(newProblems).forEach(line -> LOG.warn("{}", line));
      problems = newProblems;
    }
    if (!newProblems.isEmpty() && !retrying) {
      retrying = true;
      loop.schedule(RETRY, this::retry);
    }
    applied = revision;
    if (!dirty) {
      settling.forEach(done -> done.complete(null));
      settling.clear();
    }
    revisionWaiters.removeIf(spectator -> {
      if (spectator.revision() > revision) {
        return false;
      }
      spectator.done().complete(null);
      return true;
    });
    for (int i = 0; i < waiting.size(); i++) {
      if (waiting.get(i).revision() <= revision) {
        drain(waiting.remove(i--));
      }
    }
  }

  private void drain(Waiting withdrawn) {
    if (balancer == null) {
      withdrawn.done().complete(null);
      return;
    }
    TaskId task = withdrawn.task().id();
    balancer
        .drained(
            task.toString(), FrontendPlan.balancing(view, withdrawn.task().serviceId()).drain())
        .whenComplete((drained, _) ->
            loop.execute(() -> {
              if (!Boolean.TRUE.equals(drained)) {
                lingering.add(task);
                cutIfEnded(task);
              }
              withdrawn.done().complete(null);
            }));
  }

  /**
   * Closes the load balancer's remaining connections to a task if the task has terminated. These
   * are the connections that were still open when the time for draining them ran out. They stay
   * open while the task is stopping, so that its program can tell clients on persistent connections
   * to reconnect elsewhere.
   */
  private void cutIfEnded(TaskId id) {
    Task task = view.task(id);
    if ((task == null || task.state().isTerminal()) && lingering.remove(id) && balancer != null) {
      balancer.cut(id.toString());
    }
  }

  @Override
  public CompletionStage<Void> withdrawn(Task task, long revision) {
    if (closed || task.attachments().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      Waiting entry = new Waiting(task, revision, done);
      if (closed) {
        done.complete(null);
      } else if (revision <= applied) {
        drain(entry);
      } else {
        waiting.add(entry);
        loop.schedule(
            APPLY_TIMEOUT,
            () -> {
              if (waiting.remove(entry)) {
                LOG.warn(
                    "task {} will be stopped although the balancer has not confirmed in time"
                        + " that it sends no new connections to the task",
                    task.id());
                done.complete(null);
              }
            });
      }
    });
    return done;
  }

  /**
   * Returns a stage that completes once the load balancer and the DNS server have applied the given
   * revision of the swarm's state. The stage waits at most five seconds for each of them. This
   * method may be called from any thread.
   */
  public CompletionStage<@Nullable Void> inForce(long revision) {
    return whenBalancerReady(revision).thenCompose(_ -> whenNamesReady());
  }

  private CompletionStage<@Nullable Void> whenNamesReady() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    Callbacks.thenRun(names.settled(), () -> done.complete(null));
    if (closed) {
      done.complete(null);
    } else if (!done.isDone()) {
      loop.schedule(APPLY_TIMEOUT, () -> done.complete(null));
    }
    return done;
  }

  private CompletionStage<@Nullable Void> whenBalancerReady(long revision) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    if (revision <= applied || closed) {
      done.complete(null);
      return done;
    }
    loop.execute(() -> {
      if (revision <= applied || closed) {
        done.complete(null);
      } else {
        revisionWaiters.add(new RevisionWaiter(revision, done));
        loop.schedule(APPLY_TIMEOUT, () -> done.complete(null));
      }
    });
    return done;
  }

  /**
   * Compares the running balancer and DNS server with a configuration that is computed from scratch
   * from the current state. May be called from any thread.
   *
   * @param repair whether to apply the computed configuration if there are differences
   */
  public CompletionStage<Inspection> inspect(boolean repair) {
    return CompletableFuture.supplyAsync(this::examine, loop)
        .thenCompose(examined -> examined)
        .thenComposeAsync(
            found -> {
              if (!repair || found.differences().isEmpty()) {
                return CompletableFuture.completedFuture(found);
              }
              reset(view);
              return inForce(view.revision()).thenApply(_ -> found);
            },
            loop);
  }

  private CompletionStage<Inspection> examine() {
    if (applying && !closed) {
      return inForce(view.revision()).thenComposeAsync(_ -> examine(), loop);
    }
    if (!names.settled().isDone() && !closed) {
      return names.settled().thenComposeAsync(_ -> examine(), loop);
    }
    View intended = view;
    long reported = applied;
    return differences(intended)
        .thenApply(found -> new Inspection(intended.revision(), reported, found));
  }

  private CompletionStage<List<Difference>> differences(View intended) {
    List<Difference> found = new ArrayList<>(names.differences(intended));
    List<Frontend> frontends =
        FrontendPlan.of(intended, EndpointTable.of(intended), machine, halted, down).frontends();
    CompletionStage<List<Serving>> serving =
        balancer == null ? CompletableFuture.completedFuture(List.of()) : balancer.serving();
    return serving.thenApply(open -> {
      found.addAll(FrontendPlan.differences(frontends, open));
      return found;
    });
  }

  /**
   * Closes the published ports of a halted node, or reopens them when the node runs again. May be
   * called from any thread.
   *
   * @return a stage that completes once the change has been applied
   * @since 0.3.0
   */
  public CompletionStage<@Nullable Void> setHalted(NodeId node, boolean isHalted) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      dirty |= isHalted ? halted.add(node) : halted.remove(node);
      settling.add(done);
      apply();
    });
    return done;
  }

  private CompletionStage<@Nullable Void> closeOnly(Function<View, Set<ServiceId>> services) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      outages = services;
      settling.add(done);
      apply();
    });
    return done;
  }

  /** Returns the ports that could not be opened. May be called from any thread. */
  public List<ClosedPort> closedPorts() {
    return problems;
  }

  /**
   * Returns the traffic that this plane has carried since it started. May be called from any
   * thread.
   */
  public TrafficCounts counts() {
    Balancer present = balancer;
    long queries = names.queries();
    return present == null
        ? new TrafficCounts(0, 0, 0, 0, 0, 0, queries)
        : meter.read(present.stats(), queries);
  }

  /**
   * Returns each task's numbers of open and newly accepted connections. The number of accepted
   * connections is then reset, so that each connection is reported once. May be called from any
   * thread.
   *
   * @param all true for all tasks, false for only the tasks that have been removed from the load
   *     balancer
   * @since 0.3.0
   */
  public List<Sample> takeConnections(boolean all) {
    Balancer present = balancer;
    return present == null
        ? List.of()
        : present.takeConnections(all).stream()
            .map(its ->
                Sample.ofConnections(TaskId.parse(its.backend()), its.open(), its.accepted()))
            .toList();
  }

  /** Returns the address of the DNS server for each network. May be called from any thread. */
  public Map<NetworkId, InetSocketAddress> nameServers() {
    return names.open();
  }

  /**
   * Closes all listeners and connections. A stopping task normally waits until the load balancer
   * has stopped sending it traffic, and this method ends all such waits. This method blocks, so it
   * must not be called on the data plane's event loop.
   */
  @Override
  public void close() {
    closed = true;
    CompletableFuture<@Nullable Balancer> last = new CompletableFuture<>();
    loop.execute(() -> {
      waiting.forEach(entry -> entry.done().complete(null));
      waiting.clear();
      revisionWaiters.forEach(spectator -> spectator.done().complete(null));
      settling.forEach(done -> done.complete(null));
      names.close();
      last.complete(balancer);
    });
    try {
      Balancer open = last.get(CLOSE_SECONDS, TimeUnit.SECONDS);
      if (open != null) {
        open.close();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException stuck) {
      LOG.warn("the data plane of {} did not shut down cleanly", name, stuck);
    } finally {
      loop.close();
    }
  }
}

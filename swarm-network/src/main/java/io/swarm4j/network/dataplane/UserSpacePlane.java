package io.swarm4j.network.dataplane;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.internal.Sample;
import io.swarm4j.dispatcher.EndpointGate;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.dns.Discovery;
import io.swarm4j.network.endpoint.EndpointTable;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.network.lb.Balancer;
import io.swarm4j.network.lb.BalancerConfig;
import io.swarm4j.network.lb.Frontend;
import io.swarm4j.network.lb.Serving;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.Store;
import io.swarm4j.store.View;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data plane of a swarm in one JVM: a balancer behind the published ports of all its nodes and
 * behind all virtual addresses, kept in step with the committed state.
 *
 * <p>Changes that arrive while a configuration is being applied go together into the next one. Runs
 * on a loop of its own.
 */
public final class UserSpacePlane implements EndpointGate, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UserSpacePlane.class);

  /** How long the stop of a task waits for a withdrawal that does not come about. */
  private static final Duration WITHDRAWAL_LEASE = Duration.ofSeconds(5);

  /** How soon ports that others held are tried again. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  private static final long CLOSE_SECONDS = 5;

  private final String name;
  private final Loop loop;
  private final MachineAddresses machine;
  private final EndpointTable endpoints;
  private final NamePlane names;
  private final @Nullable BackendRelays relays;
  private final List<Waiting> waiting = new ArrayList<>();

  /** Tasks with connections that did not drain in time. */
  private final Set<TaskId> lingering = new HashSet<>();

  private final Set<NodeId> halted = new HashSet<>();
  private final List<Spectator> spectators = new ArrayList<>();
  private final List<CompletableFuture<@Nullable Void>> settling = new ArrayList<>();
  private final TrafficMeter meter = new TrafficMeter();
  private volatile @Nullable Balancer balancer;
  private volatile View view;
  private boolean dirty = true;
  private boolean applying;
  private volatile long applied;
  private volatile List<ClosedPort> problems = List.of();
  private boolean retrying;
  private volatile boolean closed;

  private record Spectator(long revision, CompletableFuture<@Nullable Void> done) {}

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
   * Starts a plane that keeps in step with what {@code store} commits.
   *
   * @param machine where it lets the swarm listen
   */
  public static UserSpacePlane following(
      Store store, String name, Time time, MachineAddresses machine, Discovery discovery) {
    return following(store::view, store.feed(), name, time, machine, discovery);
  }

  /** The same that keeps in step with a state that is followed. */
  public static UserSpacePlane following(
      Supplier<View> views,
      ChangeFeed feed,
      String name,
      Time time,
      MachineAddresses machine,
      Discovery discovery) {
    return following(views, feed, name, time, machine, discovery, null);
  }

  /**
   * The same whose balancer uses the relays of injected faults, if any.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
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
    plane.followFrom(views, feed, start);
    return plane;
  }

  private void followFrom(Supplier<View> views, ChangeFeed feed, View start) {
    feed.follow(
        start.revision(),
        loop,
        listener(
            () -> {
              View now = views.get();
              reset(now);
              followFrom(views, feed, now);
            }));
  }

  /** Follows a manager's commits; calls arrive on the plane's loop. */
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

  /** Starts afresh from a state. Loop only. */
  void reset(View state) {
    view = state;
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
    dirty |= !endpoints.apply(commit.changes(), view).isEmpty();
    for (Change change : commit.changes()) {
      dirty |= change.latest() instanceof Node && opensElsewhere(change);
      if (change.latest() instanceof Task task) {
        cutIfEnded(task.id());
      }
    }
    apply();
  }

  private static boolean opensElsewhere(Change change) {
    return !(change.before() instanceof Node before
        && change.after() instanceof Node after
        && FrontendPlan.address(before).equals(FrontendPlan.address(after))
        && Objects.equals(before.description().relay(), after.description().relay()));
  }

  private void apply() {
    if (applying || closed) {
      return;
    }
    if (!dirty) {
      inForce(view.revision(), problems);
      return;
    }
    dirty = false;
    FrontendPlan plan = FrontendPlan.of(view, endpoints, machine, halted);
    if (plan.frontends().isEmpty() && balancer == null) {
      inForce(view.revision(), plan.problems(List.of()));
      return;
    }
    long revision = view.revision();
    if (balancer == null) {
      try {
        balancer = Balancer.builder(name).relays(relays).build();
      } catch (RuntimeException | LinkageError failure) {
        inForce(revision, plan.allClosed("the balancer cannot start: " + failure));
        return;
      }
    }
    applying = true;
    balancer
        .apply(new BalancerConfig(revision, plan.frontends()))
        .whenComplete(
            (result, failure) ->
                loop.execute(
                    () -> {
                      applying = false;
                      if (failure == null) {
                        plan.opened(result.listening());
                        inForce(revision, plan.problems(result.bindFailures()));
                      } else if (!closed) {
                        LOG.error("the balancer did not take revision {}", revision, failure);
                        inForce(revision, plan.allClosed("the balancer failed: " + failure));
                      }
                      apply();
                    }));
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
      newProblems.forEach(
          closed ->
              LOG.warn(
                  "service {} is not reached at {}: {}",
                  closed.service(),
                  closed.address(),
                  closed.cause()));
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
    spectators.removeIf(
        spectator -> {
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
        .whenComplete(
            (drained, failure) ->
                loop.execute(
                    () -> {
                      if (!Boolean.TRUE.equals(drained)) {
                        lingering.add(task);
                        cutIfEnded(task);
                      }
                      withdrawn.done().complete(null);
                    }));
  }

  /**
   * What has not drained in time stays open until the task has ended: told to stop, its program can
   * still tell clients on kept connections to go elsewhere.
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
    loop.execute(
        () -> {
          Waiting entry = new Waiting(task, revision, done);
          if (closed) {
            done.complete(null);
          } else if (revision <= applied) {
            drain(entry);
          } else {
            waiting.add(entry);
            loop.schedule(
                WITHDRAWAL_LEASE,
                () -> {
                  if (waiting.remove(entry)) {
                    LOG.warn(
                        "task {} is stopped though its withdrawal was not confirmed", task.id());
                    done.complete(null);
                  }
                });
          }
        });
    return done;
  }

  /**
   * Completes once a revision is in force in the balancer and the name servers, or the lease for
   * that is over. Any thread.
   */
  public CompletionStage<@Nullable Void> inForce(long revision) {
    return balanced(revision).thenCompose(done -> named());
  }

  private CompletionStage<@Nullable Void> named() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    var unused = names.settled().thenRun(() -> done.complete(null));
    if (closed) {
      done.complete(null);
    } else if (!done.isDone()) {
      loop.schedule(WITHDRAWAL_LEASE, () -> done.complete(null));
    }
    return done;
  }

  private CompletionStage<@Nullable Void> balanced(long revision) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    if (revision <= applied || closed) {
      done.complete(null);
      return done;
    }
    loop.execute(
        () -> {
          if (revision <= applied || closed) {
            done.complete(null);
          } else {
            spectators.add(new Spectator(revision, done));
            loop.schedule(WITHDRAWAL_LEASE, () -> done.complete(null));
          }
        });
    return done;
  }

  /**
   * Compares what runs with what the state intends, computed afresh. Any thread.
   *
   * @param repair whether to put that in place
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
              return inForce(view.revision()).thenApply(done -> found);
            },
            loop);
  }

  private CompletionStage<Inspection> examine() {
    if (applying && !closed) {
      return inForce(view.revision()).thenComposeAsync(reached -> examine(), loop);
    }
    if (!names.settled().isDone() && !closed) {
      return names.settled().thenComposeAsync(settled -> examine(), loop);
    }
    View intended = view;
    long reported = applied;
    return differences(intended)
        .thenApply(found -> new Inspection(intended.revision(), reported, found));
  }

  private CompletionStage<List<Difference>> differences(View intended) {
    List<Difference> found = new ArrayList<>(names.differences(intended));
    List<Frontend> frontends =
        FrontendPlan.of(intended, EndpointTable.of(intended), machine, halted).frontends();
    CompletionStage<List<Serving>> serving =
        balancer == null ? CompletableFuture.completedFuture(List.of()) : balancer.serving();
    return serving.thenApply(
        open -> {
          found.addAll(FrontendPlan.differences(frontends, open));
          return found;
        });
  }

  /**
   * Closes the published ports of a node that is halted, or opens those of one that runs again. Any
   * thread.
   *
   * @return completes once that is in force
   */
  public CompletionStage<@Nullable Void> setHalted(NodeId node, boolean isHalted) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    loop.execute(
        () -> {
          dirty |= isHalted ? halted.add(node) : halted.remove(node);
          settling.add(done);
          apply();
        });
    return done;
  }

  /** Published ports that could not be opened. Any thread. */
  public List<ClosedPort> closedPorts() {
    return problems;
  }

  /** What it has carried since its start. Any thread. */
  public TrafficCounts counts() {
    Balancer present = balancer;
    long queries = names.queries();
    return present == null
        ? new TrafficCounts(0, 0, 0, 0, 0, 0, queries)
        : meter.read(present.stats(), queries);
  }

  /**
   * The connections that it has handed to tasks. Any thread.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  public List<Sample> takeConnections(boolean all) {
    Balancer present = balancer;
    return present == null
        ? List.of()
        : present.takeConnections(all).stream()
            .map(
                its ->
                    Sample.ofConnections(TaskId.parse(its.backend()), its.open(), its.accepted()))
            .toList();
  }

  /** Where the names of each network are answered. Any thread. */
  public Map<NetworkId, InetSocketAddress> nameServers() {
    return names.open();
  }

  /**
   * Closes all listeners and connections; a stop that waits for a withdrawal goes ahead. Not on the
   * plane's loop.
   */
  @Override
  public void close() {
    closed = true;
    CompletableFuture<@Nullable Balancer> last = new CompletableFuture<>();
    loop.execute(
        () -> {
          waiting.forEach(entry -> entry.done().complete(null));
          waiting.clear();
          spectators.forEach(spectator -> spectator.done().complete(null));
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
      LOG.warn("the data plane of {} did not end gracefully", name, stuck);
    } finally {
      loop.close();
    }
  }
}

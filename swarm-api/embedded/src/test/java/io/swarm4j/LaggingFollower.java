package io.swarm4j;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.VolumeManifest;
import io.swarm4j.agent.internal.VolumeReport;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.assembly.internal.ManagerAssembly;
import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Config;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.sim.ScenarioEngine;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Authored;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.volume.internal.VolumeCopies;
import io.swarm4j.volume.internal.VolumeProbes;
import io.swarm4j.write.internal.Forwarder;
import io.swarm4j.write.internal.LeaderLink;
import io.swarm4j.write.internal.RequestContext;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A leader and a follower that lags as far behind as possible. The follower receives log entries
 * only when it passes the read barrier, or when the leader has answered one of its writes. The
 * swarm has no agents.
 */
public final class LaggingFollower implements AutoCloseable {
  private static final Duration RETRY = Duration.ofSeconds(1);

  public final Swarm leader;
  public final Swarm follower;
  public final Host followerHost;

  private final Time time;
  private final List<Admission> hooks;
  private final ScenarioEngine engine = new ScenarioEngine();
  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<String> authors = new CopyOnWriteArrayList<>();
  private final ArrayDeque<LogEntry> backlog = new ArrayDeque<>();
  private final ManagerAssembly leading;
  private final ManagerAssembly following;
  private final Host leaderHost;
  private final Runtime runtime = new WithoutVolumes();
  private Log.Replica copy;

  /**
   * Whether the leader receives the follower's writes. Writes that it does not receive are retried.
   */
  private volatile boolean reachable = true;

  /** Whether the follower receives the leader's answers and entries. */
  private volatile boolean answering = true;

  private volatile int holdsFrom = Integer.MAX_VALUE;
  private volatile Consumer<Transaction> rival;
  private final AtomicInteger sends = new AtomicInteger();

  public LaggingFollower(Time time) {
    this(time, List.of());
  }

  /** Gives both managers the same admission hooks. */
  public LaggingFollower(Time time, List<Admission> hooks) {
    this.time = time;
    this.hooks = hooks;
    leading = manager("leader", new LeaderLog());
    following = manager("follower", new FollowerLog());
    leaderHost = host(leading);
    leader = SwarmInternals.swarmOn(leaderHost);
    followerHost = host(following);
    follower = SwarmInternals.swarmOn(followerHost);
    CompletableFuture<Void> leads = new CompletableFuture<>();
    leading.onLeading(() -> leads.complete(null));
    leading.manager().store().onCommit(this::confirmVolumes);
    following.manager().open();
    leading.manager().open();
    leaderHost.join(leads);
    write(tx -> {
      tx.put(new Cluster(leaderHost.ids().cluster(), Meta.NEW, ClusterSpec.DEFAULT));
      engine.bootstrap(tx, leaderHost.ids());
    });
    addNode("m1", NodeRole.MANAGER);
    addNode("w1", NodeRole.WORKER);
    // A follower's first request passes the read barrier, so no test could make it lag.
    leaderHost.join(followerHost.submit(tx -> true));
  }

  /** Stands in for the agents, and answers that each volume for which the swarm asks exists. */
  private void confirmVolumes(Commit commit) {
    for (Node node : commit.after().nodes()) {
      for (VolumeManifest.Probe probe : VolumeProbes.open(commit.after(), node.id())) {
        VolumeReport report =
            new VolumeReport(null, List.of(), List.of(new VolumeReport.Answer(probe, true)));
        leading
            .manager()
            .control()
            .offer(tx -> VolumeCopies.report(tx, node.id(), report))
            .thenRun(this::deliver);
      }
    }
  }

  private ManagerAssembly manager(String name, Log log) {
    ManagerAssembly manager =
        new ManagerAssembly(
            time,
            time.newLoop(name),
            time.newChance(),
            log,
            EndpointGate.OPEN,
            engine::readmits,
            engine.components().stream().filter(LaggingFollower::takesPart).toList());
    resources.add(0, manager);
    return manager;
  }

  /** Excludes the rebalancer, so that a requested rebalancing stays in progress. */
  private static boolean takesPart(Reconciler component) {
    return !component.getClass().getSimpleName().equals("Rebalancer");
  }

  private Host host(ManagerAssembly manager) {
    Backend backend =
        new Backend(
            manager, manager.forwardOver(this::send, () -> barrier(manager), time.newChance()));
    Loop loop = time.newLoop("watches");
    Host host =
        new Host(
            SwarmOptions.named("lagging", time).admission(hooks).build(),
            loop,
            backend,
            backend,
            NetworkAccess.NONE);
    resources.addAll(0, List.of(host, loop));
    return host;
  }

  private CompletableFuture<LeaderLink.Outcome> send(LeaderLink.Write write, Duration limit) {
    CompletableFuture<LeaderLink.Outcome> answer = new CompletableFuture<>();
    send(write, limit, answer);
    return answer;
  }

  private void send(
      LeaderLink.Write write, Duration left, CompletableFuture<LeaderLink.Outcome> answer) {
    if (sends.get() >= holdsFrom && !answer.isDone()) {
      following.manager().loop().schedule(RETRY, () -> send(write, left, answer));
      return;
    } else if (answer.isDone() || left.isNegative()) {
      answer.completeExceptionally(new UnavailableException("the leader does not answer"));
      return;
    }
    boolean answered = reachable && answering;
    if (reachable) {
      sends.incrementAndGet();
      if (rival != null) {
        leading
            .manager()
            .control()
            .submit(tx -> {
              rival.accept(tx);
              return true;
            });
      }
      CompletionStage<LeaderLink.Outcome> outcome =
          leaderHost
              .chain()
              .forwarded(write, leading.request(write), leading.manager().control()::submit);
      if (answered) {
        outcome
            .thenCompose(given -> deliver().thenApply(done -> given))
            .whenComplete((given, failure) -> {
              if (failure == null) {
                answer.complete(given);
              } else {
                answer.completeExceptionally(failure);
              }
            });
      }
    }
    if (!answered) {
      following.manager().loop().schedule(RETRY, () -> send(write, left.minus(RETRY), answer));
    }
  }

  private CompletionStage<Void> barrier(ManagerAssembly asker) {
    if (asker.equals(leading)) {
      return CompletableFuture.completedFuture(null);
    } else if (reachable && answering) {
      return deliver();
    }
    CompletableFuture<Void> failed = new CompletableFuture<>();
    following
        .manager()
        .loop()
        .schedule(
            RETRY,
            () ->
                failed.completeExceptionally(
                    new UnavailableException("the leader does not answer")));
    return failed;
  }

  /** Makes the leader run a competing change just before each write of the follower. */
  public void beforeEachWrite(Consumer<Transaction> change) {
    rival = change;
  }

  /** Drops the follower's requests until {@link #heal}. */
  public void loseRequests() {
    reachable = false;
  }

  /** Drops the leader's answers until {@link #heal}. */
  public void loseAnswers() {
    answering = false;
  }

  /** Keeps the follower's writes back until {@link #heal}, for longer than any caller waits. */
  public void holdWrites() {
    holdsFrom = 0;
  }

  /**
   * Delivers one more write, and delays all further copies until {@link #heal}, however long that
   * is.
   */
  public void holdWritesAfterTheFirst() {
    holdsFrom = sends.get() + 1;
  }

  /**
   * Makes a call, and describes its failure and the leader's state after it. The description has no
   * ids, versions or times, so that it can be compared with that of another swarm.
   */
  public List<String> outcomeOf(Runnable call) {
    List<String> lines = new ArrayList<>();
    try {
      call.run();
    } catch (SwarmException refused) {
      lines.add(refused.getClass().getSimpleName());
    }
    View view = leading.manager().store().view();
    for (StoreObject object : view.objects()) {
      String owned = object.meta().owner() == null ? "" : " (owned)";
      Stream.ofNullable(describe(object, view))
          .forEach(line -> lines.add(object.scope() + "/" + line + owned));
    }
    Collections.sort(lines);
    return lines;
  }

  private static String describe(StoreObject object, View view) {
    if (object instanceof Service service) {
      return service.isRemoved()
          ? null
          : service.name()
              + " "
              + service.spec().task().container().image()
              + " "
              + service.spec().mode()
              + " held="
              + (service.hold() != null)
              + (service.job() == null
                  ? ""
                  : service.job().runs().stream().map(JobRun::state).toList());
    } else if (object instanceof StoredRecord record) {
      return record.isReserved()
          ? null
          : record.kind()
              + " "
              + record.name()
              + " "
              + new String(record.value().bytes(), StandardCharsets.UTF_8);
    } else if (object instanceof Task task) {
      return task.isDesiredAlive() ? "task " + view.nameOf(task) : null;
    } else if (object instanceof Node node) {
      return node.hostname() + " " + node.spec();
    } else if (object instanceof Network network) {
      return network.spec().toString();
    } else if (object instanceof Secret secret) {
      return secret.which() + " " + secret.spec().labels();
    } else if (object instanceof Config config) {
      return config.which() + " " + config.spec().labels();
    } else if (object instanceof Scope scope) {
      return scope.name() + " " + scope.quota() + " removed=" + scope.isRemoved();
    } else if (object instanceof Cluster cluster) {
      return cluster.featureLevel() + " " + cluster.spec().taskHistoryLimit();
    }
    return object.getClass().getSimpleName();
  }

  public void heal() {
    holdsFrom = Integer.MAX_VALUE;
    reachable = true;
    answering = true;
  }

  /** Returns how often the leader has received a write of the follower. */
  public int sends() {
    return sends.get();
  }

  /** Gives the follower the leader's state without the entries that led to it. */
  public void installSnapshot() {
    synchronized (backlog) {
      backlog.clear();
    }
    copy.restore(leading.manager().store().view());
  }

  /**
   * Makes the leader forget what it keeps only in memory about forwarded writes, as a restart does.
   */
  public void forgetRecentWrites() {
    leaderHost.join(
        leaderHost.submit(tx -> {
          // The leader remembers fewer request numbers than this.
          LongStream.range(0, 10_000).forEach(((StoreTransaction) tx)::carries);
          return tx.put(tx.cluster());
        }));
  }

  private CompletionStage<Void> deliver() {
    return CompletableFuture.runAsync(
        () -> {
          synchronized (backlog) {
            while (!backlog.isEmpty()) {
              copy.committed(backlog.remove());
            }
          }
        },
        following.manager().loop());
  }

  /** Delivers all committed entries to the follower. */
  public void catchUp() {
    leaderHost.join(deliver());
  }

  /** Commits a transaction on the leader, for changes that the API cannot make. */
  public void write(Consumer<Transaction> change) {
    leaderHost.join(
        leaderHost.submit(tx -> {
          change.accept(tx);
          return true;
        }));
  }

  public void addNode(String name, NodeRole role) {
    Node.ManagerStatus status = new Node.ManagerStatus(true, true, "127.0.0.1");
    NodeDescription described =
        NodeDescription.UNKNOWN.withHostname(name).withFeatureLevel(FeatureLevel.LATEST);
    write(tx ->
        tx.put(
            AgentAssembly.newNode(
                    leaderHost.ids().node(), name, NodeSpec.of(role), "127.0.0.1", tx.now(), status)
                .withDescription(described)));
  }

  /** Returns and clears the names of the callers whose writes have been committed. */
  public List<String> takeAuthors() {
    List<String> taken = List.copyOf(authors);
    authors.clear();
    return taken;
  }

  @Override
  public void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private final class Backend implements StateAccess, NodeAccess {
    private final ManagerAssembly assembly;
    private final Forwarder forwarder;

    Backend(ManagerAssembly assembly, Forwarder forwarder) {
      this.assembly = assembly;
      this.forwarder = forwarder;
    }

    @Override
    public Manager manager() {
      return assembly.manager();
    }

    @Override
    public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
      return forwarder.submit(context, request);
    }

    @Override
    public CompletionStage<?> caughtUp() {
      return barrier(assembly);
    }

    @Override
    public View view() {
      new Waiting(time).join(caughtUp());
      return known();
    }

    @Override
    public NodeStreams streams() {
      return manager().dispatcher().streams();
    }

    @Override
    public Map<NodeId, Runtime> runtimes() {

      return known().nodes().stream().collect(Collectors.toMap(Node::id, node -> runtime));
    }
  }

  /**
   * A runtime without containers or volumes. The volume routes need each node to have a runtime.
   */
  private static final class WithoutVolumes implements Runtime {
    @Override
    public NodeDescription describe() {
      return NodeDescription.UNKNOWN;
    }

    @Override
    public Container create(TaskContext task) {
      throw new AssertionError("there are no agents");
    }

    @Override
    public CompletionStage<List<Container>> recover() {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public void close() {
      // There are no tasks to stop.
    }
  }

  private final class LeaderLog implements Log {
    private final Log log = MemoryLog.single();

    @Override
    public void open(Replica replica) {
      log.open(replica);
    }

    @Override
    public CompletionStage<Void> propose(LogEntry entry) {
      synchronized (backlog) {
        backlog.add(entry);
      }
      entry.authors().stream().map(Authored::actor).forEach(authors::add);
      return log.propose(entry);
    }

    @Override
    public int fullEntrySize(State head) {
      return log.fullEntrySize(head);
    }

    @Override
    public void close() {
      log.close();
    }
  }

  private final class FollowerLog implements Log {
    @Override
    public void open(Replica replica) {
      copy = replica;
    }

    @Override
    public CompletionStage<Void> propose(LogEntry entry) {
      throw new AssertionError("it does not lead");
    }

    @Override
    public int fullEntrySize(State head) {
      return Integer.MAX_VALUE;
    }

    @Override
    public void close() {
      // There is nothing to release.
    }
  }
}

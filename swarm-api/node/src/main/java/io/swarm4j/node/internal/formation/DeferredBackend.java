package io.swarm4j.node.internal.formation;

import io.swarm4j.Diagnosis;
import io.swarm4j.PortProblem;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.event.AuditReport;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreCounts;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.write.internal.RequestContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the public {@code Swarm} API to a manager that may not exist yet. A node with a member
 * list uses this backend, so that the application gets its {@code Swarm} before the cluster has
 * formed.
 *
 * <p>This class holds the current {@link Host}, the calls that are waiting for a host, and the open
 * watches. While there is no manager, the known state is empty and new watches are deferred. Reads
 * and writes wait for the manager as they would wait for a leader, and fail after 20 seconds. The
 * application therefore needs no start-up logic, but an early call can be slow to fail.
 *
 * <p>This class is thread-safe.
 */
public final class DeferredBackend implements StateAccess, NodeAccess, NetworkAccess {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final Loop loop;
  private final Waiting waiting;
  private final Supplier<UnavailableException> absence;
  private final List<CompletableFuture<Host>> waits = new ArrayList<>();
  private final Set<Watch> watches = new LinkedHashSet<>();
  private volatile @Nullable Host currentHost;
  private boolean ended;

  /**
   * Creates a backend that has no manager yet.
   *
   * @param loop runs the timeouts of waiting calls
   * @param absence creates the exception that explains why there is no manager
   */
  public DeferredBackend(Loop loop, Waiting waiting, Supplier<UnavailableException> absence) {
    this.loop = loop;
    this.waiting = waiting;
    this.absence = absence;
  }

  /**
   * Switches this backend to the manager behind {@code host}, and resumes the API calls that were
   * waiting for a manager. A null host means that the manager has stopped. Open watches on the
   * previous manager's state end, and their listeners are notified so that they read the state
   * again.
   */
  public void use(@Nullable Host host) {
    List<CompletableFuture<Host>> released;
    synchronized (this) {
      if (ended || host == currentHost) {
        return;
      }
      currentHost = host;
      List.copyOf(watches).forEach(watch -> watch.moveTo(host));
      released = host == null ? List.of() : List.copyOf(waits);
    }
    released.forEach(wait -> wait.complete(host));
  }

  /**
   * Stops waiting for a manager to become available. API calls that are waiting for a manager fail
   * with {@link UnavailableException}, and so do later calls that would have to wait.
   */
  public void end() {
    List<CompletableFuture<Host>> released;
    synchronized (this) {
      ended = true;
      released = List.copyOf(waits);
    }
    released.forEach(
        wait -> wait.completeExceptionally(new UnavailableException(StateAccess.CLOSED)));
  }

  private <T> CompletionStage<T> withHost(Function<Host, CompletionStage<T>> call) {
    Host host = currentHost;
    return host != null ? call.apply(host) : awaitHost().thenCompose(call);
  }

  private synchronized CompletionStage<Host> awaitHost() {
    Host host = currentHost;
    if (host != null) {
      return CompletableFuture.completedFuture(host);
    }
    if (ended) {
      return CompletableFuture.failedFuture(new UnavailableException(StateAccess.CLOSED));
    }
    CompletableFuture<Host> wait = new CompletableFuture<>();
    waits.add(wait);
    Timer limit = loop.schedule(LIMIT, () -> wait.completeExceptionally(absence.get()));
    return wait.whenComplete((_, _) -> {
      limit.cancel();
      synchronized (this) {
        waits.removeIf(CompletableFuture::isDone);
      }
    });
  }

  private Host require() {
    Host host = currentHost;
    if (host == null) {
      throw absence.get();
    }
    return host;
  }

  private <T> T orElse(Function<Host, T> read, T otherwise) {
    Host host = currentHost;
    return host == null ? otherwise : read.apply(host);
  }

  private NetworkAccess network() {
    return orElse(Host::network, NetworkAccess.NONE);
  }

  @Override
  public Manager manager() {
    return require().state().manager();
  }

  @Override
  public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
    return withHost(host -> host.state().submit(context, request));
  }

  @Override
  public View known() {
    return orElse(Host::known, View.EMPTY);
  }

  @Override
  public View view() {
    waiting.join(caughtUp());
    return known();
  }

  @Override
  public CompletionStage<?> caughtUp() {
    return withHost(host -> host.state().caughtUp().thenApply(_ -> host));
  }

  @Override
  public Optional<Instant> swarmTime() {
    return orElse(host -> host.state().swarmTime(), Optional.empty());
  }

  @Override
  public boolean isLed() {
    return orElse(host -> host.state().isLed(), false);
  }

  @Override
  public boolean isLeading() {
    return orElse(host -> host.state().isLeading(), false);
  }

  @Override
  public StoreCounts counts() {
    return orElse(host -> host.state().counts(), new StoreCounts(0, Duration.ZERO, 0, Map.of(), 0));
  }

  @Override
  public List<UnavailableException> logFailures() {
    return orElse(host -> host.state().logFailures(), List.of());
  }

  @Override
  public AutoCloseable watch(
      long after, Predicate<Change> filter, Executor executor, ChangeFeed.Listener listener) {
    return begin(
        new Watch(after, executor, listener) {
          @Override
          AutoCloseable open(StateAccess state) {
            return state.watch(after, filter, executor, this);
          }
        });
  }

  @Override
  public AutoCloseable follow(long after, Executor executor, ChangeFeed.Listener listener) {
    return begin(
        new Watch(after, executor, listener) {
          @Override
          AutoCloseable open(StateAccess state) {
            return state.follow(after, executor, this);
          }
        });
  }

  private synchronized Watch begin(Watch watch) {
    Host host = currentHost;
    if (host != null) {
      watch.open = watch.open(host.state());
    }
    watches.add(watch);
    return watch;
  }

  /**
   * A watch that is opened when a manager becomes available, and is reported as lost when that
   * manager stops.
   */
  private abstract class Watch implements ChangeFeed.Listener, AutoCloseable {
    private final Executor executor;
    private final ChangeFeed.Listener listener;
    private volatile long seen;
    private @Nullable AutoCloseable open;

    Watch(long after, Executor executor, ChangeFeed.Listener listener) {
      this.seen = after;
      this.executor = executor;
      this.listener = listener;
    }

    abstract AutoCloseable open(StateAccess state);

    void moveTo(@Nullable Host host) {
      if (host == null || open != null) {
        lose();
        return;
      }
      try {
        open = open(host.state());
      } catch (ConflictException noLongerKept) {
        lose();
      }
    }

    private void lose() {
      close();
      executor.execute(() -> listener.lost(seen));
    }

    @Override
    public void changed(Commit commit, List<Change> changes) {
      seen = commit.revision();
      listener.changed(commit, changes);
    }

    @Override
    public void lost(long revision) {
      close();
      listener.lost(revision);
    }

    @Override
    public void close() {
      synchronized (DeferredBackend.this) {
        watches.remove(this);
        Closeables.quietly(open);
      }
    }
  }

  @Override
  public NodeStreams streams() {
    return require().nodes().streams();
  }

  @Override
  public Map<NodeId, Runtime> runtimes() {
    return orElse(host -> host.nodes().runtimes(), Map.of());
  }

  @Override
  public List<Fault> unanswerable(State state, ContainerSpec spec) {
    return orElse(host -> host.nodes().unanswerable(state, spec), List.of());
  }

  @Override
  public CompletionStage<List<Diagnosis>> tryPeers() {
    return orElse(host -> host.nodes().tryPeers(), CompletableFuture.completedFuture(List.of()));
  }

  @Override
  public Map<String, String> nodeAddresses() {
    return orElse(host -> host.nodes().nodeAddresses(), Map.of());
  }

  @Override
  public Optional<CompletionStage<AuditReport>> auditReport(Duration limit) {
    return orElse(host -> host.nodes().auditReport(limit), Optional.empty());
  }

  @Override
  public CompletionStage<@Nullable Void> inForce(long revision) {
    return network().inForce(revision);
  }

  @Override
  public CompletionStage<Void> withdrawn(Task task, long revision) {
    return network().withdrawn(task, revision);
  }

  @Override
  public NetworkSurroundings surroundings(State state) {
    return network().surroundings(state);
  }

  @Override
  public CompletionStage<List<Diagnosis>> diagnose(boolean repair) {
    return network().diagnose(repair);
  }

  @Override
  public TrafficCounts traffic() {
    return network().traffic();
  }

  @Override
  public List<PortProblem> portProblems() {
    return network().portProblems();
  }

  @Override
  public boolean isOptional(PortProblem closed) {
    return network().isOptional(closed);
  }

  @Override
  public Map<NetworkId, InetSocketAddress> nameServers() {
    return network().nameServers();
  }
}

package io.swarm4j.network.internal.lb;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.BackendConnections;
import io.swarm4j.network.internal.SocketLimit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies configurations to the running listeners and routes of a {@link Balancer}, one at a time.
 * If several configurations arrive in the meantime, only the newest is applied, and its result
 * completes all of their requests.
 *
 * <p>A frontend that is the same instance as in the previous configuration keeps its route and its
 * sockets. After a failure, or if a socket was closed unexpectedly, all frontends are applied
 * again.
 *
 * <p>A <em>partial</em> request replaces only some frontends, and does no work for the others.
 *
 * <p>This class runs on the balancer's first event loop, the control loop. The maps returned by
 * {@link #frontends} and {@link #backends} may be read from any thread.
 */
final class BalancerReconciler {
  /**
   * The maximum number of removed backends whose connection counts are kept until {@link
   * #takeConnections} collects them.
   */
  private static final int MAX_FORGOTTEN = 10_000;

  private final List<ProxyLoop> loops;
  private final ProxyLoop control;
  private final Map<String, FrontendState> frontends = new ConcurrentHashMap<>();
  private final Map<String, BackendState> backends = new ConcurrentHashMap<>();
  private final Queue<BackendConnections> countsOfRemovedBackends =
      new LinkedBlockingQueue<>(MAX_FORGOTTEN);
  private final Map<Bind, BoundSocket> listeners = new LinkedHashMap<>();
  private final Deque<Request> waiting = new ArrayDeque<>();
  private @Nullable Request running;
  private @Nullable Applied inForce;

  /** Whether the latest request was a whole configuration that took effect completely. */
  private boolean complete;

  private final ConfiguredFrontends configured = new ConfiguredFrontends();

  /** The ids of the known backends that the configuration may no longer contain. */
  private final Set<String> possiblyUnused = new LinkedHashSet<>();

  BalancerReconciler(List<ProxyLoop> loops) {
    this.loops = loops;
    this.control = loops.getFirst();
  }

  Map<String, FrontendState> frontends() {
    return frontends;
  }

  Map<String, BackendState> backends() {
    return backends;
  }

  void submit(BalancerConfig config, CompletableFuture<Applied> result) {
    waiting.add(new Request(config, List.of(result)));
    if (running == null) {
      enforceNewest();
    }
  }

  /** Applies a partial request, as described at {@link Balancer#replace}. */
  void replace(List<Frontend> gone, BalancerConfig added, CompletableFuture<Applied> result) {
    if (running != null) {
      result.completeExceptionally(
          new IllegalStateException("the previous configuration is not in effect yet"));
      return;
    }
    if (inForce != null && added.revision() < inForce.revision()) {
      result.complete(inForce);
      return;
    }
    run(
        new Request(added, List.of(result)),
        true,
        () -> record(new FrontendDifference(gone, added.frontends())));
  }

  /** Fails all requests whose configurations have not been applied yet. */
  void stop() {
    List<Request> unfinished = new ArrayList<>(waiting);
    waiting.clear();
    if (running != null) {
      unfinished.add(running);
    }
    UnavailableException cause = new UnavailableException("the balancer was closed");
    unfinished.forEach(request -> request.fail(cause));
  }

  private void enforceNewest() {
    if (waiting.isEmpty()) {
      return;
    }
    BalancerConfig newest = waiting.element().config;
    List<CompletableFuture<Applied>> results = new ArrayList<>();
    for (Request request : waiting) {
      results.addAll(request.results);
      if (request.config.revision() >= newest.revision()) {
        newest = request.config;
      }
    }
    waiting.clear();
    Request request = new Request(newest, results);
    if (inForce != null && newest.revision() < inForce.revision()) {
      request.complete(inForce);
      return;
    }
    run(request, false, () -> changesOf(request.config));
  }

  private void run(Request request, boolean partial, Supplier<Changes> changes) {
    running = request;
    long revision = request.config.revision();
    CompletableFuture<?> _ =
        enforce(changes)
            .thenApplyAsync(
                failures -> new Applied(revision, partial ? List.of() : listening(), failures),
                control)
            .whenCompleteAsync(
                (applied, failure) -> {
                  complete = !partial && applied != null && applied.bindFailures().isEmpty();
                  finish(request, applied, failure);
                },
                control);
  }

  private void finish(Request request, @Nullable Applied applied, @Nullable Throwable failure) {
    running = null;
    if (applied != null) {
      inForce = applied;
      request.complete(applied);
    } else if (failure != null) {
      request.fail(failure);
    }
    enforceNewest();
  }

  /**
   * Applies a configuration to the load balancer in three steps.
   *
   * <p>First, the routes are replaced, so that no event loop chooses a removed backend again.
   * Second, the listening sockets are updated. Old sockets are closed before new sockets are
   * opened, because their addresses may overlap. Third, a barrier across all event loops ensures
   * that no loop is still connecting to a removed backend.
   */
  private CompletableFuture<List<BindFailure>> enforce(Supplier<Changes> work) {
    List<BindFailure> failures = new ArrayList<>();
    return CompletableFuture.completedFuture(work)
        .thenApply(Supplier::get)
        .thenCompose(changes -> {
          Map<Bind, FrontendState> wanted = route(changes);
          return closeAllBut(wanted, changes.formerBinds)
              .thenComposeAsync(_ -> open(wanted, failures), control)
              .thenComposeAsync(_ -> barrier(), control)
              .thenApplyAsync(
                  _ -> {
                    forgetIdleBackends();
                    return failures;
                  },
                  control);
        });
  }

  /** Returns the work that leads from the running state to the configuration. */
  private Changes changesOf(BalancerConfig config) {
    loops.forEach(loop -> loop.hasLostListener = false);
    Changes changes = record(FrontendDifference.of(configured.all(), config.frontends()));
    if (!complete || !allListenersAreOpen()) {
      return new Changes(
          config.frontends(),
          List.copyOf(frontends.keySet()),
          List.copyOf(listeners.keySet()),
          List.copyOf(backends.keySet()));
    }
    return changes;
  }

  /** Adds a difference to the configuration, and returns the work that applies it. */
  private Changes record(FrontendDifference difference) {
    configured.apply(difference);
    List<String> ids = new ArrayList<>();
    List<Bind> binds = new ArrayList<>();
    List<String> backendIds = new ArrayList<>();
    for (Frontend gone : difference.gone()) {
      ids.add(gone.id());
      gone.binds().forEach(address -> binds.add(Bind.of(gone, address)));
      gone.backends().forEach(backend -> backendIds.add(backend.id()));
    }
    return new Changes(difference.added(), ids, binds, backendIds);
  }

  private boolean allListenersAreOpen() {
    for (BoundSocket listener : listeners.values()) {
      if (!listener.isOpen()) {
        return false;
      }
    }
    return true;
  }

  private Map<Bind, FrontendState> route(Changes changes) {
    Map<Bind, FrontendState> wanted = new LinkedHashMap<>();
    Set<String> kept = new HashSet<>();
    possiblyUnused.addAll(changes.formerBackends);
    for (Frontend frontend : changes.frontends) {
      FrontendState state = frontends.computeIfAbsent(frontend.id(), FrontendState::new);
      List<Target> targets = new ArrayList<>();
      for (Backend backend : frontend.backends()) {
        BackendState counts =
            backends.computeIfAbsent(
                backend.id(), _ -> new BackendState(control.ticker().nanoTime()));
        possiblyUnused.remove(backend.id());
        targets.add(new Target(backend, counts));
      }
      state.update(frontend, targets);
      kept.add(frontend.id());
      for (InetSocketAddress address : frontend.binds()) {
        wanted.put(Bind.of(frontend, address), state);
      }
    }
    wanted.forEach((bind, state) -> {
      BoundSocket listener = listeners.get(bind);
      if (listener != null) {
        listener.serve(state);
      }
    });
    for (String id : changes.formerFrontends) {
      FrontendState removed = kept.contains(id) ? null : frontends.remove(id);
      if (removed != null) {
        removed.retire();
      }
    }
    return wanted;
  }

  private CompletableFuture<Void> closeAllBut(
      Map<Bind, FrontendState> wanted, List<Bind> candidates) {
    List<CompletableFuture<Void>> closings = new ArrayList<>();
    for (Bind bind : candidates) {
      BoundSocket listener = listeners.get(bind);
      if (listener != null && !(wanted.containsKey(bind) && listener.isOpen())) {
        closings.add(listener.stop());
        listeners.remove(bind);
      }
    }
    return all(closings);
  }

  private CompletableFuture<Void> open(
      Map<Bind, FrontendState> wanted, List<BindFailure> failures) {
    List<CompletableFuture<Void>> openings = new ArrayList<>();
    IOException full = new IOException(SocketLimit.CAUSE);
    wanted.forEach((bind, frontend) -> {
      if (listeners.containsKey(bind)) {
        return;
      } else if (SocketLimit.isReachedBy(listeners.size())) {
        failures.add(new BindFailure(frontend.id(), bind.address, full));
      } else {
        try {
          BoundSocket listener =
              bind.protocol == Protocol.UDP
                  ? UdpListener.open(bind.address, frontend, loopFor(bind))
                  : Listener.open(bind.address, frontend, loops);
          listeners.put(bind, listener);
          openings.add(listener.start());
        } catch (IOException e) {
          failures.add(new BindFailure(frontend.id(), bind.address, e));
        }
      }
    });
    return all(openings);
  }

  /**
   * Returns the loop for a UDP socket. A single loop handles all datagrams of a socket, so that
   * they stay in order.
   */
  private ProxyLoop loopFor(Bind bind) {
    return loops.get(Math.floorMod(bind.hashCode(), loops.size()));
  }

  private CompletableFuture<Void> barrier() {
    return all(
        loops.stream().map(loop -> CompletableFuture.runAsync(loop::reconsider, loop)).toList());
  }

  /**
   * Discards the state of the backends that are no longer configured and have no connections. Call
   * this method only after all event loops have passed the barrier that follows a configuration
   * change. Until then, a loop may still count a new connection to a removed backend.
   */
  private void forgetIdleBackends() {
    possiblyUnused.removeIf(configured::hasBackend);
    for (String id : List.copyOf(possiblyUnused)) {
      BackendState state = Objects.requireNonNull(backends.get(id));
      if (state.active() == 0) {
        possiblyUnused.remove(id);
        backends.remove(id);
      }
      long accepted = state.takeAccepted();
      if (accepted > 0) {
        countsOfRemovedBackends.offer(new BackendConnections(id, 0, accepted));
      }
    }
  }

  /**
   * Collects the connection counts of the backends, as described at {@link
   * Balancer#takeConnections}. May be called from any thread.
   */
  List<BackendConnections> takeConnections(boolean all) {
    List<BackendConnections> taken = new ArrayList<>();
    if (all) {
      backends.forEach((id, state) -> {
        BackendConnections its = new BackendConnections(id, state.active(), state.takeAccepted());
        if (its.open() > 0 || its.accepted() > 0) {
          taken.add(its);
        }
      });
    }
    for (BackendConnections its = countsOfRemovedBackends.poll();
        its != null;
        its = countsOfRemovedBackends.poll()) {
      taken.add(its);
    }
    return taken;
  }

  /**
   * Returns the currently open addresses and their backends. Must be called on the control loop.
   */
  List<Serving> serving() {
    return listeners.values().stream()
        .filter(BoundSocket::isOpen)
        .map(socket -> new Serving(socket.describe(), socket.frontend().backends()))
        .toList();
  }

  private List<Listening> listening() {
    return listeners.values().stream().map(BoundSocket::describe).toList();
  }

  private static CompletableFuture<Void> all(Collection<CompletableFuture<Void>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
  }

  /**
   * The key that identifies a listening socket. Port 0 requests any free port, so two frontends
   * that use it must not share a socket. For port 0, {@code owner} is therefore the frontend's id.
   * For other ports it is empty.
   */
  record Bind(Protocol protocol, InetSocketAddress address, String owner) {
    static Bind of(Frontend frontend, InetSocketAddress address) {
      return new Bind(frontend.protocol(), address, address.getPort() == 0 ? frontend.id() : "");
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Bind that
          && protocol == that.protocol
          && address.equals(that.address)
          && owner.equals(that.owner);
    }

    @Override
    public int hashCode() {
      // The hash code of a socket address collides for consecutive ports on consecutive addresses.
      return Objects.hash(protocol, address, owner) + 1_000_002 * address.getPort();
    }
  }

  /**
   * The frontends to apply, and the parts of the running state that they replace. A former
   * frontend, socket or backend is removed unless the new configuration still uses it.
   */
  private record Changes(
      List<Frontend> frontends,
      List<String> formerFrontends,
      List<Bind> formerBinds,
      List<String> formerBackends) {}

  private record Request(BalancerConfig config, List<CompletableFuture<Applied>> results) {
    void complete(Applied applied) {
      results.forEach(result -> result.complete(applied));
    }

    void fail(Throwable cause) {
      results.forEach(result -> result.completeExceptionally(cause));
    }
  }
}

package io.swarm4j.internal.host;

import io.swarm4j.PortProblem;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.State;
import io.swarm4j.store.StoreCounts;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.time.Ids;
import io.swarm4j.write.internal.RequestContext;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The implementations of {@link StateAccess}, {@link NodeAccess} and {@link NetworkAccess} for a
 * {@link Host} that is confined to one scope. An operation that they do not explicitly delegate is
 * unavailable to the scope.
 *
 * <p>A scope is the part of the swarm that belongs to one tenant. The implementations are records
 * without mutable state. They run on the caller's thread, and are as thread-safe as the objects to
 * which they delegate.
 */
final class ScopedAccess {
  private ScopedAccess() {}

  /**
   * Restricts reads, writes and watches to the objects of one scope.
   *
   * @param id the id of the scope, or null for the default scope
   */
  record ToState(StateAccess whole, String name, @Nullable ScopeId id) implements StateAccess {

    @Override
    public Manager manager() {
      if (id != null) {
        throw new PermissionDeniedException("scope " + name + " has no access to the managers");
      }
      return whole.manager();
    }

    @Override
    public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
      return whole.submit(context, tx -> request.apply(existing(tx).in(name)));
    }

    /**
     * Returns this scope's objects from the newest state that this process has. Unlike {@link
     * #view}, this method does not throw after the scope has been removed. Callers that wait for
     * changes or stream them can therefore see the scope's objects disappear.
     */
    @Override
    public View known() {
      return Confinement.of(whole.known(), id);
    }

    @Override
    public View view() {
      return existing(whole.view()).in(name);
    }

    private <S extends State> S existing(S state) {
      if (id != null) {
        Scope scope = state.scope(id);
        if (scope == null || scope.isRemoved()) {
          throw new NotFoundException("scope " + name + " was removed");
        }
      }
      return state;
    }

    @Override
    public CompletionStage<?> caughtUp() {
      return whole.caughtUp();
    }

    @Override
    public Optional<Instant> swarmTime() {
      return whole.swarmTime();
    }

    @Override
    public boolean isLed() {
      return whole.isLed();
    }

    @Override
    public boolean isLeading() {
      return whole.isLeading();
    }

    @Override
    public StoreCounts counts() {
      return id == null ? whole.counts() : StateAccess.super.counts();
    }

    @Override
    public List<UnavailableException> logFailures() {
      return id == null ? whole.logFailures() : List.of();
    }

    @Override
    public Ids ids() {
      return whole.ids();
    }

    @Override
    public ChangeFeed feed() {
      return whole.feed().in(id);
    }

    @Override
    public AutoCloseable watch(
        long after, Predicate<Change> filter, Executor executor, ChangeFeed.Listener listener) {
      return whole.watch(after, _ -> true, executor, Confinement.of(listener, filter, id));
    }

    @Override
    public AutoCloseable follow(long after, Executor executor, ChangeFeed.Listener listener) {
      return whole.follow(after, executor, Confinement.of(listener, _ -> true, id));
    }
  }

  /**
   * A tenant's access to the nodes. The tenant can open streams to the tasks that are visible in
   * its scope, but cannot access runtimes or manage nodes.
   */
  record ToNodes(NodeAccess whole) implements NodeAccess {
    @Override
    public NodeStreams streams() {
      return whole.streams();
    }

    @Override
    public Map<NodeId, Runtime> runtimes() {
      return Map.of();
    }

    @Override
    public List<Fault> unanswerable(State state, ContainerSpec spec) {
      return whole.unanswerable(Confinement.whole(state), spec);
    }

    @Override
    public Map<String, String> nodeAddresses() {
      return whole.nodeAddresses();
    }
  }

  /**
   * A tenant's access to the data plane, which reports only the port problems and name servers of
   * the tenant's scope.
   */
  record ToNetwork(NetworkAccess whole, StateAccess state) implements NetworkAccess {
    @Override
    public @Nullable InetSocketAddress reach(Ip address, int port) {
      return whole.reach(address, port);
    }

    @Override
    public CompletionStage<@Nullable Void> inForce(long revision) {
      return whole.inForce(revision);
    }

    @Override
    public NetworkSurroundings surroundings(State confined) {
      return whole.surroundings(Confinement.whole(confined));
    }

    @Override
    public List<PortProblem> portProblems() {
      return whole.portProblems().stream()
          .filter(problem -> problem.scope().equals(state.known().confinedTo()))
          .toList();
    }

    @Override
    public Map<NetworkId, InetSocketAddress> nameServers() {
      View view = state.known();
      Map<NetworkId, InetSocketAddress> own = new LinkedHashMap<>(whole.nameServers());
      own.keySet().removeIf(network -> view.network(network) == null);
      return own;
    }
  }
}

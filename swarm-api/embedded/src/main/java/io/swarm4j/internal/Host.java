package io.swarm4j.internal;

import io.swarm4j.ImageResolver;
import io.swarm4j.PortProblem;
import io.swarm4j.assembly.internal.RequestContext;
import io.swarm4j.internal.admission.AdmissionChain;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.internal.api.OptimisticUpdates;
import io.swarm4j.internal.api.TaskAccess;
import io.swarm4j.internal.api.UpdateCall;
import io.swarm4j.internal.api.Watches;
import io.swarm4j.internal.explain.Convergences;
import io.swarm4j.internal.explain.PlacementModels;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The context of the facade's implementations: their access to the state, the nodes and the data
 * plane, and the threads on which users are called. A host reaches all scopes, unless {@link #in}
 * has confined it. Thread-safe.
 */
public final class Host implements AutoCloseable {

  /** How long tasks may take to end when a swarm or node is closed, unless its user says. */
  public static final Duration CLOSE_LIMIT = Duration.ofSeconds(15);

  public static final String CLOSED = "the swarm is closed";

  private final SwarmOptions options;
  private final Waiting waiting;
  private final TaskAccess taskAccess;
  private final Watches watches;
  private final AdmissionChain chain;
  private final PlacementModels placement;
  private final OptimisticUpdates updates = new OptimisticUpdates(this);
  private final StateAccess state;
  private final NodeAccess nodes;
  private final NetworkAccess network;
  private final Map<String, List<String>> stackWarnings = new ConcurrentHashMap<>();
  private final Host whole;
  private final String scope;
  private final @Nullable ScopeId scopeId;
  private final Host defaultScope;

  /** The hosts of named scopes that were asked for; in the whole host only. */
  private final Map<ScopeId, Host> tenants = new ConcurrentHashMap<>();

  /** The number of those at which the hosts of removed scopes are dropped next. */
  private volatile int sweepAt;

  /** Runs its own watchers and timers on {@code watchLoop}, which it does not close. */
  public Host(
      SwarmOptions options,
      Loop watchLoop,
      StateAccess state,
      NodeAccess nodes,
      NetworkAccess network) {
    this.options = options;
    this.placement = new PlacementModels(options.placement());
    this.waiting = new Waiting(options.time());
    this.state = state;
    this.nodes = nodes;
    this.network = network;
    this.taskAccess =
        new TaskAccess(
            options.name(),
            waiting,
            (node, request, credit, receiver) ->
                nodes.streams().open(node, request, credit, receiver),
            state::known,
            state::feed,
            options.access(),
            options.audit());
    this.watches = new Watches(state, watchLoop, waiting, taskAccess);
    this.chain = new AdmissionChain(options, network, watchLoop);
    this.whole = this;
    this.scope = Scope.DEFAULT;
    this.scopeId = null;
    this.defaultScope = new Host(this, Scope.DEFAULT, null);
  }

  private Host(Host whole, String scope, @Nullable ScopeId id) {
    this.options = whole.options;
    this.placement = whole.placement;
    this.waiting = whole.waiting;
    this.state = new ScopedAccess.ToState(whole.state, scope, id);
    this.nodes = id == null ? whole.nodes : new ScopedAccess.ToNodes(whole.nodes);
    this.network = id == null ? whole.network : new ScopedAccess.ToNetwork(whole.network, state);
    this.taskAccess = new TaskAccess(whole.taskAccess, state);
    this.watches = new Watches(whole.watches, state);
    this.chain = whole.chain;
    this.whole = whole;
    this.scope = scope;
    this.scopeId = id;
    this.defaultScope = this;
  }

  /** The host of a named scope. */
  public Host in(Scope named) {
    requireOperator("other scopes");
    Map<ScopeId, Host> hosts = whole.tenants;
    Host host = hosts.get(named.id());
    if (host != null) {
      return host;
    }
    if (hosts.size() >= whole.sweepAt) {
      View view = whole.known();
      hosts.keySet().removeIf(id -> view.scope(id) == null);
      whole.sweepAt = 2 * hosts.size();
    }
    return hosts.computeIfAbsent(named.id(), id -> new Host(whole, named.name(), id));
  }

  /** The host of the default scope. */
  public Host inDefaultScope() {
    requireOperator("other scopes");
    return defaultScope;
  }

  /** This host if it is confined, else that of the default scope. */
  public Host confined() {
    return defaultScope;
  }

  /** The host that reaches all scopes. What it shows of others must not reach a tenant. */
  public Host whole() {
    return whole;
  }

  /** The scope in which names are resolved; empty for the default scope. */
  public String scope() {
    return scope;
  }

  /** Null unless it is confined to a named scope. */
  public @Nullable ScopeId scopeId() {
    return scopeId;
  }

  /** Whether it is confined to a named scope. */
  public boolean isTenant() {
    return scopeId != null;
  }

  /**
   * The host that reaches all scopes, for what only the operator may do.
   *
   * @param what is asked for, such as {@code nodes}
   * @throws PermissionDeniedException if this is the host of a tenant
   */
  public Host requireOperator(String what) {
    if (isTenant()) {
      throw new PermissionDeniedException(
          "scope " + scope + " has no access to " + what + "; ask the operator of the swarm");
    }
    return whole;
  }

  public StateAccess state() {
    return state;
  }

  public NodeAccess nodes() {
    return nodes;
  }

  public NetworkAccess network() {
    return network;
  }

  /** Tells why tasks find no node. */
  public PlacementModels placement() {
    return placement;
  }

  public Watches watches() {
    return watches;
  }

  /** The context of a call that begins now; only on the thread on which the user has called. */
  public RequestContext context() {
    return RequestContext.capture(options.time());
  }

  /** Hands the only request of a call to the leader; only on the user's thread. */
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return submit(context(), request);
  }

  /** Hands a request to the leader. */
  public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
    return UpdateCall.send(() -> forUsers(admit(context, request)));
  }

  /** The same with a result that completes on the swarm's own threads. */
  public <T> CompletionStage<T> admit(RequestContext context, Function<Transaction, T> request) {
    return chain.submit(context, request, admitted -> state.submit(context, admitted));
  }

  /** What every request of a user passes. */
  public AdmissionChain chain() {
    return chain;
  }

  /** A result whose users may have anything follow on it, even what blocks. */
  public <T> CompletionStage<T> forUsers(CompletionStage<T> result) {
    return UpdateCall.guard(taskAccess.results().of(result));
  }

  /** Applies update functions of users. */
  public OptimisticUpdates updates() {
    return updates;
  }

  /** The swarm's image resolver, on whose threads nothing else follows. */
  public ImageResolver registry() {
    ImageResolver given = options.registry();
    return given == ImageResolver.NONE
        ? given
        : (image, login) -> UpdateCall.send(() -> forUsers(given.resolve(image, login)));
  }

  /** Decides on services that are created or changed one at a time. */
  public SpecValidator admission(State state) {
    return admission(state, List.of());
  }

  /** Decides on services that are created or changed together. */
  public SpecValidator admission(State state, Collection<ServiceSpec> together) {
    return new SpecValidator(state, spec -> nodes.unanswerable(state, spec), together)
        .knowing(options.placement().volumes());
  }

  /** What the last deployment of each stack was warned of, by stack. */
  public Map<String, List<String>> stackWarnings() {
    return stackWarnings;
  }

  /** Ports of one service that are not open where they shall be. */
  public List<PortProblem> portProblems(Service service) {
    return network.portProblems().stream()
        .filter(problem -> problem.service().equals(service.name()))
        .filter(problem -> problem.scope().equals(service.scope()))
        .toList();
  }

  /**
   * What is to be judged of a service now.
   *
   * @param service null if it is gone
   * @param steady how long a task has to run before it counts
   */
  public Convergences present(View view, @Nullable Service service, Duration steady) {
    List<PortProblem> ports = service == null ? List.of() : portProblems(service);
    return new Convergences(view, ports, placement, now(), steady);
  }

  /**
   * Ends all that the host has started; tasks gracefully.
   *
   * @param limit longest grace period of a task
   */
  public void close(Duration limit) {
    if (whole == this) { // a confined host owns nothing
      nodes.close(this, limit);
    }
  }

  /** Fails all waits and ends the facade's own threads. */
  public void release() {
    chain.close();
    watches.close();
    Closeables.quietly(taskAccess);
  }

  /** The same within the time that {@link #CLOSE_LIMIT} leaves to tasks. */
  @Override
  public void close() {
    close(CLOSE_LIMIT);
  }

  public SwarmOptions options() {
    return options;
  }

  public Waiting waiting() {
    return waiting;
  }

  /** The ways into the swarm's tasks; to be closed with the swarm. */
  public TaskAccess taskAccess() {
    return taskAccess;
  }

  /** Waits for what was asked of the swarm, for a bounded time. */
  public <T> T join(CompletionStage<T> stage) {
    return waiting.join(stage);
  }

  /** The time to compare the state's stamps with. */
  public Instant now() {
    return state.swarmTime().orElseGet(options.time()::now);
  }

  /** New ids; only inside a request. */
  public Ids ids() {
    return state.ids();
  }

  /** See {@link StateAccess#view}; an update function, which must not wait, gets {@link #known}. */
  public View view() {
    return UpdateCall.isRunning() ? state.known() : state.view();
  }

  /** The newest state that is known here; does not wait. */
  public View known() {
    return state.known();
  }
}

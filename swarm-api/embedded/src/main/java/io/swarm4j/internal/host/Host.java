package io.swarm4j.internal.host;

import io.swarm4j.ImageResolver;
import io.swarm4j.Jobs;
import io.swarm4j.PortProblem;
import io.swarm4j.internal.admission.AdmissionChain;
import io.swarm4j.internal.admission.SpecValidator;
import io.swarm4j.internal.calls.Backlog;
import io.swarm4j.internal.calls.CallbackExecutor;
import io.swarm4j.internal.calls.OptimisticUpdates;
import io.swarm4j.internal.calls.RequestIds;
import io.swarm4j.internal.calls.RequestWarnings;
import io.swarm4j.internal.calls.Turns;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.explain.Convergences;
import io.swarm4j.internal.explain.Judgements;
import io.swarm4j.internal.explain.PlacementModels;
import io.swarm4j.internal.history.ServiceEntries;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.NodeAccess;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.internal.streams.TaskAccess;
import io.swarm4j.internal.workers.CallContext;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.Heap;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ScopeLogins;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.OpenOperations;
import io.swarm4j.write.internal.RequestContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The backend on which the public API is implemented. Despite its name, a host is not a machine. It
 * provides access to the swarm's state, nodes and data plane through {@link StateAccess}, {@link
 * NodeAccess} and {@link NetworkAccess}, so the same API classes serve an embedded swarm, a node
 * process and the simulator.
 *
 * <p>The root host sees all scopes (tenants). It owns the admission chain, the watches, and the
 * threads on which user code is called. {@link #in} returns a host that is confined to one scope
 * and shares these resources. A confined host is cheap and owns nothing, but code that calls {@link
 * #whole} bypasses the confinement and must not reveal other scopes to a tenant.
 *
 * <p>This class is thread-safe.
 */
public final class Host implements AutoCloseable, NodeAccess.Facade, OptimisticUpdates.Requests {

  /** The default time that tasks are given to stop when a swarm or node is closed. */
  public static final Duration CLOSE_LIMIT = Duration.ofSeconds(15);

  private static final Duration WITHDRAWAL_LIMIT = Duration.ofSeconds(2);

  private final SwarmOptions options;
  private final Waiting waiting;
  private final TaskAccess taskAccess;
  private final Watches watches;
  private final AdmissionChain chain;
  private final Backlog backlog;
  private final CommitOrder commitOrder;
  private final Turns turns;
  private final RequestIds requestIds;
  private final PlacementModels placement;
  private final OptimisticUpdates updates = new OptimisticUpdates(this);
  private final Map<Class<?>, Object> singletons = new ConcurrentHashMap<>();
  private final ServiceEntries serviceEntries = new ServiceEntries();
  private final StateAccess state;
  private final NodeAccess nodes;
  private final NetworkAccess network;
  private final Map<String, List<String>> stackWarnings = new ConcurrentHashMap<>();
  private final OpenDeployments deployments = new OpenDeployments();
  private final OpenOperations<Supplier<Optional<CompletionStage<?>>>> beforeClose =
      new OpenOperations<>();
  private final Ending ending = new Ending();
  private final FirstFailures firstFailures;
  private final Host whole;
  private final String scope;
  private final @Nullable ScopeId scopeId;
  private final Host defaultScope;

  /**
   * Caches one {@code Host} for each tenant, which sees only that tenant's scope. Only the root
   * {@code Host}, which sees all scopes, uses this map.
   */
  private final Map<ScopeId, Host> tenants = new ConcurrentHashMap<>();

  /**
   * The size of the cache {@link #tenants} that triggers its next cleanup. The cleanup evicts the
   * entries of tenants that have been removed.
   */
  private volatile int sweepAt;

  private volatile CallContext callContext = CallContext.NONE;

  /**
   * Creates the root instance of this API backend, which sees the objects of all scopes (tenants).
   * It runs its internal watchers and timers on {@code watchLoop}, but does not close that loop.
   */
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
    this.firstFailures = new FirstFailures(watches, state::known);
    this.chain = new AdmissionChain(options, network, watchLoop);
    this.backlog = new Backlog(Heap.of(options.time()), state::isLeading);
    this.commitOrder = new CommitOrder(watchLoop, taskAccess.results());
    this.turns = new Turns(watchLoop, taskAccess.results());
    this.requestIds = new RequestIds(options.time());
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
    this.firstFailures = whole.firstFailures;
    this.chain = whole.chain;
    this.backlog = whole.backlog;
    this.commitOrder = whole.commitOrder;
    this.turns = whole.turns;
    this.requestIds = whole.requestIds;
    this.whole = whole;
    this.scope = scope;
    this.scopeId = id;
    this.defaultScope = this;
  }

  /** Returns a {@code Host} that can access only the objects in the given tenant's scope. */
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

  /**
   * Returns the API backend that is confined to the default scope, which holds the objects that
   * belong to no tenant.
   */
  public Host inDefaultScope() {
    requireOperator("other scopes");
    return defaultScope;
  }

  /**
   * Returns a backend that can access only one scope. If this backend is already restricted to one
   * scope, the result is this backend. Otherwise it is the backend for the default scope.
   */
  public Host confined() {
    return defaultScope;
  }

  /**
   * Returns the root {@code Host}, which sees the objects of all tenants. The caller must not
   * reveal one tenant's objects to another tenant.
   */
  public Host whole() {
    return whole;
  }

  /**
   * Returns the name of the scope (tenant) in which this API backend resolves names, or an empty
   * string for the default scope.
   */
  @Override
  public String scope() {
    return scope;
  }

  /**
   * Returns the id of the tenant's scope to which this API backend is confined, or null if it is
   * not confined to a tenant's scope.
   */
  public @Nullable ScopeId scopeId() {
    return scopeId;
  }

  /** Returns whether this {@code Host} can access only the objects of one tenant. */
  public boolean isTenant() {
    return scopeId != null;
  }

  /**
   * Checks that this API backend belongs to the swarm's operator and not to a tenant, and returns
   * the root backend, which sees all scopes.
   *
   * @param what the resource being accessed, such as {@code nodes}, for the error message
   * @throws PermissionDeniedException if this backend is confined to a tenant's scope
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

  /** Returns the placement models that explain why a task cannot be scheduled. */
  public PlacementModels placement() {
    return placement;
  }

  public Watches watches() {
    return watches;
  }

  /**
   * Captures the caller's identity and the deadline of an API call that starts now. Must be called
   * on the thread on which the user made the call.
   */
  public RequestContext context() {
    return RequestContext.capture(options.time());
  }

  /**
   * Begins an API call, which may consist of several requests to the leader. This method must be
   * invoked on the user's thread.
   *
   * <p>If the user stops waiting, the call is {@linkplain RequestContext#abandon abandoned} and
   * sends no further requests. This happens when the user cancels or completes the returned stage,
   * or when a {@link #join} of the stage is interrupted or times out.
   *
   * @param steps starts the call's requests with the given context, and returns the stage of the
   *     last request
   */
  @Override
  public <T> CompletionStage<T> call(Function<RequestContext, CompletionStage<T>> steps) {
    RuntimeException refusal = backlog.refusal();
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    RequestContext context = context();
    return abandoning(steps.apply(context), context::abandon);
  }

  /**
   * Begins an API call that retains a spec or parameters, which count towards the {@link Backlog}.
   */
  public <T> CompletionStage<T> call(
      Object data, Function<RequestContext, CompletionStage<T>> steps) {
    return call(context -> retaining(data, steps.apply(context)));
  }

  @Override
  public <T> CompletionStage<T> retaining(@Nullable Object data, CompletionStage<T> call) {
    return backlog.retain(data, call);
  }

  /**
   * Returns a stage with the same result that runs {@code abandon} if the user stops waiting first,
   * for example by cancelling the stage.
   */
  public <T> CompletionStage<T> abandoning(CompletionStage<T> result, Runnable abandon) {
    return UpdateCall.isRunning() ? result : CallbackExecutor.abandoning(result, abandon);
  }

  /**
   * Performs an API call that consists of a single request to the leader. This method must be
   * called on the thread on which the user made the API call, because it captures the caller's
   * identity from that thread.
   */
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return call(context -> submit(context, request));
  }

  /**
   * Submits a request to the leader through the admission chain. The returned stage completes on a
   * thread on which user code may block.
   */
  @Override
  public <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request) {
    return UpdateCall.send(() -> forUsers(admit(context, request)));
  }

  /**
   * Submits a request to the leader through the admission chain, for internal callers. The returned
   * stage completes on the swarm's own threads, so dependent stages must not block.
   */
  public <T> CompletionStage<T> admit(RequestContext context, Function<Transaction, T> request) {
    RequestWarnings warnings = new RequestWarnings();
    Function<Transaction, T> whileAwaited =
        tx -> {
          context.requireAwaited();
          return warnings.during(() -> request.apply(tx));
        };
    return backlog.track(
        Backlog.CALL_BYTES,
        chain.submit(context, whileAwaited, admitted -> state.submit(context, admitted)));
  }

  public CommitOrder commitOrder() {
    return commitOrder;
  }

  @Override
  public Turns turns() {
    return turns;
  }

  public RequestIds requestIds() {
    return requestIds;
  }

  public Backlog backlog() {
    return backlog;
  }

  /** Returns the admission chain, through which every user request passes. */
  public AdmissionChain chain() {
    return chain;
  }

  /**
   * Wraps a stage before it is returned to a user, so that its dependent stages run on threads that
   * may block.
   */
  @Override
  public <T> CompletionStage<T> forUsers(CompletionStage<T> result) {
    return UpdateCall.guard(taskAccess.results().of(result));
  }

  /**
   * Returns the component that performs read-modify-write updates for the API. It calls a user's
   * function on the current spec, and stores the result only if the spec has not changed in the
   * meantime.
   */
  public OptimisticUpdates updates() {
    return updates;
  }

  /** Returns this host's only instance of an API class whose callers share state. */
  public <T> T singleton(Class<T> type, Function<Host, T> create) {
    return type.cast(singletons.computeIfAbsent(type, _ -> create.apply(this)));
  }

  public ServiceEntries serviceEntries() {
    return serviceEntries;
  }

  /**
   * Returns the swarm's image resolver, wrapped so that dependent stages never run on the
   * resolver's own threads.
   */
  @SuppressWarnings("ReferenceEquality")
  public ImageResolver registry() {
    ImageResolver given = options.registry();
    return given == ImageResolver.NONE
        ? given
        : (image, login) ->
            UpdateCall.send(
                () -> forUsers(given.resolve(image, login == null ? loginOfScope(image) : login)));
  }

  private @Nullable String loginOfScope(String image) {
    Payload login = ScopeLogins.find(known(), scope(), image);
    return login == null ? null : Base64.getUrlEncoder().encodeToString(login.bytes());
  }

  /** Returns a validator for a request that creates or changes a single service. */
  public SpecValidator admission(State state) {
    return admission(state, List.of());
  }

  /**
   * Returns a validator for services that are created or changed in the same request and may refer
   * to each other.
   */
  public SpecValidator admission(State state, Collection<ServiceSpec> together) {
    return new SpecValidator(state, spec -> nodes.unanswerable(state, spec), together)
        .withClusterVolumes(options.placement().volumes())
        .withEligibility(chain().eligibility());
  }

  /** Returns the mutable map from stack name to the warnings of that stack's last deployment. */
  public Map<String, List<String>> stackWarnings() {
    return stackWarnings;
  }

  public OpenDeployments deployments() {
    return whole.deployments;
  }

  /** Returns the published ports that a service needs, and that the data plane could not open. */
  public List<PortProblem> portProblems(Service service) {
    return network.portProblems().stream()
        .filter(problem -> problem.service().equals(service.name()))
        .filter(problem -> problem.scope().equals(service.scope()))
        .filter(problem -> !whole.network.isOptional(problem) || namesItsAddress(service, problem))
        .toList();
  }

  private static boolean namesItsAddress(Service service, PortProblem problem) {
    return service.spec().endpoint().ports().stream()
        .anyMatch(port ->
            !port.bind().isEmpty()
                && (port.published() == 0 || port.published() == problem.address().getPort()));
  }

  /**
   * Returns an evaluator for the convergence of a service at the current time.
   *
   * @param service the service, or null if it no longer exists
   * @param steady how long a task must have been running before it counts as running
   */
  public Convergences convergenceOf(View view, @Nullable Service service, Duration steady) {
    List<PortProblem> ports = service == null ? List.of() : portProblems(service);
    return new Convergences(view, ports, placement, now(), steady);
  }

  /** Returns the judgements of a state at the current time. */
  public Judgements judgementsOf(View view) {
    return new Judgements(view, now(), placement, network.portProblems(), this::portProblems);
  }

  /**
   * Closes everything that this API backend has started, and stops tasks gracefully.
   *
   * @param limit the maximum grace period of a task
   */
  public void close(Duration limit) {
    // Closes the nodes only if this is the backend of the whole swarm. A backend that serves a
    // single tenant scope owns no resources.
    if (whole == this) {
      nodes.close(this, limit);
    }
  }

  /**
   * Returns the limit for the grace periods of tasks in a range in which no timer overflows. A
   * century is as good as no limit.
   */
  public static Duration boundedCloseLimit(Duration limit) {
    Duration century = Duration.ofDays(36_500);
    return limit.isNegative() ? Duration.ZERO : limit.compareTo(century) > 0 ? century : limit;
  }

  /** Fails all pending waits and stops the threads that this API backend owns. */
  @Override
  public void release() {
    Closeables.runAll(
        turns::close,
        chain::close,
        watches::close,
        () -> Closeables.quietly(taskAccess),
        ending::signal);
  }

  public FirstFailures firstFailures() {
    return firstFailures;
  }

  /** Returns the signal that the whole swarm has been closed or detached. */
  public Ending ending() {
    return whole.ending;
  }

  /**
   * Registers an action that {@link #withdrawCalls} runs before the swarm closes. The action must
   * cancel a request to run a job if that request is still waiting in the job's queue, and
   * otherwise returns an empty value.
   *
   * @return an action that removes the registration
   */
  public Runnable beforeClose(Supplier<Optional<CompletionStage<?>>> withdrawal) {
    whole.beforeClose.add(withdrawal);
    return () -> whole.beforeClose.remove(withdrawal);
  }

  /**
   * Cancels the job runs that this process has requested and that are still queued. Otherwise the
   * leader would start them after this object has been closed. This method waits briefly for the
   * leader, and does not fail if there is no leader.
   */
  @Override
  public void withdrawCalls() {
    CompletableFuture<?>[] withdrawals =
        beforeClose.snapshot().stream()
            .flatMap(step -> step.get().stream())
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new);
    if (withdrawals.length > 0) {
      LoggerFactory.getLogger(Jobs.class)
          .warn(
              "this stop has dropped {} waiting {}; use jobs().enqueue for work that must outlast its caller",
              withdrawals.length,
              withdrawals.length == 1 ? "call" : "calls");
      Closeables.quietly(
          () -> waiting.join(CompletableFuture.allOf(withdrawals), WITHDRAWAL_LIMIT));
    }
  }

  /** Closes this {@code Host}, and gives tasks at most {@link #closeLimit} to stop. */
  @Override
  public void close() {
    close(closeLimit(this::known));
  }

  /** Closes the swarm and leaves its containers running, unless this host belongs to a scope. */
  public void detach() {
    if (whole == this) {
      nodes.detach(closeLimit(this::known));
    }
  }

  /**
   * Returns {@link #CLOSE_LIMIT}, or more if a declared worker has a long stop grace period. The
   * limit is half as long again as that period, because a closing member asks a run to stop after
   * two thirds of the limit.
   */
  public static Duration closeLimit(Supplier<View> state) {
    try {
      return state.get().in(Scope.DEFAULT).services().stream()
          .map(Service::spec)
          .filter(WorkerLabels::isWorker)
          .map(spec -> boundedCloseLimit(spec.task().container().effectiveStopGrace()))
          .map(grace -> grace.plus(grace.dividedBy(2)))
          .reduce(CLOSE_LIMIT, BinaryOperator.maxBy(Duration::compareTo));
    } catch (RuntimeException noState) {
      // Closing must also work for a node that is closed already, has failed or is in no swarm.
      return CLOSE_LIMIT;
    }
  }

  public SwarmOptions options() {
    return options;
  }

  public CallContext callContext() {
    return isTenant() ? CallContext.NONE : whole.callContext;
  }

  public void setCallContext(CallContext context) {
    whole.callContext = context;
  }

  public Waiting waiting() {
    return waiting;
  }

  /**
   * Returns the access to the logs, consoles and connections of tasks. It must be closed together
   * with the swarm.
   */
  public TaskAccess taskAccess() {
    return taskAccess;
  }

  /**
   * Blocks until a request to the swarm has completed, and returns its result. The wait ends after
   * a minute in which no request has been answered in its {@linkplain Turns turn}.
   */
  public <T> T join(CompletionStage<T> stage) {
    return waiting.joinWhileMoving(stage, turns::progress);
  }

  /**
   * Returns the current time on the swarm's clock, which can be compared with the timestamps in the
   * state.
   */
  public Instant now() {
    return state.swarmTime().orElseGet(options.time()::now);
  }

  /** Returns the generator of new object ids. It may only be used inside a request. */
  public Ids ids() {
    return state.ids();
  }

  /**
   * Returns the swarm's state including all confirmed changes, as {@link StateAccess#view} does.
   * That call may block, which is not allowed inside a function that a user passes to an update
   * method. Inside such a function, this method returns the possibly outdated local state from
   * {@link #known} instead.
   */
  public View view() {
    return UpdateCall.isRunning() ? state.known() : state.view();
  }

  /**
   * Returns the newest state that this process has, without blocking. The state may lag behind the
   * leader's.
   */
  @Override
  public View known() {
    return state.known();
  }
}

package io.swarm4j.internal;

import io.swarm4j.ImageResolver;
import io.swarm4j.PortProblem;
import io.swarm4j.internal.admission.Admission;
import io.swarm4j.internal.api.OptimisticUpdates;
import io.swarm4j.internal.api.TaskAccess;
import io.swarm4j.internal.api.UpdateCall;
import io.swarm4j.internal.api.Watches;
import io.swarm4j.internal.explain.Convergences;
import io.swarm4j.internal.explain.PlacementModels;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The context of the facade's implementations: their access to the state, the nodes and the data
 * plane, and the threads on which users are called. Thread-safe.
 */
public final class Host implements AutoCloseable {

  /** How long tasks may take to end when a swarm or node is closed, unless its user says. */
  public static final Duration CLOSE_LIMIT = Duration.ofSeconds(15);

  public static final String CLOSED = "the swarm is closed";

  private final EngineOptions options;
  private final Waiting waiting;
  private final TaskAccess taskAccess;
  private final Watches watches;
  private final PlacementModels placement;
  private final OptimisticUpdates updates = new OptimisticUpdates(this);
  private final StateAccess state;
  private final NodeAccess nodes;
  private final NetworkAccess network;
  private final Map<String, List<String>> stackWarnings = new ConcurrentHashMap<>();

  /** Runs its own watchers and timers on {@code watchLoop}, which it does not close. */
  public Host(
      EngineOptions options,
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

  /** Hands a request to the leader. */
  public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
    return UpdateCall.send(() -> forUsers(state.submit(request)));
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
  public Admission admission(State state) {
    return admission(state, List.of());
  }

  /** Decides on services that are created or changed together. */
  public Admission admission(State state, Collection<ServiceSpec> together) {
    return new Admission(state, spec -> nodes.unanswerable(state, spec), together)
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
    return new Convergences(view, ports, placement, options.time().now(), steady);
  }

  /**
   * Ends all that the host has started; tasks in good order.
   *
   * @param limit longest grace period of a task
   */
  public void close(Duration limit) {
    nodes.close(this, limit);
  }

  /** Fails all waits and ends the facade's own threads. */
  public void release() {
    watches.close();
    Closeables.quietly(taskAccess);
  }

  /** The same within the time that {@link #CLOSE_LIMIT} leaves to tasks. */
  @Override
  public void close() {
    close(CLOSE_LIMIT);
  }

  public EngineOptions options() {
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

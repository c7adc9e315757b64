package io.swarm4j.node.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.membership.Joining;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.raft.internal.ratis.SharedThreads;
import io.swarm4j.store.seal.LockedException;
import io.swarm4j.time.Loop;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a node, and the only place in which the node's {@link State} changes.
 *
 * <p>Each {@link Operation} begins in one of a few states, keeps the node in a transitional state
 * while it works, and ends in the state that the node then rests in. One operation runs at a time,
 * and the others wait in the order of their arrival. Closing does not wait for its turn. It rejects
 * the waiting operations, cancels the running operation, and proceeds when that operation has
 * ended.
 *
 * <p>The state is confined to one loop, which never blocks, and any thread can read the latest
 * {@link Status}. The blocking work of an operation runs on the thread that has requested it. That
 * work calls the application's code, such as a runtime factory, which could deadlock on another
 * thread while the caller initializes a class or a Spring bean.
 *
 * @param <M> the running components of a node that is a member of a swarm
 */
public final class NodeLifecycle<M> {
  private static final String ALREADY_MEMBER =
      "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and"
          + " join another one.";
  private static final String NOT_RESUMED =
      "This node is part of a swarm, but could not continue as its member. Restart it, or use"
          + " \"docker swarm leave --force\" to end its membership.";

  /** The states of a node. */
  public enum State {
    /** The node belongs to no swarm. */
    NO_SWARM("this node is in no swarm"),
    /** The node is a manager that needs the swarm's unlock key before it can resume. */
    LOCKED("this manager is locked"),
    /** The data directory holds a membership that the node has not resumed, or failed to resume. */
    SUSPENDED("this node has not resumed its membership in its swarm"),
    /** The node is creating a new swarm. */
    CREATING("this node is creating a swarm"),
    /** The node is joining a swarm. */
    JOINING("this node is joining a swarm"),
    /** The node is starting again from the membership in its data directory. */
    RESUMING("this node is resuming its membership in its swarm"),
    /**
     * The node runs in the swarm of a cluster that has not finished forming. The swarm may still be
     * discarded, so the application cannot use it.
     */
    FORMING("this node waits for its cluster to finish forming"),
    /** The node is a member that runs no manager. */
    WORKER("this node is a worker"),
    /** The node is a member that is starting its manager. */
    PROMOTING("this node is becoming a manager"),
    /** The node is a member that runs a manager. */
    MANAGER("this node is a manager"),
    /** The node is a member that is stopping its manager. */
    DEMOTING("this node is becoming a worker"),
    /** The node is ending its membership. */
    LEAVING("this node is leaving its swarm"),
    /** The node is stopping its tasks and releasing its resources. */
    CLOSING("this node is closing"),
    /** The node has released its resources. This state is final. */
    CLOSED("this node is closed"),
    /** The node is closed, and has left its containers running. */
    DETACHED("this node was detached");

    private final String description;

    State(String description) {
      this.description = description;
    }

    /** Returns a sentence that names this state, for error messages and health checks. */
    public String description() {
      return description;
    }

    /** Returns whether the node has been asked to close. */
    public boolean isClosingOrClosed() {
      return this == CLOSING || this == CLOSED || this == DETACHED;
    }

    /** Returns the error for a call that needs a running member, which this state lacks. */
    public SwarmException noMemberError() {
      return switch (this) {
        case LOCKED -> LockedException.keyNeeded();
        case NO_SWARM ->
            new UnavailableException(
                "This node is not part of a swarm. Call init or join first, or use \"docker swarm"
                    + " init\" or \"docker swarm join\".");
        case SUSPENDED -> new UnavailableException(NOT_RESUMED);
        case CLOSING, CLOSED, DETACHED ->
            new UnavailableException(description + "; start a new node on its data directory");
        default -> new UnavailableException(description + "; try again when that has finished");
      };
    }
  }

  /** The operations that change the state of a node, except for closing. */
  public enum Operation {
    CREATE(State.CREATING),
    JOIN(State.JOINING),
    RESUME(State.RESUMING),
    UNLOCK(State.RESUMING),
    /** Makes a cluster member usable after its cluster has formed. */
    CONFIRM(State.FORMING),
    PROMOTE(State.PROMOTING),
    DEMOTE(State.DEMOTING),
    /** Leaves the swarm that the node is running in. */
    LEAVE(State.LEAVING),
    /** Leaves the swarm, even if the node is locked or could not resume its membership. */
    FORCE_LEAVE(State.LEAVING),
    /** Drops whatever membership the node has, without notifying a manager. */
    DISCARD(State.LEAVING);

    private final State during;

    Operation(State during) {
      this.during = during;
    }

    private Set<State> origins() {
      return switch (this) {
        case CREATE, JOIN -> Set.of(State.NO_SWARM);
        case RESUME -> Set.of(State.SUSPENDED);
        case UNLOCK -> Set.of(State.LOCKED);
        case CONFIRM -> Set.of(State.FORMING);
        case PROMOTE -> Set.of(State.WORKER);
        case DEMOTE -> Set.of(State.MANAGER, State.FORMING);
        case LEAVE -> Set.of(State.WORKER, State.MANAGER);
        case FORCE_LEAVE -> Set.of(State.WORKER, State.MANAGER, State.LOCKED, State.SUSPENDED);
        case DISCARD ->
            Set.of(
                State.WORKER,
                State.MANAGER,
                State.LOCKED,
                State.SUSPENDED,
                State.NO_SWARM,
                State.FORMING);
      };
    }

    /** Returns the error for a state in which this operation cannot begin. */
    private SwarmException errorIn(State state) {
      if (state.isClosingOrClosed()) {
        return state.noMemberError();
      }
      return switch (this) {
        case LEAVE, FORCE_LEAVE -> state.noMemberError();
        case UNLOCK -> new ConflictException("swarm is not locked");
        case CREATE, JOIN ->
            new ConflictException(state == State.SUSPENDED ? NOT_RESUMED : ALREADY_MEMBER);
        case RESUME, CONFIRM, PROMOTE, DEMOTE, DISCARD ->
            new ConflictException(
                "the operation " + this + " is not possible, because " + state.description);
      };
    }
  }

  /**
   * A consistent snapshot of a node's lifecycle.
   *
   * @param member the components that callers may use, or null if there are none in this state
   */
  public record Status<M>(State state, @Nullable M member) {
    /** Returns whether the application may use the node as a member of a swarm. */
    public boolean isUsable() {
      return member != null && state != State.FORMING;
    }
  }

  private final class Request {
    private final Operation operation;
    private final CompletableFuture<Transition> granted = new CompletableFuture<>();

    Request(Operation operation) {
      this.operation = operation;
    }
  }

  private final Loop loop;
  private final Function<@Nullable M, State> restingState;
  private final CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();
  private volatile Status<M> status; // Written only on the loop.

  private volatile State lastState = State.CLOSED;

  // The remaining fields are confined to the loop.
  private final Queue<Request> waiting = new ArrayDeque<>();
  private @Nullable Transition running;
  private @Nullable CompletableFuture<Optional<Transition>> closer;

  /**
   * Creates the lifecycle of a node that has no running components yet.
   *
   * @param loop the loop on which the state changes; it is closed together with the node
   * @param restingState returns the state of a node that has the given components and runs no
   *     operation. It is not called on the loop, so it may read the data directory
   */
  public NodeLifecycle(Loop loop, Function<@Nullable M, State> restingState) {
    this.loop = loop;
    this.restingState = restingState;
    this.status = new Status<>(restingState.apply(null), null);
  }

  public Status<M> status() {
    return status;
  }

  /**
   * Waits for the earlier operations, and then runs {@code work} on the calling thread.
   *
   * @throws SwarmException if the operation cannot begin in the state that the node is in by then
   */
  public <T extends @Nullable Object> T call(Operation operation, Function<Transition, T> work) {
    Transition transition = Joining.await(begin(operation));
    try {
      return work.apply(transition);
    } finally {
      Closeables.runAll(() -> Joining.await(transition.end()), SharedThreads::leaveCallingThread);
    }
  }

  /** Runs an operation that has no result, as {@link #call} does. */
  public void run(Operation operation, Consumer<Transition> work) {
    call(
        operation,
        transition -> {
          work.accept(transition);
          return operation;
        });
  }

  /**
   * Runs {@code work} on the calling thread if the operation can begin immediately, and returns
   * whether it did. A member's own threads use this method. They must not wait for their turn,
   * because the running operation may be waiting for those threads to stop.
   */
  boolean tryRun(Operation operation, Runnable work) {
    Optional<Transition> transition = Joining.await(tryBegin(operation));
    try {
      transition.ifPresent(_ -> work.run());
    } finally {
      transition.ifPresent(begun -> Joining.await(begun.end()));
    }
    return transition.isPresent();
  }

  /**
   * Closes the node. The first caller runs {@code release} on its own thread once the running
   * operation has ended. Every caller returns when the node is closed, and the first caller gets
   * the failure of {@code release}.
   *
   * @param release stops the node's components, which are null if the node is not a member
   */
  public void close(State last, Consumer<@Nullable M> release) {
    Transition transition = Joining.await(beginClose()).orElse(null);
    if (transition == null) {
      return;
    }
    lastState = last;
    Closeables.runAll(
        () -> release.accept(transition.member()),
        () -> Joining.await(transition.end()),
        loop::close,
        () -> closed.complete(null));
  }

  /** Returns a stage that completes when the operation has begun, or fails if it is rejected. */
  CompletionStage<Transition> begin(Operation operation) {
    Request request = new Request(operation);
    loop.execute(() -> {
      waiting.add(request);
      proceed();
    });
    return orOnceClosed(
        request.granted, late -> late.completeExceptionally(operation.errorIn(lastState)));
  }

  /** Begins the operation if the current state allows it, and otherwise yields an empty result. */
  CompletionStage<Optional<Transition>> tryBegin(Operation operation) {
    CompletableFuture<Optional<Transition>> granted = new CompletableFuture<>();
    loop.execute(() ->
        granted.complete(
            running == null && operation.origins().contains(status.state())
                ? Optional.of(start(operation))
                : Optional.empty()));
    return orOnceClosed(granted, late -> late.complete(Optional.empty()));
  }

  /**
   * Moves the node to {@link State#CLOSING}. The first caller gets the last transition once the
   * running operation has ended. Later callers get an empty result once the node is closed.
   */
  CompletionStage<Optional<Transition>> beginClose() {
    CompletableFuture<Optional<Transition>> granted = new CompletableFuture<>();
    loop.execute(() -> {
      if (status.state().isClosingOrClosed()) {
        return;
      }
      M member = status.member();
      status = new Status<>(State.CLOSING, null);
      if (running == null) {
        granted.complete(Optional.of(new Transition(member)));
      } else {
        closer = granted;
        running.cancel();
      }
      proceed();
    });
    return orOnceClosed(granted, late -> late.complete(Optional.empty()));
  }

  /**
   * Answers a request once the node is closed, because a closed loop discards the request. The
   * registration ends with the request, so that a long-lived node does not accumulate callbacks.
   */
  private <T> CompletionStage<T> orOnceClosed(
      CompletableFuture<T> request, Consumer<CompletableFuture<T>> answer) {
    return CompletableFuture.anyOf(request, closed)
        .thenCompose(_ -> {
          if (!request.isDone()) {
            answer.accept(request);
          }
          return request;
        });
  }

  /** Begins the next waiting operation that the state allows, and rejects the ones before it. */
  private void proceed() {
    while (!waiting.isEmpty() && (running == null || status.state().isClosingOrClosed())) {
      Request next = waiting.remove();
      if (next.operation.origins().contains(status.state())) {
        next.granted.complete(start(next.operation));
      } else {
        next.granted.completeExceptionally(next.operation.errorIn(status.state()));
      }
    }
  }

  private Transition start(Operation operation) {
    Transition transition = new Transition(status.member());
    running = transition;
    // A forming node must not look usable while it is demoted or discarded.
    State during = status.state() == State.FORMING ? State.FORMING : operation.during;
    status = new Status<>(during, status.member());
    return transition;
  }

  private void ended(Transition transition, State next, @Nullable M member) {
    if (transition != running) {
      // Only the transition that closes the node is never registered as running.
      status = new Status<>(lastState, null);
      return;
    }
    running = null;
    if (closer != null) {
      closer.complete(Optional.of(new Transition(member)));
      closer = null;
    } else {
      status = new Status<>(next, member);
      proceed();
    }
  }

  private CompletionStage<?> onLoop(Runnable change) {
    return CompletableFuture.runAsync(change, loop);
  }

  /**
   * The exclusive right to change the node, which one thread holds for one operation. Only that
   * thread may call these methods.
   */
  public final class Transition {
    private @Nullable M member;
    private @Nullable AutoCloseable cancellation; // Confined to the loop.

    private Transition(@Nullable M member) {
      this.member = member;
    }

    /** Returns the node's running components, or null if it has none. */
    public @Nullable M member() {
      return member;
    }

    /** Gives the node its running components, which callers see when the operation has ended. */
    public void attach(M started) {
      member = started;
    }

    /**
     * Takes the running components from the node, so that the caller can stop them.
     *
     * @return a stage that completes when other callers no longer see the components
     */
    public CompletionStage<?> detach() {
      member = null;
      return onLoop(() -> status = new Status<>(status.state(), null));
    }

    /**
     * Registers the resource that the operation is about to wait for. Closing the node closes the
     * resource, which must end the wait and must not block.
     */
    public void cancelOnClose(AutoCloseable resource) {
      if (status.state().isClosingOrClosed()) {
        Closeables.quietly(resource);
        return;
      }
      loop.execute(() -> {
        cancellation = resource;
        if (status.state().isClosingOrClosed()) {
          cancel();
        }
      });
    }

    private void cancel() {
      Closeables.quietly(cancellation);
    }

    /** Ends the operation, and returns a stage that completes when the state has changed. */
    CompletionStage<?> end() {
      M result = member;
      State next = restingState.apply(result);
      return onLoop(() -> ended(this, next, result));
    }
  }
}

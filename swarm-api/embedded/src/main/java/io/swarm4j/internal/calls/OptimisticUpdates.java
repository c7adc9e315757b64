package io.swarm4j.internal.calls;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Provisional;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.write.internal.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies users' update functions with compare-and-set, so that user code never runs on the control
 * loop.
 *
 * <p>The leader stores the function's result only if the spec is still the one that the function
 * received. Otherwise the function is called again with the current spec, so it may run several
 * times for one update. Updates that have lost a conflict {@linkplain Turns take turns}. The only
 * state is the latest pending update of each thread and object. This class is thread-safe.
 */
public final class OptimisticUpdates {
  private final Requests requests;

  /**
   * The latest pending update for each pair of calling thread and updated object. A new update
   * waits for the pending update of the same pair. A thread's updates to one object therefore stay
   * in order, even if an update is retried.
   */
  private final Map<Origin, CompletionStage<?>> latest = new ConcurrentHashMap<>();

  private record Origin(Thread caller, String object) {}

  /**
   * An update of an object of type {@code T} whose spec has the type {@code S}.
   *
   * @param object a description of the object, such as {@code service web}
   * @param read reads the current spec from a state
   * @param change the user's update function
   * @param write prepares the request that stores the new spec
   */
  public record Update<S, T>(
      String object,
      Function<State, S> read,
      UnaryOperator<S> change,
      Function<S, CompletionStage<Function<Transaction, T>>> write) {}

  /** The operations of the API backend through which updates reach the leader. */
  public interface Requests {
    /** Begins an API call on the user's thread. */
    <T> CompletionStage<T> call(Function<RequestContext, CompletionStage<T>> steps);

    /** Submits a request to the leader through the admission chain. */
    <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request);

    /** Wraps a stage so that its dependent stages run on threads that may block. */
    <T> CompletionStage<T> forUsers(CompletionStage<T> result);

    /** Returns the newest state that this process has, without blocking. */
    View known();

    /** Returns the scope in which names are resolved. */
    String scope();

    Turns turns();

    /**
     * Counts the memory of {@code data} as pending until the call completes, and returns the call.
     */
    <T> CompletionStage<T> retaining(@Nullable Object data, CompletionStage<T> call);
  }

  public OptimisticUpdates(Requests requests) {
    this.requests = requests;
  }

  public <S, T> CompletionStage<T> run(Update<S, T> update) {
    return requests.call(
        context -> requests.forUsers(UpdateCall.send(() -> inOrder(context, update))));
  }

  private <S, T> CompletionStage<T> inOrder(RequestContext context, Update<S, T> update) {
    Origin origin = new Origin(Thread.currentThread(), update.object());
    CompletionStage<?> earlier = latest.get(origin);
    CompletionStage<T> result =
        earlier == null
            ? begin(context, update)
            : earlier.handle((_, _) -> true).thenCompose(_ -> begin(context.renewed(), update));
    latest.put(origin, result);
    result.whenComplete((_, _) -> latest.remove(origin, result));
    return result;
  }

  /**
   * Makes a first attempt, unless other updates of the object are already waiting for their turns.
   */
  private <S, T> CompletionStage<T> begin(RequestContext context, Update<S, T> update) {
    List<String> key = List.of(requests.scope(), update.object());
    Supplier<CompletionStage<T>> inTurn =
        () -> requests.turns().inTurn(key, context, own -> retry(own, update, known(update), 1));
    return requests.turns().isTaken(key)
        ? inTurn.get()
        : attempt(context, update, known(update), _ -> inTurn.get());
  }

  @SuppressWarnings("unchecked") // Outdated always holds a spec of this update.
  private <S, T> CompletionStage<T> retry(
      RequestContext context, Update<S, T> update, @Nullable S seen, int conflicts) {
    return context.mayRetry(conflicts)
        ? attempt(
            context,
            update,
            seen,
            outdated -> retry(context, update, (S) outdated.present, conflicts + 1))
        : CompletableFuture.failedFuture(contended(update));
  }

  private <S> @Nullable S known(Update<S, ?> update) {
    try {
      return update.read().apply(requests.known());
    } catch (SwarmException unknownHere) {
      // Returns null for an unknown spec, because the object may not have been replicated to this
      // manager yet. The leader then decides whether the update is valid.
      return null;
    }
  }

  private <S, T> CompletionStage<T> attempt(
      RequestContext context,
      Update<S, T> update,
      @Nullable S seen,
      Function<Outdated, CompletionStage<T>> afterConflict) {
    UpdateCall call = new UpdateCall();
    Function<Function<Transaction, T>, CompletionStage<T>> compareAndSet =
        write ->
            requests.submit(
                context,
                tx -> {
                  S present = update.read().apply(tx);
                  if (!present.equals(seen)) {
                    throw new Outdated(present);
                  }
                  return write.apply(tx);
                });
    return send(update, seen, call, compareAndSet)
        .whenComplete((_, failure) -> call.end(failure == null))
        .exceptionallyCompose(failure ->
            Failures.cause(failure) instanceof Outdated outdated
                ? afterConflict.apply(outdated)
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Calls the user's update function with the spec {@code seen}, and submits a request that stores
   * the function's result.
   *
   * <p>If the function throws an exception, the submitted request throws it later. The request runs
   * only if {@code seen} is still the current spec, so the caller never sees an exception that an
   * outdated spec has caused.
   */
  private <S, T> CompletionStage<T> send(
      Update<S, T> update,
      @Nullable S seen,
      UpdateCall call,
      Function<Function<Transaction, T>, CompletionStage<T>> compareAndSet) {
    if (seen == null) {
      return compareAndSet.apply(tx -> {
        throw new Outdated(update.read().apply(tx));
      });
    }
    try {
      S wanted = call.apply(update.change(), seen);
      return requests.retaining(wanted, update.write().apply(wanted).thenCompose(compareAndSet));
    } catch (RuntimeException | Error failure) {
      return compareAndSet.apply(_ -> {
        throw failure;
      });
    }
  }

  private static UnavailableException contended(Update<?, ?> update) {
    return new UnavailableException(
        "other requests changed "
            + update.object()
            + " before every attempt to update it, for a total of "
            + RequestContext.TIMEOUT.toSeconds()
            + " s; this update was not stored, so try again");
  }

  /**
   * Thrown to abort a compare-and-set, because the stored spec has changed since it was passed to
   * the user's update function. The exception carries the current spec for the next attempt.
   */
  private static final class Outdated extends RuntimeException implements Provisional {
    private static final long serialVersionUID = 1L;
    private final transient Object present;

    Outdated(Object present) {
      super("the spec has changed meanwhile", null, false, false);
      this.present = present;
    }
  }
}

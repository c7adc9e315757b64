package io.swarm4j.internal.api;

import io.swarm4j.assembly.internal.RequestContext;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Provisional;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies users' update functions by compare-and-set, so that none runs on the control loop: the
 * leader stores a result only if the spec is still the one that the function was given, and the
 * function is called again otherwise. Thread-safe.
 */
public final class OptimisticUpdates {
  private final Host host;

  /**
   * The updates that one thread makes to one object keep their order, also when one is repeated.
   */
  private final Map<Origin, CompletionStage<?>> latest = new ConcurrentHashMap<>();

  private record Origin(Thread caller, String object) {}

  /**
   * An update of a spec {@code S} of an object {@code T}.
   *
   * @param object names what is updated
   * @param read finds the current spec
   * @param change the user's function
   * @param write prepares the request that stores a new spec
   */
  record Update<S, T>(
      String object,
      Function<State, S> read,
      UnaryOperator<S> change,
      Function<S, CompletionStage<Function<Transaction, T>>> write) {}

  public OptimisticUpdates(Host host) {
    this.host = host;
  }

  <S, T> CompletionStage<T> run(Update<S, T> update) {
    RequestContext context = host.context();
    return host.forUsers(UpdateCall.send(() -> inOrder(context, update)));
  }

  private <S, T> CompletionStage<T> inOrder(RequestContext context, Update<S, T> update) {
    Origin origin = new Origin(Thread.currentThread(), update.object());
    CompletionStage<?> earlier = latest.get(origin);
    CompletionStage<T> result =
        earlier == null
            ? attempt(context, update, known(update), 0)
            : earlier
                .handle((value, failure) -> true)
                .thenCompose(over -> attempt(context.renewed(), update, known(update), 0));
    latest.put(origin, result);
    result.whenComplete((value, failure) -> latest.remove(origin, result));
    return result;
  }

  private <S> @Nullable S known(Update<S, ?> update) {
    try {
      return update.read().apply(host.known());
    } catch (SwarmException unknownHere) {
      return null; // the leader may be creating it, and has the last word
    }
  }

  @SuppressWarnings("unchecked") // only this update's request throws it
  private <S, T> CompletionStage<T> attempt(
      RequestContext context, Update<S, T> update, @Nullable S seen, int conflicts) {
    if (!context.mayRetry(conflicts)) {
      return CompletableFuture.failedFuture(contended(update));
    }
    UpdateCall call = new UpdateCall();
    Function<Function<Transaction, T>, CompletionStage<T>> compareAndSet =
        write ->
            host.submit(
                context,
                tx -> {
                  S present = update.read().apply(tx);
                  if (!present.equals(seen)) {
                    throw new Outdated(present);
                  }
                  return write.apply(tx);
                });
    return request(update, seen, call)
        .thenCompose(compareAndSet)
        .whenComplete((value, failure) -> call.end(failure == null))
        .exceptionallyCompose(
            failure ->
                Waiting.cause(failure) instanceof Outdated outdated
                    ? attempt(context, update, (S) outdated.present, conflicts + 1)
                    : CompletableFuture.failedFuture(failure));
  }

  /** A failure of the function counts only if it was given the current spec, like a result. */
  private static <S, T> CompletionStage<Function<Transaction, T>> request(
      Update<S, T> update, @Nullable S seen, UpdateCall call) {
    if (seen == null) {
      return CompletableFuture.completedFuture(
          tx -> {
            throw new Outdated(update.read().apply(tx));
          });
    }
    try {
      return update.write().apply(call.apply(update.change(), seen));
    } catch (RuntimeException | Error failure) {
      return CompletableFuture.completedFuture(
          tx -> {
            throw failure;
          });
    }
  }

  private static UnavailableException contended(Update<?, ?> update) {
    return new UnavailableException(
        "others changed "
            + update.object()
            + " before each attempt to update it for "
            + RequestContext.TIMEOUT.toSeconds()
            + " s; this update was not stored. Try again");
  }

  /** Ends a request whose function was given another spec than the current one. */
  private static final class Outdated extends RuntimeException implements Provisional {
    private static final long serialVersionUID = 1L;
    private final transient Object present;

    Outdated(Object present) {
      super("the spec has changed meanwhile", null, false, false);
      this.present = present;
    }
  }
}

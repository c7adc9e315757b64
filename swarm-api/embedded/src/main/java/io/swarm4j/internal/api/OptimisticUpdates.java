package io.swarm4j.internal.api;

import io.swarm4j.internal.Host;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.Actor;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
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
   * @param read finds the present spec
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
    return host.forUsers(UpdateCall.send(() -> inOrder(update)));
  }

  private <S, T> CompletionStage<T> inOrder(Update<S, T> update) {
    Origin origin = new Origin(Thread.currentThread(), update.object());
    CompletionStage<?> earlier = latest.get(origin);
    CompletionStage<T> result =
        earlier == null
            ? attempt(update, known(update))
            : earlier
                .handle((value, failure) -> true)
                .thenCompose(Actor.keep(over -> attempt(update, known(update))));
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

  private <S, T> CompletionStage<T> attempt(Update<S, T> update, @Nullable S seen) {
    UpdateCall call = new UpdateCall();
    AtomicReference<@Nullable S> newer = new AtomicReference<>();
    Function<Function<Transaction, T>, CompletionStage<T>> compareAndSet =
        write ->
            host.submit(
                tx -> {
                  S present = update.read().apply(tx);
                  if (!present.equals(seen)) {
                    newer.set(present);
                    throw outdated(update);
                  }
                  return write.apply(tx);
                });
    Function<Throwable, CompletionStage<T>> again =
        failure ->
            newer.get() == null
                ? CompletableFuture.failedFuture(failure)
                : attempt(update, newer.get());
    return request(update, seen, call)
        .thenCompose(Actor.keep(compareAndSet))
        .whenComplete((value, failure) -> call.end(failure == null))
        .exceptionallyCompose(Actor.keep(again));
  }

  /** A failure of the function counts only if it was given the present spec, like a result. */
  private static <S, T> CompletionStage<Function<Transaction, T>> request(
      Update<S, T> update, @Nullable S seen, UpdateCall call) {
    try {
      if (seen == null) {
        throw outdated(update);
      }
      return update.write().apply(call.apply(update.change(), seen));
    } catch (RuntimeException | Error failure) {
      return CompletableFuture.completedFuture(
          tx -> {
            throw failure;
          });
    }
  }

  private static ConflictException outdated(Update<?, ?> update) {
    return new ConflictException(
        ConflictException.Kind.OUT_OF_SEQUENCE, update.object() + " has changed meanwhile");
  }
}

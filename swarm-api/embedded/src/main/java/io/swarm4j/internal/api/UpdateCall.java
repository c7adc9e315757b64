package io.swarm4j.internal.api;

import io.swarm4j.internal.records.ControllerCall;
import io.swarm4j.model.ConflictException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * One call of a user's update function. Its result may be discarded, so the function has no effect
 * on the swarm meanwhile: its requests are sent when the update is stored, and it may not wait.
 */
public final class UpdateCall {
  private static final ThreadLocal<UpdateCall> CURRENT = new ThreadLocal<>();

  private final List<CompletableFuture<Boolean>> deferred = new CopyOnWriteArrayList<>();

  /** Calls the function on this thread. */
  <S> S apply(UnaryOperator<S> function, S present) {
    CURRENT.set(this);
    try {
      return function.apply(present);
    } finally {
      CURRENT.remove();
    }
  }

  /** Calls the function of a transaction on this thread. */
  public void run(Runnable function) {
    apply(
        same -> {
          function.run();
          return same;
        },
        this);
  }

  /** Sends the requests that the function has made if the update was stored, or else fails them. */
  public void end(boolean stored) {
    deferred.forEach(gate -> gate.complete(stored));
  }

  /** Whether the caller is an update function. */
  public static boolean isRunning() {
    return CURRENT.get() != null;
  }

  /** Sends a request at once; that of an update function when the update is stored. */
  public static <T> CompletionStage<T> send(Supplier<CompletionStage<T>> request) {
    ControllerCall.refuseWrite();
    UpdateCall call = CURRENT.get();
    if (call == null) {
      return request.get();
    }
    CompletableFuture<Boolean> gate = new Guarded<>();
    call.deferred.add(gate);
    return gate.thenCompose(
        stored -> {
          if (!stored) {
            throw new ConflictException(
                "the request was not sent: it comes from an update function whose result was"
                    + " not stored");
          }
          return request.get();
        });
  }

  /** The same stage, for which an update function cannot wait. */
  public static <T> CompletionStage<T> guard(CompletionStage<T> stage) {
    if (!isRunning()) {
      return stage;
    }
    CompletableFuture<Boolean> begun = new Guarded<>();
    begun.complete(true);
    return begun.thenCompose(always -> stage);
  }

  /**
   * Refuses to block an update function, and drops the requests that it has made.
   *
   * @throws ConflictException if the caller is one
   */
  public static void refuseBlocking() {
    UpdateCall call = CURRENT.get();
    if (call != null) {
      call.end(false);
      throw new ConflictException(
          "a blocking call is not allowed within an update function or a transaction, which may be called more than"
              + " once; make the call before or after the update");
    }
  }

  private static final class Guarded<T> extends CompletableFuture<T> {
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new Guarded<>();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
      refuseBlocking();
      return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      refuseBlocking();
      return super.get(timeout, unit);
    }

    @Override
    public T join() {
      refuseBlocking();
      return super.join();
    }
  }
}

package io.swarm4j.internal.calls;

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
 * One invocation of a user's update function or transaction function.
 *
 * <p>The function's result may be discarded and the function called again, so the function must not
 * affect the swarm while it runs. Any requests that it makes are deferred until the update has been
 * stored, and blocking calls are rejected.
 */
public final class UpdateCall {
  private static final ScopedValue<UpdateCall> CURRENT = ScopedValue.newInstance();

  private final List<CompletableFuture<Boolean>> deferred = new CopyOnWriteArrayList<>();

  /**
   * Calls a user's update function on the current thread. Requests that the function makes to the
   * swarm are not sent until the update has been stored.
   */
  <S> S apply(UnaryOperator<S> function, S present) {
    return ScopedValue.where(CURRENT, this).call(() -> function.apply(present));
  }

  /**
   * Calls a transaction function on the current thread, deferring any requests that the function
   * makes.
   */
  public void run(Runnable function) {
    ScopedValue.where(CURRENT, this).run(function);
  }

  /**
   * Sends or fails the requests that the user's update function has made, which were held back
   * while it ran.
   *
   * @param stored true if the update was stored and the requests should be sent, or false if they
   *     should fail
   */
  public void end(boolean stored) {
    deferred.forEach(gate -> gate.complete(stored));
  }

  /**
   * Returns whether the current thread is running a user's update function or transaction function.
   */
  public static boolean isRunning() {
    return CURRENT.isBound();
  }

  /**
   * Sends a request to the swarm. If the caller is running inside a user's update function, the
   * request is deferred until the function's result has been stored. If that result is not stored,
   * the request is never sent and the stage fails.
   */
  public static <T> CompletionStage<T> send(Supplier<CompletionStage<T>> request) {
    ControllerGuard.refuseWrite();
    if (!isRunning()) {
      return request.get();
    }
    CompletableFuture<Boolean> gate = new Guarded<>();
    CURRENT.get().deferred.add(gate);
    return gate.thenCompose(stored -> {
      if (!stored) {
        throw new ConflictException(
            "the request was not sent: it comes from an update function whose result was"
                + " not stored");
      }
      return request.get();
    });
  }

  /**
   * Prevents a user's update function from blocking on the given stage. If the current thread is
   * running such a function, this method returns a wrapper whose blocking methods throw an
   * exception. Otherwise it returns the stage unchanged.
   */
  public static <T> CompletionStage<T> guard(CompletionStage<T> stage) {
    if (!isRunning()) {
      return stage;
    }
    CompletableFuture<Boolean> begun = new Guarded<>();
    begun.complete(true);
    return begun.thenCompose(_ -> stage);
  }

  /**
   * Rejects a blocking call that is made from a user's update function, and discards the requests
   * that the function has made so far.
   *
   * @throws ConflictException if the current thread is running an update function
   */
  public static void refuseBlocking() {
    if (isRunning()) {
      CURRENT.get().end(false);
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

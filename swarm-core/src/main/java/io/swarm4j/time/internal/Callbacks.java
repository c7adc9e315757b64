package io.swarm4j.time.internal;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the last callback of a chain of futures, and logs an exception that the callback
 * throws.
 *
 * <p>The methods of {@link CompletionStage} store such an exception in the stage that they return.
 * If nobody reads that stage, the exception is lost. Use these methods wherever the returned stage
 * would be ignored. The callbacks run on the same thread and in the same order as with the methods
 * of the same names.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The wrapped callbacks never throw.
public final class Callbacks {
  private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);

  private Callbacks() {}

  /** Calls the callback with the stage's value or with its failure. */
  public static <T extends @Nullable Object> void whenComplete(
      CompletionStage<T> stage, BiConsumer<? super T, ? super Throwable> callback) {
    stage.whenComplete((value, failure) -> runLogged(() -> callback.accept(value, failure)));
  }

  /** Calls the callback if the stage succeeds. The stage's owner must handle its failure. */
  public static <T extends @Nullable Object> void thenAccept(
      CompletionStage<T> stage, Consumer<? super T> callback) {
    stage.thenAccept(value -> runLogged(() -> callback.accept(value)));
  }

  /** Runs the callback if the stage succeeds. The stage's owner must handle its failure. */
  public static void thenRun(CompletionStage<?> stage, Runnable callback) {
    stage.thenRun(() -> runLogged(callback));
  }

  private static void runLogged(Runnable callback) {
    try {
      callback.run();
    } catch (RejectedExecutionException closed) {
      LOG.debug("a callback could not continue, because its executor has been shut down", closed);
    } catch (RuntimeException | Error failure) {
      LOG.error("a callback failed unexpectedly; please report this as a bug", failure);
    }
  }
}

package io.swarm4j.os.internal;

import java.lang.reflect.UndeclaredThrowableException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes resources in the reverse order of their registration. An exception from a resource is
 * logged, not thrown. An {@link Error} is thrown after the remaining resources have been closed.
 *
 * <p>The static methods run the steps of a shutdown, so that no failure leaves it half-done.
 */
public final class Closeables implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Closeables.class);

  private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

  /**
   * Registers {@code resource} to be closed before all resources that were registered earlier, and
   * returns it.
   */
  public <T extends AutoCloseable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  @Override
  public void close() {
    Throwable failure = null;
    for (AutoCloseable next = resources.poll(); next != null; next = resources.poll()) {
      AutoCloseable resource = next;
      failure = attempt(() -> quietly(resource), failure);
    }
    rethrow(failure);
  }

  /**
   * Runs every step, even if an earlier step has thrown. Then throws the first failure, with the
   * later failures as suppressed exceptions.
   */
  public static void runAll(Runnable... steps) {
    Throwable failure = null;
    for (Runnable step : steps) {
      failure = attempt(step, failure);
    }
    rethrow(failure);
  }

  /**
   * Returns the result of {@code start}. If the start throws anything, this method runs every step
   * of {@code undo}, and then throws the failure of the start.
   */
  public static <T extends @Nullable Object> T startOrUndo(Supplier<T> start, Runnable... undo) {
    try {
      return start.get();
    } catch (Throwable failed) {
      undoAfter(failed, undo);
      throw failed;
    }
  }

  /** Runs every step, and adds the failures of the steps to {@code failure} as suppressed. */
  public static void undoAfter(Throwable failure, Runnable... undo) {
    for (Runnable step : undo) {
      attempt(step, failure);
    }
  }

  /** Runs a step, and returns the first failure so far. */
  @SuppressWarnings("ReferenceEquality")
  private static @Nullable Throwable attempt(Runnable step, @Nullable Throwable earlier) {
    try {
      step.run();
    } catch (Throwable failed) {
      if (earlier == null) {
        return failed;
      }
      if (failed != earlier) {
        earlier.addSuppressed(failed);
      }
    }
    return earlier;
  }

  /** Throws the failure, unless it is null. A checked exception is wrapped. */
  public static void rethrow(@Nullable Throwable failure) {
    if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    } else if (failure instanceof Error error) {
      throw error;
    } else if (failure != null) {
      throw new UndeclaredThrowableException(failure);
    }
  }

  /** Closes a resource and logs any failure. Does nothing if the resource is null. */
  public static void quietly(@Nullable AutoCloseable resource) {
    try {
      if (resource != null) {
        resource.close();
      }
    } catch (Exception failed) {
      LOG.warn("{} could not be closed gracefully", resource, failed);
    }
  }
}

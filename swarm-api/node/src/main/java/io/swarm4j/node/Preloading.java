package io.swarm4j.node;

import io.swarm4j.model.Internal;
import io.swarm4j.time.Time;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs warm-up steps on a background thread and ignores their failures.
 *
 * @since 0.2.0
 * @deprecated Nodes no longer use this class. To start faster, use a class data archive of the JDK
 *     instead.
 */
@Deprecated(since = "0.3.0")
@Internal
public final class Preloading implements AutoCloseable {
  private final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();

  /**
   * A warm-up step that uses a library once to load its classes, without any effect on the node.
   */
  public interface Step {
    /**
     * Performs the step.
     *
     * @throws Exception if the step fails, in which case the remaining steps are skipped
     */
    void run() throws Exception;
  }

  private Preloading() {}

  /**
   * Starts a background thread that runs the steps one after another.
   *
   * @param time the source of the thread
   * @param steps the steps to run
   * @return a handle for waiting until the steps have finished
   */
  public static Preloading begin(Time time, Step... steps) {
    Preloading preloading = new Preloading();
    time.newThreads("swarm-preloading").newThread(() -> preloading.run(steps)).start();
    return preloading;
  }

  private void run(Step... steps) {
    try {
      for (Step step : steps) {
        step.run();
      }
    } catch (Exception | LinkageError unfit) {
      LoggerFactory.getLogger(Preloading.class).debug("a library was not preloaded", unfit);
    } finally {
      done.complete(null);
    }
  }

  /** Blocks until all steps have finished or one of them has failed. */
  public void await() {
    done.join();
  }

  /**
   * Blocks until the steps have finished, so that the background thread does not outlive the start
   * of the node.
   */
  @Override
  public void close() {
    await();
  }
}

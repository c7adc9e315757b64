package io.swarm4j.node;

import io.swarm4j.model.Internal;
import io.swarm4j.time.Time;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs steps in the background, and ignores their failure.
 *
 * @deprecated a node preloads nothing; use a class archive of the JDK for a faster start
 */
@Deprecated(since = "0.3.0")
@Internal
public final class Preloading implements AutoCloseable {
  private final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();

  /** Uses a library once, without any effect on the node. */
  public interface Step {
    void run() throws Exception;
  }

  private Preloading() {}

  /** Takes the steps one after the other, in the background. */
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

  /** Waits for the last step. */
  public void await() {
    done.join();
  }

  /** The same, so that no thread outlives a start. */
  @Override
  public void close() {
    await();
  }
}

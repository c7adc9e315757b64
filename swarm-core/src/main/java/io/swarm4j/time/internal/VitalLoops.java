package io.swarm4j.time.internal;

import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates loops on which no task may be lost, and records whether a lack of memory or threads has
 * cost one. Such a task may have been a log entry, or a timer that would have scheduled itself
 * again. Only a restart restores a known state then. This class is thread-safe.
 */
public final class VitalLoops implements Time {
  private final Time time;
  private volatile @Nullable String failedLoop;
  private volatile @Nullable OutOfMemoryError error;

  /** The name of a loop that has lost a task, and the error that has ended the task. */
  public record Loss(String loop, OutOfMemoryError error) {}

  public VitalLoops(Time time) {
    this.time = time;
    // The first use of a class allocates memory, so that use must not be in a catch clause below.
    var _ = OutOfMemoryError.class.getName();
  }

  /** Returns the latest loss of a task. */
  public Optional<Loss> loss() {
    String loop = failedLoop;
    OutOfMemoryError cause = error;
    return loop == null || cause == null ? Optional.empty() : Optional.of(new Loss(loop, cause));
  }

  @Override
  public Loop newLoop(String name) {
    return new ForwardingLoop(time.newLoop(name)) {
      @Override
      public void execute(Runnable task) {
        try {
          super.execute(() -> run(task));
        } catch (OutOfMemoryError full) {
          error = full;
          failedLoop = name;
          throw full;
        }
      }

      @Override
      public Timer schedule(Duration delay, Runnable task) {
        try {
          return super.schedule(delay, () -> run(task));
        } catch (OutOfMemoryError full) {
          error = full;
          failedLoop = name;
          throw full;
        }
      }

      private void run(Runnable task) {
        try {
          task.run();
        } catch (OutOfMemoryError full) {
          error = full;
          failedLoop = name;
          throw full;
        }
      }
    };
  }

  @Override
  public Instant now() {
    return time.now();
  }

  @Override
  public long nanoTime() {
    return time.nanoTime();
  }

  @Override
  public Chance newChance() {
    return time.newChance();
  }

  @Override
  public ThreadFactory newThreads(String name) {
    return time.newThreads(name);
  }

  @Override
  public ThreadFactory newThreads(String name, ThreadGroup group) {
    return time.newThreads(name, group);
  }
}

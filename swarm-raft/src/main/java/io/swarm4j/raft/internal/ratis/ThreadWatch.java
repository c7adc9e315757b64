package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.lang.Thread.UncaughtExceptionHandler;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.ratis.util.Daemon;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a thread of Ratis has died or is stuck, which Ratis does not report. A full heap can
 * end any of its threads.
 *
 * <p>The checks run on a loop that does not access the disk. Time is measured by counting checks,
 * so a pause of the whole JVM does not count. A slow member is never stuck while it applies any
 * entry.
 */
public final class ThreadWatch {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** The number of checks without progress after which the member is stuck. */
  static final int CHECKS_UNTIL_STUCK = 10;

  /** The number of checks without progress after which only a restart is expected to help. */
  static final int CHECKS_UNTIL_FAILED = 300;

  private final ThreadGroup threads;
  private final LongSupplier awaitedEntry;
  private final DoubleSupplier cpuWeight;
  private final Loop loop;
  private final Consumer<Throwable> onFailure;
  private final UncaughtExceptionHandler handler = this::died;
  private volatile @Nullable Error fatal;
  private volatile boolean stuck;
  private long lastAwaited = -1;
  private double checksWithoutProgress;

  /**
   * Starts the checks, which end when the loop is closed or a failure has been reported.
   *
   * @param threads the group in which Ratis creates the member's threads
   * @param awaitedEntry returns the index of the committed entry that must be applied next, or -1
   *     if there is none or the delay has a known cause
   * @param cpuWeight returns the part of a check that counts, which is less than 1 if CPU time is
   *     short
   */
  public ThreadWatch(
      ThreadGroup threads,
      LongSupplier awaitedEntry,
      DoubleSupplier cpuWeight,
      Loop loop,
      Consumer<Throwable> onFailure) {
    this.threads = threads;
    this.awaitedEntry = awaitedEntry;
    this.cpuWeight = cpuWeight;
    this.loop = loop;
    this.onFailure = onFailure;
    loop.execute(this::check);
  }

  /** Checks whether the member has stopped applying committed entries. */
  public boolean isStuck() {
    return stuck;
  }

  /**
   * Checks whether the log writer has ended. Its executor swallows the error and keeps the thread.
   */
  public static boolean hasEnded(Thread logWriter) {
    return Stream.of(logWriter.getStackTrace())
        .noneMatch(frame -> frame.getClassName().endsWith(".SegmentedRaftLogWorker"));
  }

  /** Records an error without allocating memory, because the heap may be full. */
  private void died(Thread thread, Throwable cause) {
    if (cause instanceof Error error) {
      fatal = error;
    }
    threads.uncaughtException(thread, cause);
  }

  private void check() {
    Timer next = loop.schedule(PERIOD, this::check);
    // A subclass of ThreadGroup would be simpler, but its parent would keep the class loader in
    // memory.
    Thread[] all = new Thread[threads.activeCount() + 1];
    threads.enumerate(all);
    for (Thread thread : all) {
      if (thread instanceof Daemon) {
        thread.setUncaughtExceptionHandler(handler);
      }
    }
    long awaited = awaitedEntry.getAsLong();
    checksWithoutProgress =
        awaited >= 0 && awaited == lastAwaited
            ? checksWithoutProgress + cpuWeight.getAsDouble()
            : 0;
    lastAwaited = awaited;
    stuck = checksWithoutProgress >= CHECKS_UNTIL_STUCK;
    Error error = fatal;
    if (error != null || checksWithoutProgress >= CHECKS_UNTIL_FAILED) {
      onFailure.accept(
          new IllegalStateException(
              error != null
                  ? "a thread of its log has ended with " + error
                  : "it has not applied entry " + awaited + " within " + CHECKS_UNTIL_FAILED + " s",
              error));
      next.cancel();
    }
  }
}

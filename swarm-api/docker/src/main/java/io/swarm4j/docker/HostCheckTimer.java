package io.swarm4j.docker;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs a check of the host soon after each change, but at most once a period. While changes may go
 * untold it runs in each period, and otherwise once a minute. Belongs to its loop, but for {@link
 * #changed}.
 */
final class HostCheckTimer {
  /** For what no monitor tells, such as a chain's policy or the first use of legacy iptables. */
  static final Duration SLOW_POLL = Duration.ofMinutes(1);

  /** Changes come in groups, as in the reload of a firewall. */
  static final Duration SETTLING = Duration.ofMillis(250);

  private final Loop loop;
  private final Supplier<Duration> period;
  private final BooleanSupplier listening;
  private final Supplier<CompletionStage<?>> check;
  private final AtomicBoolean pending = new AtomicBoolean();
  private MonotonicTime earliest;
  private Timer next = Timer.NONE;
  private boolean running;

  /**
   * Checks nothing before the first change.
   *
   * @param listening whether each change from now on will be told; its end is told as a change
   * @param check is repeated if it fails
   */
  HostCheckTimer(
      Loop loop,
      Supplier<Duration> period,
      BooleanSupplier listening,
      Supplier<CompletionStage<?>> check) {
    this.loop = loop;
    this.period = period;
    this.listening = listening;
    this.check = check;
    this.earliest = MonotonicTime.now(loop);
  }

  /** Something may have changed. Any thread. */
  void changed() {
    if (!pending.getAndSet(true)) {
      loop.execute(this::plan);
    }
  }

  private void plan() {
    if (!running) {
      MonotonicTime now = MonotonicTime.now(loop);
      MonotonicTime due = earliest.max(now.plus(pending.get() ? SETTLING : SLOW_POLL));
      next.cancel();
      next = loop.schedule(now.until(due), this::run);
    }
  }

  private void run() {
    running = true;
    pending.set(false);
    boolean told = listening.getAsBoolean(); // first: a change before that is left to this check
    var unused =
        CompletableFuture.completedFuture(null)
            .thenCompose(now -> check.get())
            .whenComplete((found, failure) -> loop.execute(() -> end(told && failure == null)));
  }

  private void end(boolean upToDate) {
    running = false;
    earliest = MonotonicTime.now(loop).plus(period.get());
    if (!upToDate) {
      pending.set(true);
    }
    plan();
  }
}

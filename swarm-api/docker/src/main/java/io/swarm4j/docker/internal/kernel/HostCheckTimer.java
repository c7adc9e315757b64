package io.swarm4j.docker.internal.kernel;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Schedules a check of the host's network configuration soon after each change, but at most once
 * per period.
 *
 * <p>While change notifications are unavailable, the check runs in every period. Otherwise it also
 * runs once a minute when nothing has changed. This class is confined to its loop, except for
 * {@link #changed}.
 */
final class HostCheckTimer {
  /**
   * The interval at which the host's network configuration is checked when no change notification
   * arrives. These checks find changes that cause no notification, such as a new policy of a
   * firewall chain or the first use of legacy iptables.
   */
  static final Duration SLOW_POLL = Duration.ofMinutes(1);

  /**
   * The delay between a change and the check. Changes often come in bursts, for example when a
   * firewall is reloaded.
   */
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
   * Creates a timer, which runs no check until {@link #changed} is first called.
   *
   * @param listening returns whether notifications of changes to the host's network configuration
   *     are currently being received. The caller must call {@link #changed} when these
   *     notifications stop
   * @param check checks the host's network configuration. A failed check is retried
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

  /**
   * Requests a check because the host's configuration may have changed. This method may be called
   * from any thread.
   */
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
    // Determines before the check, not after it, whether change notifications are working. If they
    // are, the check covers all earlier changes, and every later change causes a notification.
    boolean told = listening.getAsBoolean();
    Callbacks.whenComplete(
        CompletableFuture.completedFuture(null).thenCompose(_ -> check.get()),
        (_, failure) -> loop.execute(() -> end(told && failure == null)));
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

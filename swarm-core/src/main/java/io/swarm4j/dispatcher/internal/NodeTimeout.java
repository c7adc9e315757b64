package io.swarm4j.dispatcher.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Limits the leader's wait for a node, without mistaking a pause of the leader for the node's
 * silence. After a pause, the node's message may still be queued, or the node may have been paused
 * in the same JVM.
 *
 * <p>The last part of the wait, the <em>window</em>, therefore passes only while the leader runs.
 * It lasts one and a half heartbeat periods, because a node that receives a response only after the
 * pause waits a whole period, with jitter, before its next heartbeat. The window is counted in
 * short steps, and a late step counts as at most two. The timeout never expires before its
 * deadline. This class is confined to the manager's loop.
 */
final class NodeTimeout {
  private static final int STEPS = 10;

  private final Loop loop;
  private final Supplier<MonotonicTime> deadline;
  private final Supplier<Duration> window;
  private final Runnable expired;
  private Timer timer = Timer.NONE;

  private NodeTimeout(
      Loop loop, Supplier<MonotonicTime> deadline, Supplier<Duration> window, Runnable expired) {
    this.loop = loop;
    this.deadline = deadline;
    this.window = window;
    this.expired = expired;
  }

  /** Starts a timeout of a fixed length. */
  static Timer after(Loop loop, Duration wait, Duration heartbeat, Runnable expired) {
    MonotonicTime end = MonotonicTime.now(loop).plus(wait);
    return new NodeTimeout(loop, () -> end, () -> shorter(wait, windowFor(heartbeat)), expired)
        .start();
  }

  /**
   * Starts a timeout whose deadline can move. Each check reads the deadline again, so a heartbeat
   * only has to update a timestamp.
   */
  static Timer until(
      Loop loop, Supplier<MonotonicTime> deadline, Supplier<Duration> heartbeat, Runnable expired) {
    return new NodeTimeout(loop, deadline, () -> windowFor(heartbeat.get()), expired).start();
  }

  private static Duration windowFor(Duration heartbeat) {
    return heartbeat.plus(heartbeat.dividedBy(2));
  }

  private Timer start() {
    awaitWindow(deadline.get());
    return () -> timer.cancel();
  }

  private void awaitWindow(MonotonicTime end) {
    Duration length = window.get();
    Duration wait = MonotonicTime.now(loop).until(end).minus(length);
    Duration step = length.dividedBy(STEPS).plusNanos(1);
    timer = loop.schedule(wait.isNegative() ? Duration.ZERO : wait, () -> check(end, length, step));
  }

  private void check(MonotonicTime end, Duration uncounted, Duration step) {
    MonotonicTime current = deadline.get();
    MonotonicTime now = MonotonicTime.now(loop);
    if (current.isAfter(end)) {
      awaitWindow(current);
    } else if (uncounted.compareTo(Duration.ZERO) > 0) {
      timer =
          loop.schedule(
              shorter(step, uncounted),
              () -> {
                Duration elapsed = now.until(MonotonicTime.now(loop));
                check(end, uncounted.minus(shorter(elapsed, step.multipliedBy(2))), step);
              });
    } else if (now.isBefore(end)) {
      awaitWindow(end); // The safety of leases must not depend on the precision of timers.
    } else {
      expired.run();
    }
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}

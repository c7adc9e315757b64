package io.swarm4j.sim;

import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.ForwardingLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** A loop whose monotonic clock is deliberately broken. */
final class FaultyClock extends ForwardingLoop {
  private static final Duration TICK = Duration.ofMillis(100);

  private final LongSupplier nanos;

  private FaultyClock(Loop loop, LongSupplier nanos) {
    super(loop);
    this.nanos = nanos;
  }

  /** Returns a loop whose monotonic clock follows the wall clock, including its jumps. */
  static Loop ofTheWall(Loop loop) {
    return new FaultyClock(loop, () -> Duration.between(Instant.EPOCH, loop.now()).toNanos());
  }

  /** Returns a loop whose monotonic clock stands still while its process is paused. */
  static Loop blindToPauses(Loop loop) {
    PausableLoop process = (PausableLoop) loop;
    AtomicLong missed = new AtomicLong();
    countPauses(process, missed);
    return new FaultyClock(loop, () -> loop.nanoTime() - missed.get());
  }

  private static void countPauses(PausableLoop process, AtomicLong missed) {
    missed.addAndGet(process.machine.paused ? TICK.toNanos() : 0);
    PausableLoop.unwrap(process).schedule(TICK, () -> countPauses(process, missed));
  }

  @Override
  public long nanoTime() {
    return nanos.getAsLong();
  }
}

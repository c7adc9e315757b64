package io.swarm4j.sim;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.ForwardingLoop;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A loop of a simulated machine's process. Work that becomes due while the process is paused is
 * deferred until it resumes.
 */
final class PausableLoop extends ForwardingLoop {
  private final Loop loop;
  final SimulatedMachine machine;

  PausableLoop(Loop loop, SimulatedMachine machine) {
    super(loop);
    this.loop = loop;
    this.machine = machine;
  }

  /**
   * Returns the underlying virtual-time loop of a pausable loop, or the argument itself if it is
   * not pausable.
   */
  static Loop unwrap(Loop any) {
    return any instanceof PausableLoop pausable ? pausable.loop : any;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(() -> run(task));
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    AtomicBoolean cancelled = new AtomicBoolean();
    Runnable unlessCancelled =
        () -> {
          if (!cancelled.get()) {
            task.run();
          }
        };
    Timer timer = loop.schedule(delay, () -> run(unlessCancelled));
    return () -> {
      cancelled.set(true);
      timer.cancel();
    };
  }

  private void run(Runnable task) {
    if (machine.paused) {
      machine.backlog.add(() -> execute(task));
    } else {
      task.run();
    }
  }
}

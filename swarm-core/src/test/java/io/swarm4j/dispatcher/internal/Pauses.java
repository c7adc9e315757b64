package io.swarm4j.dispatcher.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.ForwardingLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;

/** Simulates pauses of a manager's process, during which its clock runs and its timers wait. */
final class Pauses {
  private final Queue<Runnable> overdue = new ArrayDeque<>();
  private boolean paused;

  Loop wrap(Loop loop) {
    return new ForwardingLoop(loop) {
      @Override
      public Timer schedule(Duration delay, Runnable task) {
        AtomicBoolean cancelled = new AtomicBoolean();
        Runnable unlessCancelled =
            () -> {
              if (!cancelled.get()) {
                task.run();
              }
            };
        super.schedule(
            delay,
            () -> {
              if (paused) {
                overdue.add(() -> loop.execute(unlessCancelled));
              } else {
                unlessCancelled.run();
              }
            });
        return () -> cancelled.set(true);
      }
    };
  }

  /** Lets the time pass, and then runs the overdue timers before any message can arrive. */
  void pause(VirtualTime time, Duration length) {
    paused = true;
    time.advance(length);
    paused = false;
    overdue.forEach(Runnable::run);
    overdue.clear();
    time.settle();
  }
}

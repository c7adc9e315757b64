package io.swarm4j.docker.internal.client;

import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.util.concurrent.ThreadFactory;

/** Creates the executors on which a runtime calls its engine. */
public final class EngineThreads {
  private static final ScopedValue<Boolean> URGENT = ScopedValue.newInstance();

  private EngineThreads() {}

  /**
   * Returns an executor for any amount of work. It has virtual threads, and its short requests wait
   * in line.
   */
  public static BlockingWork ordinary(Time time, String name, Loop loop, EngineAddress engine) {
    return new BlockingWork(forCalls(time, name, engine), name, loop);
  }

  static ThreadFactory forCalls(Time time, String name, EngineAddress engine) {
    // A read from a named pipe is a native call, which would occupy a carrier thread.
    return Transports.isPipe(engine) ? time.newThreads(name) : time.newVirtualThreads(name);
  }

  /**
   * Returns an executor for the work that must not be late, such as stops, pings, probes and the
   * guards of leases. It has platform threads, and its requests skip the line. The amount of such
   * work must follow from the number of containers, and not from the number of callers.
   */
  public static BlockingWork urgent(Time time, String name, Loop loop) {
    ThreadFactory threads = time.newThreads(name);
    return new BlockingWork(
        work -> threads.newThread(() -> ScopedValue.where(URGENT, true).run(work)), name, loop);
  }

  static boolean isUrgent() {
    return URGENT.isBound();
  }
}

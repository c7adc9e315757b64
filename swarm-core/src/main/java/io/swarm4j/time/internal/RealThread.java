package io.swarm4j.time.internal;

import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;

/**
 * A daemon thread that knows the {@link Time} that has created it. Each swarm and node has its own
 * {@code RealTime} by default, so this tells their threads apart even if their names are alike.
 */
public final class RealThread extends Thread {
  private final Time creator;

  public RealThread(Time creator, ThreadGroup group, Runnable task, String name) {
    super(group, task, name);
    this.creator = creator;
    setDaemon(true);
  }

  /**
   * Checks whether the calling thread belongs to a component.
   *
   * @param time the component's source of threads. Another implementation than {@code RealTime}
   *     does not mark its threads, so only the name counts then
   * @param prefix the prefix of the names of the component's threads
   */
  public static boolean isCurrentOf(Time time, String prefix) {
    Thread current = Thread.currentThread();
    return current.getName().startsWith(prefix)
        && (!(time instanceof RealTime)
            || (current instanceof RealThread own && own.creator == time));
  }
}

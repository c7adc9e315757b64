package io.swarm4j.internal.api;

import io.swarm4j.Swarm;
import io.swarm4j.internal.Host;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.View;

/** Reads the facts about jobs and workers that metrics need. No method blocks or needs a leader. */
public final class WorkerReadings {
  private WorkerReadings() {}

  /** Returns the number of calls that wait in a job's queue, as far as this process knows. */
  public static int waitingCalls(Swarm swarm, ServiceId id) {
    View view = swarm.knownView();
    Service job = view.service(id);
    return job == null ? 0 : CallQueue.waiting(view, job, host(swarm).now());
  }

  /**
   * Checks whether this process has a leader. Without a leader, its copy of the state can list a
   * task as running long after the task's lease has ended.
   */
  public static boolean isCurrent(Swarm swarm) {
    try {
      return host(swarm).state().isLed();
    } catch (SwarmException noManager) {
      return false;
    }
  }

  private static Host host(Swarm swarm) {
    return ((JobsApi) swarm.jobs()).host();
  }
}

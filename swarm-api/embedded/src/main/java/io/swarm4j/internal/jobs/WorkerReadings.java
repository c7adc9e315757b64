package io.swarm4j.internal.jobs;

import io.swarm4j.JobQueue;
import io.swarm4j.Swarm;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.queue.QueueReport;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.queue.CallTickets;
import java.util.List;

/** Reads the facts about jobs and workers that metrics need. No method blocks or needs a leader. */
public final class WorkerReadings {
  private WorkerReadings() {}

  /** Returns the number of calls that wait in a job's queue, as far as this process knows. */
  public static int waitingCalls(Swarm swarm, ServiceId id) {
    View view = swarm.knownView();
    Service job = view.service(id);
    return job == null ? 0 : CallTickets.waiting(view, job, host(swarm).now());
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

  /** Returns the summary of one job's enqueued requests. */
  public static JobQueue queue(Swarm swarm, String scope, String job) {
    Host host = host(swarm);
    return QueueReport.summary(
        swarm.knownView().in(scope), job, host.now(), host.chain().eligibility());
  }

  /** Returns the summaries of a scope's queues that are not empty. */
  public static List<JobQueue> queues(Swarm swarm, String scope) {
    Host host = host(swarm);
    return QueueReport.summaries(
        swarm.knownView().in(scope), host.now(), host.chain().eligibility());
  }

  private static Host host(Swarm swarm) {
    return ((JobsApi) swarm.jobs()).host();
  }
}

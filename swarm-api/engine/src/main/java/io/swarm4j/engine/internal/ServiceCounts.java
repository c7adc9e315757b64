package io.swarm4j.engine.internal;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;

/**
 * Computes the Engine API's {@code ServiceStatus}, which has the running, desired and completed
 * task counts of a service.
 */
public final class ServiceCounts {
  private ServiceCounts() {}

  /**
   * Counts the tasks of a service as Docker does. A task on a lost node counts as running while its
   * last reported state is running, even if the task should shut down.
   */
  public static ObjectNode of(Service service, View view) {
    int running = 0;
    int desired = 0;
    int complete = 0;
    int iteration = service.job() == null ? 0 : service.job().iteration();
    for (Task task : view.tasksOf(service.id())) {
      boolean current = !service.spec().mode().isJob() || task.iteration() == iteration;
      if (task.state() == TaskState.RUNNING && current) {
        running++;
      }
      if (!task.desiredState().isAfter(TaskState.COMPLETE) && current) {
        desired += task.state().isTerminal() ? 0 : 1;
      }
      complete += task.state() == TaskState.COMPLETE && current ? 1 : 0;
    }
    switch (service.spec().mode()) {
      case ServiceMode.Replicated replicated -> desired = replicated.replicas();
      // Reports the job's concurrency limit as the desired count, even after the job has completed.
      case ServiceMode.ReplicatedJob job -> desired = job.maxConcurrent();
      case ServiceMode.Global _, ServiceMode.GlobalJob _ -> {}
    }
    return Json.object()
        .put("RunningTasks", running)
        .put("DesiredTasks", desired)
        .put("CompletedTasks", complete);
  }
}

package io.swarm4j.internal.services;

import io.swarm4j.Convergence;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.runtime.ApplicationEngine.Survey;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.EndCause;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.orchestrator.internal.OutdatedTasks;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.util.List;
import java.util.function.Predicate;

/**
 * Starts the ended services of a compose file again, as {@code docker compose up} does, and keeps a
 * wait from taking a stopped service for a completed one.
 *
 * <p>A slot is started in the same way as by {@code docker start}. Its last task loses its result,
 * and the orchestrator then refills the slot. The service's other replicas are not affected.
 */
public final class EndedServices {

  private static final String STARTED = "a deployment has started the service again";

  private EndedServices() {}

  /** Checks whether these rules apply to a service. */
  public static boolean includes(Host host, ServiceSpec spec) {
    return ComposeProject.includes(spec)
        && !spec.mode().isJob()
        && host.options().usesDocker()
        && !isProgram(host, spec);
  }

  /** Checks whether a program or Java code stands for the image of a service. */
  public static boolean isProgram(Host host, ServiceSpec spec) {
    String image = ImageSupport.normalized(spec.task().container().image());
    return ImageSupport.best(host.whole().known().nodes(), _ -> true, image)
        == ImageSupport.REGISTERED;
  }

  /** Checks whether any node of the swarm has a container engine. */
  public static boolean hasEngine(Host host) {
    return !host.options().containers().isEmpty()
        || host.whole().known().nodes().stream()
            .anyMatch(node ->
                node.description()
                    .plugins()
                    .contains(new NodeDescription.Plugin("Network", "bridge")));
  }

  /** Checks whether the engine shows the end of a task that the state still takes for running. */
  public static boolean hasEnded(Task task, Survey survey) {
    boolean hasStarted = task.state() == TaskState.RUNNING || task.status().container() != null;
    return !survey.running().contains(task.id())
        && (hasStarted || survey.exited().contains(task.id()));
  }

  /** Checks whether the orchestrator has applied the restart policy to a task that has ended. */
  public static boolean isSettled(View view, TaskId id) {
    Task task = view.task(id);
    Service service = task == null ? null : view.service(task.serviceId());
    return task == null
        || service == null
        || !task.isDesiredAlive()
        || (task.state().isTerminal() && ServiceWrites.isPaused(service));
  }

  /**
   * Starts the slots of a service that have ended for good.
   *
   * @param chosen selects among the last tasks of those slots
   */
  public static void start(Transaction tx, Service service, Predicate<Task> chosen) {
    for (Task last : lastOfEndedSlots(tx, service)) {
      NodeId node = last.nodeId();
      if (node != null && chosen.test(last) && !hasDoneItsWork(tx, service, last)) {
        tx.put(last.withStatus(TaskEnds.withoutResult(last.status(), node, STARTED)));
      }
    }
  }

  /** Resumes a paused update, which Compose does not have, unless the file configures updates. */
  public static void resume(Transaction tx, Service service) {
    if (service.spec().update() == null && service.hold() == null) {
      ServiceWrites.update(tx, service, service.spec());
    }
  }

  private static List<Task> lastOfEndedSlots(State state, Service service) {
    return state.slotsOf(service.id()).stream()
        .map(slot -> state.tasksIn(service.id(), slot))
        .filter(tasks -> tasks.stream().noneMatch(Task::isDesiredAlive))
        .map(Takeovers::last)
        .filter(last -> last.desiredState() == TaskState.SHUTDOWN && TaskEnds.keepsResult(last))
        .filter(last -> !OutdatedTasks.isOutdated(state, service, last))
        .toList();
  }

  /** Checks whether a task has exited with 0, and another service awaits that completion. */
  private static boolean hasDoneItsWork(State state, Service service, Task last) {
    return last.state() == TaskState.COMPLETE
        && TaskEnds.cause(last) != EndCause.OTHER_CLIENT
        && isAwaited(state, service);
  }

  /** Checks whether a service has ended, and no deployment starts it because its file lacks it. */
  public static boolean isEndedLeftover(Host host, Service service) {
    View view = host.known();
    return host.deployments().isLeftover(service.id())
        && includes(host, service.spec())
        && view.tasksOf(service.id()).stream().noneMatch(Task::isDesiredAlive)
        && !lastOfEndedSlots(view, service).isEmpty();
  }

  /** Checks whether the wait for a stack must last until a service has completed. */
  public static boolean mustComplete(Host host, Service service) {
    return includes(host, service.spec())
        && service.spec().task().effectiveRestart().condition() != RestartCondition.ANY
        && isAwaited(host.known(), service);
  }

  private static boolean isAwaited(State state, Service service) {
    return state.in(service.scope()).services().stream()
        .filter(other -> !other.isRemoved())
        .flatMap(other -> other.spec().task().dependsOn().stream())
        .anyMatch(dependency ->
            dependency.condition() == Dependency.DependencyCondition.COMPLETED
                && dependency.service().equalsIgnoreCase(service.name()));
  }

  /** Returns the outcome of a wait for a service that would otherwise count as converged. */
  static Convergence judge(View view, Convergence.Converged converged) {
    Service service = converged.service();
    for (Task last : lastOfEndedSlots(view, service)) {
      EndCause cause = TaskEnds.cause(last);
      if (cause != EndCause.ITSELF && !hasDoneItsWork(view, service, last)) {
        String how =
            cause == EndCause.OTHER_CLIENT
                ? " was stopped by another client of the engine"
                : " has ended while no node was watching, and may have been stopped";
        return new Convergence.Paused(
            service, view.nameOf(last) + how + "; deploy the stack again to start it", List.of());
      }
    }
    return converged;
  }

  /**
   * Turns a success into a failure if the service publishes a port, but all its tasks have exited
   * for good. Nothing would answer on that port.
   */
  static Convergence requireServing(View view, Convergence.Converged converged) {
    Service service = converged.service();
    boolean hasExited =
        converged.tasks() == 0
            && !service.spec().mode().isJob()
            && !service.spec().endpoint().ports().isEmpty()
            && !lastOfEndedSlots(view, service).isEmpty()
            && !isAwaited(view, service);
    return hasExited
        ? new Convergence.Paused(
            service,
            "it publishes a port, but has exited with code 0 and is not restarted; keep its program"
                + " running, or remove the port",
            List.of())
        : converged;
  }
}

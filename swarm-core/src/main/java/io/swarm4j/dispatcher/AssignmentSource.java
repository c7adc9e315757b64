package io.swarm4j.dispatcher;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskContext.TaskFile.Kind;
import io.swarm4j.agent.protocol.Assignment;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Network;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.store.VersionedNames;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Puts together what a node needs to run a task, and nothing beyond that. */
final class AssignmentSource {
  private AssignmentSource() {}

  static Assignment of(View view, Task task) {
    ServiceSpec spec = withParameters(view, task, view.specOf(task));
    if (!task.isDesiredAlive()) {
      spec = withStopGrace(spec, view.stopGraceOf(task));
    }
    Scope scope = task.scope().isEmpty() ? null : view.scopeNamed(task.scope());
    return new Assignment(
        task,
        spec,
        view.nameOf(task),
        files(view, task, spec.task().container()),
        task.isDesiredAlive() ? networks(view, task) : List.of(),
        scope == null ? null : scope.id());
  }

  private static List<Network> networks(View view, Task task) {
    return task.attachments().stream()
        .map(Attachment::network)
        .distinct()
        .map(view::network)
        .filter(Objects::nonNull)
        .toList();
  }

  private static ServiceSpec withStopGrace(ServiceSpec spec, Duration grace) {
    ContainerSpec container = spec.task().container();
    return container.effectiveStopGrace().equals(grace)
        ? spec
        : spec.withTask(spec.task().withContainer(container.withStopGracePeriod(grace)));
  }

  /** The spec with the parameters of the task's run, if it is one of a job, as variables. */
  private static ServiceSpec withParameters(View view, Task task, ServiceSpec spec) {
    Service service = view.service(task.serviceId());
    JobStatus job = service == null ? null : service.job();
    JobRun run = job == null ? null : job.run(task.iteration());
    Map<String, String> parameters = JobVariables.of(spec, run);
    if (parameters.isEmpty()) {
      return spec;
    }
    ContainerSpec container = spec.task().container();
    Map<String, String> env = new TreeMap<>(container.env());
    env.putAll(parameters);
    return spec.withTask(spec.task().withContainer(container.withEnv(env)));
  }

  /**
   * The files of a task; of one that was told to start long ago only those that may change while it
   * runs.
   */
  private static List<TaskFile> files(View view, Task task, ContainerSpec container) {
    if (!task.isDesiredAlive()
        || (container.secrets().isEmpty() && container.configs().isEmpty())) {
      return List.of();
    }
    boolean started = !task.state().isBefore(TaskState.STARTING);
    List<TaskFile> files = new ArrayList<>();
    for (PayloadReference reference : container.payloads()) {
      VersionedPayload payload = VersionedNames.payload(view.in(task.scope()), reference);
      if (payload != null && (!started || reference.onChange().reachesRunningTasks())) {
        files.add(
            new TaskFile(
                reference.isSecret() ? Kind.SECRET : Kind.CONFIG,
                reference.file(),
                payload.data(),
                payload.templated(),
                payload.which(),
                reference.onChange()));
      }
    }
    return files;
  }

  /**
   * Whether its node may know of it: one that is bound to a node still has to be assigned to it.
   */
  private static boolean isWithItsNode(Task task) {
    return task.holdsNode() && !task.state().isBefore(TaskState.ASSIGNED);
  }

  /** Tasks on nodes whose running files a new version of a secret or config replaces. */
  static List<Task> refreshedBy(View view, PayloadVersion news) {
    Predicate<ServiceSpec> follows =
        spec ->
            spec.task().container().payloads().stream()
                .anyMatch(each -> each.onChange().reachesRunningTasks() && each.follows(news));
    List<Task> tasks = new ArrayList<>();
    for (Service service : view.services()) {
      if (follows.test(service.spec())
          || service.history().stream().anyMatch(earlier -> follows.test(earlier.spec()))) {
        view.tasksOf(service.id()).stream()
            .filter(task -> task.isDesiredAlive() && isWithItsNode(task))
            .filter(task -> follows.test(view.specOf(task)))
            .forEach(tasks::add);
      }
    }
    return tasks;
  }
}

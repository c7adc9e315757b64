package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.agent.TaskContext.TaskFile.Kind;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Network;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.ChangePolicies;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ScopeLogins;
import io.swarm4j.store.internal.ScopePolicies;
import io.swarm4j.store.internal.VersionedNames;
import io.swarm4j.volume.internal.SingleWriters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link Assignment} of a task from the state: the task with its spec, networks, secrets
 * and configs. A node receives only the data that it needs to run the task. This class is
 * stateless, and {@link AssignmentRouter} calls it on the manager's loop.
 */
final class AssignmentSource {

  private AssignmentSource() {}

  static Assignment of(View view, Task task, @Nullable Payload volumes) {
    ServiceSpec spec =
        SingleWriters.withUsedMounts(view, task, withParameters(view, task, view.specOf(task)));
    Service service = view.service(task.serviceId());
    spec =
        VolumeSharing.assigned(spec, service == null ? spec : service.spec(), view.cluster().id());
    if (!task.isDesiredAlive()) {
      spec = withStopGrace(spec, view.stopGraceOf(task));
    }
    spec = ScopeLogins.completed(view, task.scope(), spec);
    Scope scope = task.scope().isEmpty() ? null : view.scopeNamed(task.scope());
    return new Assignment(
        task,
        spec,
        view.nameOf(task),
        files(
            view,
            task,
            spec.task().container(),
            (service == null ? spec : service.spec()).task().container()),
        task.isDesiredAlive() ? networks(view, task) : List.of(),
        scope == null ? null : scope.id(),
        scope != null && ScopePolicies.checksImages(view, scope.name()),
        volumes);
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

  /**
   * Adds the parameters of a job run to the spec as environment variables. Returns the spec
   * unchanged if the task's run has no parameters.
   */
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
    // The start time is part of the run's idempotency key.
    if (run != null && WorkerLabels.isWorker(spec)) {
      env.put(JobVariables.STARTED, run.startedAt().toString());
    }
    return spec.withTask(spec.task().withContainer(container.withEnv(env)));
  }

  /**
   * Returns the secret and config files that the leader sends to a task's node. Once the task has
   * started, the result omits the files that cannot be updated in a running task.
   */
  private static List<TaskFile> files(
      View view, Task task, ContainerSpec container, ContainerSpec current) {
    if (!task.isDesiredAlive()
        || (container.secrets().isEmpty() && container.configs().isEmpty())) {
      return List.of();
    }
    boolean started = !task.state().isBefore(TaskState.STARTING);
    List<TaskFile> files = new ArrayList<>();
    for (PayloadReference reference : container.payloads()) {
      VersionedPayload payload = VersionedNames.payload(view.in(task.scope()), reference);
      ChangePolicy policy =
          started ? ChangePolicies.effective(reference, current) : reference.onChange();
      if (payload != null && (!started || policy.reachesRunningTasks())) {
        files.add(
            new TaskFile(
                reference.isSecret() ? Kind.SECRET : Kind.CONFIG,
                reference.file(),
                payload.data(),
                payload.templated(),
                payload.which(),
                policy));
      }
    }
    return files;
  }

  /**
   * Checks whether a task has been handed to its node and has not terminated. A node id alone is
   * not enough, because a task can have one before it reaches the state ASSIGNED. The node does not
   * know the task until then.
   */
  private static boolean isAssignedToNode(Task task) {
    return task.holdsNode() && !task.state().isBefore(TaskState.ASSIGNED);
  }

  /**
   * Returns the assigned tasks whose files must be updated in place for a new version of a secret
   * or config.
   */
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
            .filter(task -> task.isDesiredAlive() && isAssignedToNode(task))
            .filter(task -> follows.test(view.specOf(task)))
            .forEach(tasks::add);
      }
    }
    return tasks;
  }
}

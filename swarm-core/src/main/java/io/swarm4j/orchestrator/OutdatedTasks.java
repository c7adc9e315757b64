package io.swarm4j.orchestrator;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.store.State;
import io.swarm4j.store.VersionedNames;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Tells which tasks a service's current spec asks to replace: those whose task or endpoint spec
 * differs, unless only the placement does, their node satisfies the new one, and it demands nothing
 * new with regard to other tasks. Replicas, labels and policies replace nothing, nor do defaults
 * that are spelled out. Tasks of an earlier spec are also replaced if they have an older version of
 * a secret or config than they are to restart for.
 */
public final class OutdatedTasks {
  private OutdatedTasks() {}

  /** Whether {@code task} is to be replaced by one with the spec that its slot is to run. */
  public static boolean isOutdated(State state, Service service, Task task) {
    return differs(state, service.forSlot(task.slot()), task);
  }

  private static boolean differs(State state, Service service, Task task) {
    if (task.specVersion() == service.specVersion()) {
      return false;
    }
    ServiceSpec old = service.specAt(task.specVersion());
    ServiceSpec now = service.spec();
    if (old == null) {
      return true;
    }
    TaskSpec oldTask = old.task();
    TaskSpec newTask = now.task();
    if (hasOldPayload(state, newTask.container(), task)) {
      return true;
    }
    if (oldTask == newTask && old.endpoint() == now.endpoint()) {
      return false;
    }
    if (!old.endpoint().equals(now.endpoint())) {
      return true;
    }
    if (oldTask.equals(newTask)) {
      return false;
    }
    if (isEnvUnknown(service, task) && isEnvSpecial(newTask.container())) {
      oldTask = withEnv(service, oldTask);
      if (oldTask.equals(newTask)) {
        return false;
      }
    }
    if (!runsTheSame(oldTask, newTask) || task.nodeId() == null) {
      return true;
    }
    Node node = state.node(task.nodeId());
    return node == null
        || !newTask.placement().allows(node)
        || newTask.placement().demandsMoreThan(oldTask.placement())
        || isOneTooMany(state, service, task, node);
  }

  /**
   * Whether a task has an older version of a secret or config in place than a new task would have,
   * and its service asks for a restart then: as after the rollback of a release that was to bring
   * the new version.
   */
  private static boolean hasOldPayload(State state, ContainerSpec spec, Task task) {
    for (PayloadReference reference : spec.payloads()) {
      if (reference.onChange() == ChangePolicy.RESTART) {
        VersionedPayload latest = VersionedNames.payload(state.in(task.scope()), reference);
        if (latest != null && lacks(task, reference, latest)) {
          return true;
        }
      }
    }
    return false;
  }

  /** A task tells its versions when it starts; one that waits may have got older ones by now. */
  private static boolean lacks(Task task, PayloadReference reference, VersionedPayload latest) {
    ContainerStatus container = task.status().container();
    return container == null
        ? task.holdsNode() && latest.meta().version() > task.generation()
        : container.payloads().stream()
            .anyMatch(old -> reference.follows(old) && old.version() < latest.which().version());
  }

  private static boolean isEnvUnknown(Service service, Task task) {
    return service.envKnownFrom() == 0 || task.specVersion() < service.envKnownFrom();
  }

  private static boolean isEnvSpecial(ContainerSpec spec) {
    return !spec.hiddenEnv().isEmpty() || !spec.envOrder().isEmpty();
  }

  /**
   * A spec of version 0.1.0 with what that left out of the environment, as the first later spec has
   * it that says something.
   */
  private static TaskSpec withEnv(Service service, TaskSpec old) {
    ContainerSpec first = service.spec().task().container();
    for (SpecRevision revision : service.history()) { // newest first
      ContainerSpec earlier = revision.spec().task().container();
      if (revision.version() >= service.envKnownFrom() && isEnvSpecial(earlier)) {
        first = earlier;
      }
    }
    List<String> hidden = first.hiddenEnv();
    List<String> order = first.envOrder();
    return old.withContainer(old.container().with(spec -> spec.hiddenEnv(hidden).envOrder(order)));
  }

  /** Whether the limit for each node leaves no place for a task beside others that come first. */
  private static boolean isOneTooMany(State state, Service service, Task task, Node node) {
    int limit = service.spec().task().placement().maxReplicasPerNode();
    return limit > 0
        && !task.state().isTerminal()
        && state.tasksOn(node.id()).stream()
                .filter(other -> other.serviceId().equals(service.id()) && other.isDesiredAlive())
                .filter(other -> !other.state().isBefore(TaskState.ASSIGNED))
                .filter(
                    other ->
                        other.specVersion() == service.specVersion()
                            || other.slot().compareTo(task.slot()) < 0)
                .count()
            >= limit;
  }

  /** Whether a change of the spec replaces no task, wherever it runs. */
  static boolean isOfSameRelease(ServiceSpec old, ServiceSpec now) {
    return old.endpoint().equals(now.endpoint())
        && old.task().placement().equals(now.task().placement())
        && runsTheSame(old.task(), now.task());
  }

  /**
   * Whether tasks of both specs run the same in the same way, wherever that is. It is asked for
   * each task: specs, which check themselves, are made only where nothing cheaper tells.
   */
  private static boolean runsTheSame(TaskSpec old, TaskSpec now) {
    RestartPolicy restart = now.effectiveRestart();
    return old.forceUpdate() == now.forceUpdate()
        && runsTheSame(old.container(), now.container())
        && old.effectiveRestart().equals(restart)
        && old.withContainer(now.container())
            .withPlacement(now.placement())
            .withRestart(restart)
            .equals(now.withRestart(restart));
  }

  private static boolean runsTheSame(ContainerSpec old, ContainerSpec now) {
    Duration grace = now.effectiveStopGrace();
    return old.equals(now)
        || (!Objects.equals(old.stopGracePeriod(), now.stopGracePeriod())
            && old.effectiveStopGrace().equals(grace)
            && old.withStopGracePeriod(grace).equals(now.withStopGracePeriod(grace)));
  }
}

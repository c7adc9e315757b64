package io.swarm4j.orchestrator.internal;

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
import io.swarm4j.model.internal.ChangePolicies;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VersionedNames;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Determines which tasks must be replaced after a service's spec has changed.
 *
 * <p>A task is outdated if its task spec or endpoint spec differs from the current one. If only the
 * placement differs, the task is kept on two conditions. Its node must satisfy the new placement,
 * and the new placement must not add a required affinity rule or topology limit. Changing the
 * replicas, labels or policies replaces no task, except for the labels that fence tasks. Nor does
 * setting a field explicitly to its default value, changing whether the image is pulled, or
 * changing a {@link ChangePolicy}.
 *
 * <p>A task of an earlier spec is also outdated if it has an old version of a secret or config
 * whose change policy is {@code RESTART}.
 */
public final class OutdatedTasks {
  private OutdatedTasks() {}

  /**
   * Checks whether {@code task} must be replaced by a task with the spec that currently applies to
   * its slot.
   */
  public static boolean isOutdated(State state, Service service, Task task) {
    return differs(state, service.forSlot(task.slot()), task);
  }

  @SuppressWarnings("ReferenceEquality") // Identity is a fast path.
  private static boolean differs(State state, Service service, Task task) {
    if (task.specVersion() == service.specVersion()) {
      return false;
    }
    ServiceSpec old = service.specAt(task.specVersion());
    ServiceSpec now = service.spec();
    if (old == null || !FenceLabels.fenceAlike(old, now)) {
      return true;
    }
    TaskSpec oldTask = old.task();
    TaskSpec newTask = now.task();
    if (hasOldPayload(state, oldTask.container(), newTask.container(), task)) {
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
    // The scheduler checks a pinned task against the limit of the task's own spec.
    return node == null
        || (task.state().isBefore(TaskState.ASSIGNED)
            && oldTask.placement().maxReplicasPerNode() > 0
            && newTask.placement().maxReplicasPerNode() != oldTask.placement().maxReplicasPerNode())
        || !newTask.placement().allows(node)
        || newTask.placement().demandsMoreThan(oldTask.placement())
        || isOneTooMany(state, service, task, node);
  }

  /**
   * Checks whether a task has an outdated version of a secret or config whose change policy is
   * {@code RESTART}. This happens, for example, if the update that was to deliver the new version
   * has been rolled back.
   */
  private static boolean hasOldPayload(
      State state, ContainerSpec own, ContainerSpec current, Task task) {
    for (PayloadReference reference : own.payloads()) {
      if (task.state() != TaskState.COMPLETE
          && ChangePolicies.effective(reference, current) == ChangePolicy.RESTART) {
        VersionedPayload latest = VersionedNames.payload(state.in(task.scope()), reference);
        if (latest != null && lacks(task, reference, latest)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Checks whether a task may be using an older version of a secret or config than {@code latest}.
   * For a started task, this compares the versions that the task has reported. A task that is
   * assigned to a node but has not started has reported none. It is assumed to use an older version
   * if it was created before {@code latest} was stored.
   */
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
   * Returns a copy of an old task spec with the two fields that version 0.1.0 did not store: the
   * hidden environment variables and the order of the variables. Both are copied from the oldest of
   * the service's newer specs that sets them.
   */
  private static TaskSpec withEnv(Service service, TaskSpec old) {
    ContainerSpec first = service.spec().task().container();
    // Goes through the service's earlier specs from newest to oldest.
    for (SpecRevision revision : service.history()) {
      ContainerSpec earlier = revision.spec().task().container();
      if (revision.version() >= service.envKnownFrom() && isEnvSpecial(earlier)) {
        first = earlier;
      }
    }
    List<String> hidden = first.hiddenEnv();
    List<String> order = first.envOrder();
    return old.withContainer(old.container().with(spec -> spec.hiddenEnv(hidden).envOrder(order)));
  }

  /**
   * Checks whether a task must give way because its node would otherwise exceed the service's limit
   * of replicas per node. Two kinds of task count towards the limit ahead of this one: those with
   * the current spec, and those in lower slots.
   */
  private static boolean isOneTooMany(State state, Service service, Task task, Node node) {
    int limit = service.spec().task().placement().maxReplicasPerNode();
    return limit > 0
        && !task.state().isTerminal()
        && state.tasksOn(node.id()).stream()
                .filter(other -> other.serviceId().equals(service.id()) && other.isDesiredAlive())
                .filter(other -> !other.state().isBefore(TaskState.ASSIGNED))
                .filter(other ->
                    other.specVersion() == service.specVersion()
                        || other.slot().compareTo(task.slot()) < 0)
                .count()
            >= limit;
  }

  /**
   * Checks whether two service specs are so similar that updating from one to the other replaces no
   * task on any node.
   */
  static boolean isOfSameRelease(ServiceSpec old, ServiceSpec now) {
    return old.endpoint().equals(now.endpoint())
        && FenceLabels.fenceAlike(old, now)
        && old.task().placement().equals(now.task().placement())
        && runsTheSame(old.task(), now.task());
  }

  /**
   * Checks whether two task specs are equivalent apart from their placement. This runs for every
   * task, so the cheap comparisons come first. Creating a modified spec is expensive, because specs
   * validate themselves.
   */
  public static boolean runsTheSame(TaskSpec old, TaskSpec now) {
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
    return old.equals(now) || runsAlike(ChangePolicies.reset(old), ChangePolicies.reset(now));
  }

  private static boolean runsAlike(ContainerSpec old, ContainerSpec now) {
    Duration grace = now.effectiveStopGrace();
    return old.equals(now)
        || ((!Objects.equals(old.stopGracePeriod(), now.stopGracePeriod())
                || !Objects.equals(old.pull(), now.pull()))
            && old.effectiveStopGrace().equals(grace)
            && old.withStopGracePeriod(now.stopGracePeriod()).withPull(now.pull()).equals(now));
  }
}

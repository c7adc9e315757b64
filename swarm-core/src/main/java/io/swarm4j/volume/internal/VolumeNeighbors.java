package io.swarm4j.volume.internal;

import io.swarm4j.agent.internal.DataRemedies;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services that have a say in where new volumes are created. A <em>neighbor</em> mounts one of
 * those volumes, or another new volume of a neighbor. Services with a record for each node are no
 * neighbors, because they need not meet anybody.
 *
 * @param constrained the specs of the neighbors that have constraints
 * @param existing a volume that a neighbor needs beside the new ones, or null
 * @param preferred the node of a neighbor's task that has yet to be told to start, or null
 */
public record VolumeNeighbors(
    String volume,
    List<ServiceSpec> constrained,
    @Nullable Volume existing,
    @Nullable NodeId preferred) {
  /** The longest expected pause between two services of one {@code docker stack deploy}. */
  private static final Duration DEPLOYMENT_PAUSE = Duration.ofSeconds(3);

  private static final Duration MAX_DEPLOYMENT = Duration.ofMinutes(1);

  /** Finds the neighbors of the volumes that one slot will create. */
  static VolumeNeighbors of(State state, List<VolumeName> fresh) {
    VolumeName first = fresh.getFirst();
    Queue<String> open = new ArrayDeque<>();
    Set<String> seen = new HashSet<>();
    fresh.stream()
        .filter(name -> !name.isPerNode() && seen.add(name.source()))
        .forEach(name -> open.add(name.source()));
    Set<List<Object>> visited = new HashSet<>();
    List<ServiceSpec> constrained = new ArrayList<>();
    Volume existing = null;
    NodeId preferred = null;
    while (!open.isEmpty()) {
      for (Mounter mounter : Mounter.of(state, first.scope(), open.remove())) {
        Service service = mounter.service();
        if (service.spec().mode().isGlobal()
            || !visited.add(List.of(service.id(), mounter.slot()))) {
          continue;
        }
        preferred = preferred != null ? preferred : nodeOfWaitingTask(state, mounter, first);
        List<VolumeName> names =
            service.id().equals(first.service().id()) ? List.of() : mounter.names();
        if (names.isEmpty() || names.getFirst().isPerNode()) {
          continue;
        }
        if (!service.spec().task().placement().constraints().isEmpty()) {
          constrained.add(service.spec());
        }
        // The search ends at the first volume that exists, whose node decides.
        for (Iterator<VolumeName> rest = names.iterator(); rest.hasNext() && existing == null; ) {
          VolumeName name = rest.next();
          if (seen.add(name.source()) && VolumeClaims.canRecord(state, name)) {
            List<Volume> current = VolumeClaims.current(state, name);
            existing = current.size() == 1 ? current.getFirst() : null;
            if (current.isEmpty() && !name.isFolder()) {
              open.add(name.source());
            }
          }
        }
      }
    }
    return new VolumeNeighbors(first.source(), constrained, existing, preferred);
  }

  private static @Nullable NodeId nodeOfWaitingTask(
      State state, Mounter mounter, VolumeName asking) {
    if (mounter.service().id().equals(asking.service().id())
        && mounter.slot().equals(asking.slot())) {
      return null;
    }
    return state.tasksIn(mounter.service().id(), mounter.slot()).stream()
        .filter(task ->
            task.desiredState() == TaskState.READY
                && !task.state().isBefore(TaskState.ASSIGNED)
                && task.holdsNode())
        .map(Task::nodeId)
        .findFirst()
        .orElse(null);
  }

  boolean restrict() {
    return existing != null || !constrained.isEmpty();
  }

  boolean allow(Node node) {
    return constrained.stream().allMatch(spec -> DataPolicies.allows(spec, node));
  }

  /** Names the constraints that leave no node for the volume of a task with the given spec. */
  String conflict(ServiceSpec own) {
    return "no node for volume "
        + volume
        + " satisfies "
        + Stream.concat(Stream.of(own), constrained.stream())
            .filter(spec -> !spec.task().placement().constraints().isEmpty())
            .map(spec -> DataRemedies.constraints(spec, spec.task().placement().constraints()))
            .distinct()
            .collect(Collectors.joining(" and "));
  }

  /**
   * Checks whether a task with only new volumes should wait for the rest of its stack. The docker
   * CLI creates the services one by one, and a later service may need the volumes on another node.
   */
  public static boolean awaitsStack(Transaction tx, Task task) {
    Service service = tx.service(task.serviceId());
    if (service == null
        || task.takeover() != null
        || !isWithin(tx, service, MAX_DEPLOYMENT)
        || !isOfStackFile(service.spec())
        || tx.nodes().stream().map(Sites::of).distinct().limit(2).count() < 2) {
      return false;
    }
    String stack = service.spec().labels().get(Quota.NAMESPACE);
    boolean growing = false;
    for (Service other : tx.in(service.scope()).services()) {
      if (!other.isRemoved() && Objects.equals(stack, other.spec().labels().get(Quota.NAMESPACE))) {
        if (!other.id().equals(service.id())
            && other.meta().createdAt().equals(service.meta().createdAt())) {
          return false; // The stack was created in one transaction.
        }
        growing |= isWithin(tx, other, DEPLOYMENT_PAUSE);
      }
    }
    return growing;
  }

  /**
   * Checks whether a service stems from a stack file, and not from a program or a Compose project.
   */
  static boolean isOfStackFile(ServiceSpec spec) {
    return spec.labels().containsKey(Quota.NAMESPACE)
        && spec.labels().containsKey("com.docker.stack.image")
        && !ComposeProject.includes(spec);
  }

  private static boolean isWithin(Transaction tx, Service service, Duration age) {
    return Duration.between(service.meta().createdAt(), tx.now()).abs().compareTo(age) < 0;
  }
}

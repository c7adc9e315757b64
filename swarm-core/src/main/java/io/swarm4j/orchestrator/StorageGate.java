package io.swarm4j.orchestrator;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.SharedStorage;
import io.swarm4j.volume.internal.SingleWriters;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a task from starting while another task may write to the same storage, if either task is
 * declared as the single writer of that storage.
 *
 * <p>A task holds its storage from the order to run until it has terminated. The claim thus follows
 * from the stored tasks, and ends with them. Between two of its tasks, a single writer also keeps
 * its storage from jobs, undeclared writers and younger single writers, unless it waits for a
 * dependency.
 *
 * <p>Only tasks of one scope are compared, so that no tenant can block another. This class is
 * stateless.
 */
final class StorageGate {
  private static final Comparator<Service> OLDEST_FIRST =
      Comparator.comparing((Service service) -> service.meta().createdAt())
          .thenComparing(Service::name);

  private StorageGate() {}

  /** Returns a task for which {@code next} must wait, or null. */
  static @Nullable Task holder(State state, Task next) {
    if (!isContested(state, next)) {
      return null;
    }
    SharedStorage storage = SharedStorage.of(state, next);
    Predicate<Task> blocks =
        other ->
            !other.id().equals(next.id())
                && (mayWrite(other) || hasPrecedence(state, other, next))
                && storage.conflictsWith(SharedStorage.of(state, other));
    // A waiting task is checked in every turn, and usually still waits for the same task.
    Task known =
        next.status().reason() instanceof Reason.AwaitingPredecessor why
            ? state.task(why.predecessor())
            : null;
    if (known != null && known.scope().equals(next.scope()) && blocks.test(known)) {
      return known;
    }
    List<Service> rivals =
        storage.exclusive().isEmpty()
            ? SingleWriters.services(state)
            : state.in(next.scope()).services();
    return tasksOf(state, rivals, next.scope()).filter(blocks).findFirst().orElse(null);
  }

  /** Checks whether a task is a single writer, or writes to the storage of one. */
  static boolean isContested(State state, Task task) {
    ServiceSpec spec = state.specOf(task);
    if (spec.task().container().mounts().isEmpty()) {
      return false;
    }
    return FenceLabels.isSingleWriter(spec)
        || tasksOf(state, SingleWriters.services(state), task.scope())
            .filter(other -> other.isDesiredAlive() || !other.state().isTerminal())
            .anyMatch(
                other ->
                    SharedStorage.of(state, other).conflictsWith(SharedStorage.of(state, task)));
  }

  /** Checks whether a task of the service is a single writer and has not terminated. */
  static boolean hasSingleWriter(State state, Service service) {
    return service.history().stream()
            .anyMatch(revision -> FenceLabels.isSingleWriter(revision.spec()))
        && state.tasksOf(service.id()).stream()
            .anyMatch(task -> task.holdsNode() && FenceLabels.isSingleWriter(state.specOf(task)));
  }

  private static Stream<Task> tasksOf(State state, List<Service> services, String scope) {
    return services.stream()
        .filter(service -> service.scope().equals(scope))
        .flatMap(service -> state.tasksOf(service.id()).stream());
  }

  private static boolean mayWrite(Task task) {
    return !task.state().isTerminal() && !TaskWaits.wasNeverReleased(task);
  }

  private static boolean hasPrecedence(State state, Task other, Task next) {
    return other.isDesiredAlive()
        && !other.serviceId().equals(next.serviceId())
        && isLastingWriter(state.specOf(other))
        && Dependencies.unmet(state, other) == null
        && (!isLastingWriter(state.specOf(next))
            || OLDEST_FIRST.compare(
                    state.service(other.serviceId()), state.service(next.serviceId()))
                < 0);
  }

  private static boolean isLastingWriter(ServiceSpec spec) {
    return FenceLabels.isSingleWriter(spec) && !spec.mode().isJob();
  }

  /** Returns the status of a task that waits for {@code holder}. */
  static TaskStatus waiting(State state, Task task, Task holder) {
    Node node = holder.nodeId() == null ? null : state.node(holder.nodeId());
    String remedy;
    if (node != null
        && node.status().state() == Node.NodeState.DOWN
        && !state.specOf(holder).isFenced()) {
      remedy =
          ", which may still run on node "
              + node.hostname()
              + "; bring that node back, or switch it off and remove it";
    } else {
      remedy =
          holder.isDesiredAlive()
              ? "; stop that service, or mount the storage read-only"
              : ", which is stopping";
    }
    return task.status()
        .because(
            new Reason.AwaitingPredecessor(holder.id()),
            TaskWaits.STORAGE + state.nameOf(holder) + remedy);
  }
}

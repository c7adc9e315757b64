package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.FormerTexts;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.SharedStorage;
import io.swarm4j.volume.internal.SingleWriters;
import io.swarm4j.volume.internal.StorageClaims;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a task from starting while another task may write to the same storage, if either task is
 * declared as the single writer of that storage.
 *
 * <p>{@link StorageClaims} says which tasks may write. Between two of its tasks, a single writer
 * also keeps its storage from jobs, undeclared writers and younger single writers, unless it waits
 * for a dependency.
 *
 * <p>Only tasks of one scope are compared, so that no tenant can block another. This class is
 * stateless.
 */
final class StorageGate {
  private static final Comparator<Service> OLDEST_FIRST =
      Comparator.comparing((Service service) -> service.meta().createdAt())
          .thenComparing(Service::name);

  private static final String STOPPING = ", which is stopping";

  private StorageGate() {}

  /**
   * A task for which another task must wait.
   *
   * @param description the task's name, and what would end the wait
   */
  record Holder(TaskId task, String description) {}

  /** Returns a task for which {@code next} must wait, or null. */
  static @Nullable Holder holder(State state, Task next) {
    if (!isContested(state, next)) {
      return null;
    }
    SharedStorage storage = SharedStorage.of(state, next);
    Task stored = storedHolder(state, next, storage);
    if (stored != null) {
      return new Holder(stored.id(), state.nameOf(stored) + remedy(state, stored));
    }
    for (StorageClaims.Claim claim : StorageClaims.kept(state)) {
      Node node = state.node(claim.node());
      if (node != null
          && claim.scope().equals(next.scope())
          && storage.conflictsWith(claim.storage())) {
        return new Holder(claim.task(), claim.name() + (isDown(node) ? remedyFor(node) : STOPPING));
      }
    }
    return null;
  }

  private static @Nullable Task storedHolder(State state, Task next, SharedStorage storage) {
    Predicate<Task> blocks =
        other ->
            !other.id().equals(next.id())
                && (StorageClaims.mayWrite(state, other) || hasPrecedence(state, other, next))
                && storage.conflictsWith(SharedStorage.of(state, other));
    // A waiting task is checked in every turn, and usually still waits for the same task.
    Task known =
        next.status().reason() instanceof Reason.AwaitingStorage why
            ? state.task(why.holder())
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
            .anyMatch(other ->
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
  static TaskStatus waiting(Task task, Holder holder) {
    Reason reason = new Reason.AwaitingStorage(holder.task());
    return task.status().because(reason, FormerTexts.STORAGE + holder.description());
  }

  private static String remedy(State state, Task holder) {
    Node node = holder.nodeId() == null ? null : state.node(holder.nodeId());
    if (node != null && isDown(node) && !state.specOf(holder).isFenced()) {
      return remedyFor(node);
    }
    return holder.isDesiredAlive()
        ? "; stop that service, or mount the storage read-only"
        : STOPPING;
  }

  private static boolean isDown(Node node) {
    return node.status().state() == Node.NodeState.DOWN;
  }

  private static String remedyFor(Node down) {
    return ", which may still run on node "
        + down.hostname()
        + "; bring that node back, or switch it off and remove it";
  }
}

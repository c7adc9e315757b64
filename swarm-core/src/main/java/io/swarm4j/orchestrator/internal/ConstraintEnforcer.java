package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.MovePolicy.OnPlacementChange;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover.Cause;
import io.swarm4j.model.Task;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Moves tasks off an active node that no longer satisfies their placement constraints or a custom
 * filter, or no longer has the resources that they reserve. The service's {@link MovePolicy}
 * determines how the tasks move. {@link ToleratedTasks} handles the filters that do not evict
 * tasks.
 *
 * <p>Unlike Docker, this reconciler checks only tasks that were actually assigned. The task of a
 * global service that does not fit on a node therefore stays pending, instead of being rejected
 * repeatedly. It also changes only the desired state of an assigned task, and leaves the actual
 * state to the node.
 */
public final class ConstraintEnforcer implements Reconciler {
  static final String ERR = "assigned node no longer meets constraints";

  private final RestartSupervisor restarts;
  private boolean hasCheckedAllNodes;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private ToleratedTasks tolerated;

  public ConstraintEnforcer(RestartSupervisor restarts) {
    this.restarts = restarts;
  }

  @Override
  public void begin(Control control, Transaction tx) {
    tolerated = new ToleratedTasks(restarts, control);
    hasCheckedAllNodes = false; // The scheduler can be asked only after it has begun too.
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    if (!hasCheckedAllNodes) {
      hasCheckedAllNodes = true;
      tx.nodes().forEach(node -> enforce(tx, node));
    }
    for (Change change : changes) {
      if (change.after() instanceof Node after
          && change.before() instanceof Node before
          && concernsConstraints(before, after)) {
        Node present = tx.node(after.id());
        if (present != null) {
          enforce(tx, present);
        }
      } else if (change.after() instanceof Service after
          && change.before() instanceof Service before
          && before.stable().specVersion() != after.stable().specVersion()) {
        enforceFilters(tx, tx.service(after.id()));
      }
    }
  }

  /**
   * Moves the tasks that a custom filter rejects under the service's new spec. A filter can read
   * fields whose change starts no roll-out, such as labels.
   */
  private void enforceFilters(Transaction tx, @Nullable Service service) {
    if (service == null || service.isRemoved() || service.spec().mode().isJob()) {
      return;
    }
    ServiceSpec spec = service.stable().spec();
    Set<Node> rejected = new LinkedHashSet<>();
    for (Task task : tx.tasksOf(service.id())) {
      Node node = task.isDesiredAlive() ? PendingStarts.nodeOf(tx, task) : null;
      if (node != null
          && !restarts.placements().allows(spec, node)
          && !OutdatedTasks.isOutdated(tx, service, task)) {
        rejected.add(node);
      }
    }
    rejected.forEach(node -> enforce(tx, node));
  }

  private static boolean concernsConstraints(Node before, Node after) {
    return !Objects.equals(before.spec(), after.spec())
        || before.role() != after.role()
        || !before.description().equals(after.description())
        || !before.status().address().equals(after.status().address());
  }

  private void enforce(Transaction tx, Node node) {
    if (node.spec().availability() != Availability.ACTIVE) {
      return;
    }
    Remaining remaining = new Remaining(node.capacity());
    List<Task> tasks = tx.tasksOn(node.id());
    tasks.sort(
        Comparator.comparing((Task task) -> task.meta().createdAt()).thenComparing(Task::id));
    for (Task each : tasks) {
      // Read the task again, because moving an earlier task may have stopped this one.
      Task task = tx.task(each.id());
      if (task == null || !task.isDesiredAlive() || !NodeLoad.takesRoom(task)) {
        continue;
      }
      Service service = tx.service(task.serviceId());
      if (service == null || service.isRemoved()) {
        continue;
      }
      ServiceSpec spec = bindingSpec(tx, service, task);
      if (!restarts.placements().tolerates(spec, node)) {
        evict(tx, service, task, node, "no longer meets the constraints");
      } else if (!remaining.take(tx.specOf(task).task().resources().reserved(), task)) {
        evict(tx, service, task, node, "no longer has the reserved resources");
      } else if (!restarts.placements().allows(spec, node)) {
        tolerated.add(tx, task);
      }
    }
  }

  /**
   * Returns the spec whose placement a task must satisfy. This is normally the service's current
   * placement, even if the task was started under an earlier spec. A task that a roll-out has yet
   * to replace keeps its own placement, so that the roll-out decides when it stops.
   */
  static ServiceSpec bindingSpec(Transaction tx, Service service, Task task) {
    boolean awaited =
        ServiceWrites.isRollingOut(service) && OutdatedTasks.isOutdated(tx, service, task);
    return awaited ? tx.specOf(task) : service.forSlot(task.slot()).spec();
  }

  private void evict(Transaction tx, Service service, Task task, Node node, String what) {
    String detail = "node " + node.hostname() + " " + what;
    if (task.slot() instanceof SlotKey.OnNode
        && !restarts.placements().tolerates(service.stable().spec(), node)) {
      // Does not move this task, because a task of a global service cannot run on another node.
      // GlobalMoves stops the task instead.
      return;
    }
    if (MovePolicy.orDefault(service.spec().labels()).onPlacementChange()
        != OnPlacementChange.NEW_TASKS) {
      restarts.moves().leave(tx, service, task, new Moves.Departure(Cause.PLACEMENT, detail));
    }
  }

  @Override
  public void end() {}

  /** Tracks how much of a node's resources is left as tasks are counted against them. */
  private static final class Remaining {
    private long nanoCpus;
    private long memoryBytes;
    private final Map<String, Long> generic = new HashMap<>();

    Remaining(Resources total) {
      nanoCpus = total.nanoCpus();
      memoryBytes = total.memoryBytes();
      total
          .generic()
          .forEach(resource -> generic.merge(resource.kind(), amount(resource), Long::sum));
    }

    boolean take(Resources wanted, Task task) {
      boolean fits = wanted.nanoCpus() <= nanoCpus && wanted.memoryBytes() <= memoryBytes;
      for (GenericResource resource : task.assigned()) {
        fits &= generic.getOrDefault(resource.kind(), 0L) >= amount(resource);
      }
      if (fits) {
        nanoCpus -= wanted.nanoCpus();
        memoryBytes -= wanted.memoryBytes();
        task.assigned()
            .forEach(resource -> generic.merge(resource.kind(), -amount(resource), Long::sum));
      }
      return fits;
    }

    private static long amount(GenericResource resource) {
      return resource instanceof GenericResource.Discrete discrete ? discrete.count() : 1;
    }
  }
}

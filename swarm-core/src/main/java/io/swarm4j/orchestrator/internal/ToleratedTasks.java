package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.MovePolicy.OnPlacementChange;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover.Cause;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the tasks on nodes that a custom filter rejects without evicting their tasks. Such a
 * <em>tolerated</em> task moves as soon as that does no harm, and causes one warning if it must
 * stay.
 *
 * <p>This class owns the set of tolerated tasks, which a new leader rebuilds. It checks them
 * periodically, because almost any change can make room on another node. It runs on the leader's
 * loop.
 */
final class ToleratedTasks {
  private static final Logger LOG = LoggerFactory.getLogger(ConstraintEnforcer.class);
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private final RestartSupervisor restarts;
  private final Control control;
  private final Set<TaskId> tolerated = new LinkedHashSet<>();
  private final Set<TaskId> reported = new HashSet<>();

  ToleratedTasks(RestartSupervisor restarts, Control control) {
    this.restarts = restarts;
    this.control = control;
  }

  void add(Transaction tx, Task task) {
    if (check(tx, task.id()) && tolerated.add(task.id()) && tolerated.size() == 1) {
      control.after(PERIOD, this::checkAll);
    }
  }

  private void checkAll(Transaction tx) {
    tolerated.removeIf(id -> !check(tx, id));
    reported.retainAll(tolerated);
    if (!tolerated.isEmpty()) {
      control.after(PERIOD, this::checkAll);
    }
  }

  /** Moves a task or reports why it stays, and returns whether it is still a tolerated task. */
  private boolean check(Transaction tx, TaskId id) {
    Task task = tx.task(id);
    if (task == null || !task.isDesiredAlive() || task.state().isTerminal()) {
      return false;
    }
    Service service = tx.service(task.serviceId());
    Node node = PendingStarts.nodeOf(tx, task);
    if (service == null || service.isRemoved() || node == null) {
      return false;
    }
    ServiceSpec spec = ConstraintEnforcer.bindingSpec(tx, service, task);
    String filter = restarts.placements().rejectingFilter(spec, node);
    if (filter.isEmpty() || !restarts.placements().tolerates(spec, node)) {
      return false;
    }
    if (!task.status().isReady()
        || node.spec().availability() != Availability.ACTIVE
        || restarts.moves().isMoving(tx, task)
        || MovePolicy.orDefault(service.spec().labels()).onPlacementChange()
            == OnPlacementChange.NEW_TASKS) {
      return true;
    }
    String obstacle = obstacle(tx, restarts.placements(), service, task);
    if (obstacle.isEmpty()) {
      String detail = "node " + node.hostname() + " is rejected by the filter " + filter;
      restarts.moves().enqueue(tx, service, task, new Moves.Departure(Cause.PLACEMENT, detail));
    } else if (reported.add(id)) {
      LOG.warn(
          "task {} stays on node {}, which the filter {} rejects, because {}; to stop such tasks, return true from Filter.evictsTasks",
          tx.nameOf(task),
          node.hostname(),
          filter,
          obstacle);
    }
    return true;
  }

  /** Returns why a tolerated task cannot move now, or an empty string if it can. */
  private static String obstacle(
      Transaction tx, Placements placements, Service service, Task task) {
    if (hasData(tx, task)) {
      return "it has local data there";
    }
    return task.slot() instanceof SlotKey.OnNode
            || placements.firstWithRoom(
                    tx, ServiceWrites.forSuccessorOf(tx, service, task), tx.nodes(), List.of())
                == null
        ? "no other node takes it"
        : "";
  }

  /** Checks whether a task has a named local volume, or can write to a folder of its host. */
  static boolean hasData(Transaction tx, Task task) {
    return tx.specOf(task).task().container().mounts().stream()
        .anyMatch(mount ->
            mount.isLocalData() || (mount.type() == Mount.MountType.BIND && !mount.readOnly()));
  }
}

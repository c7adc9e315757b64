package io.swarm4j.sim;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.orchestrator.internal.OutdatedTasks;
import io.swarm4j.orchestrator.internal.Updater;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks what the managers report and decide about convergence against the tasks that actually run
 * on the simulated machines.
 *
 * <p>The checks tolerate what the managers cannot know yet. A task may have exited on a node that
 * still counts as connected, while its status report or the heartbeat timeout is still to come.
 */
final class ConvergenceInvariants {
  static final String AWAIT = "a service that has converged really runs";
  static final String UPDATE = "an update completes only once a task of it has run";
  static final String HANDOVER = "the old task serves until the new one listens";

  /**
   * An offset added to the current time when convergence is evaluated. It is so large that no task
   * counts as recently started, so the result depends on the state alone.
   */
  private static final Duration LATER = Duration.ofDays(1);

  private final SimulatedCluster cluster;
  private final BiConsumer<String, String> breach;

  /**
   * Maps each service to its latest roll-out that has started at least one new task. A roll-out is
   * identified by the time at which it began.
   */
  private final Map<ServiceId, Instant> startedRollouts = new HashMap<>();

  /**
   * Creates the checks for one swarm.
   *
   * @param breach receives the name of each violated invariant and a description of the violation
   */
  ConvergenceInvariants(SimulatedCluster cluster, BiConsumer<String, String> breach) {
    this.cluster = cluster;
    this.breach = breach;
  }

  void check(Commit commit) {
    View view = commit.after();
    Set<ServiceId> touched = new LinkedHashSet<>();
    for (Change change : commit.changes()) {
      switch (change.after()) {
        case Task task -> {
          touched.add(task.serviceId());
          noteStart(view, task);
          if (change.before() instanceof Task before
              && before.isDesiredAlive()
              && before.status().isServing()
              && !task.isDesiredAlive()) {
            checkHandover(view, task);
          }
        }
        case Service service -> {
          touched.add(service.id());
          if (isCompleted(service) && change.before() instanceof Service old && !isCompleted(old)) {
            checkUpdate(view, service);
          }
        }
        case Node node -> view.tasksOn(node.id()).forEach(task -> touched.add(task.serviceId()));
        case Cluster _,
            Config _,
            Network _,
            Scope _,
            Secret _,
            StoredRecord _,
            UsageAccount _,
            Volume _ -> {}
        case null -> {}
      }
    }
    touched.forEach(id -> checkAwait(view, view.service(id)));
  }

  void checkAll(View view) {
    view.services().forEach(service -> checkAwait(view, service));
  }

  private void checkAwait(View view, @Nullable Service service) {
    Instant later = cluster.time().now().plus(LATER);
    if (service == null
        || service.spec().mode().isJob()
        || !cluster.options().parts().isConverged(view, service, later)) {
      return;
    }
    for (Task task : view.tasksOf(service.id())) {
      String wrong = task.isDesiredAlive() ? describeMismatch(view, service, task) : "";
      if (!wrong.isEmpty()) {
        breach.accept(
            AWAIT, "service " + service.name() + " has converged, but task " + task.id() + wrong);
      }
    }
  }

  private String describeMismatch(View view, Service service, Task task) {
    SimulatedMachine machine = machineOf(task);
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    if (node == null || OutdatedTasks.isOutdated(view, service, task)) {
      return " has no node or has an outdated spec";
    } else if (machine == null) {
      return "";
    } else if (machine.runtime.isSilent(task.id())) {
      return " does not listen on its ports";
    } else if (machine.runtime.isRunning(task.id())) {
      return "";
    } else if (node.status().state() != NodeState.READY) {
      return " does not run on " + machine.name + ", which is " + node.status().state();
    }
    return machine.registered && !machine.runtime.has(task.id())
        ? " was lost in a restart of " + machine.name
        : "";
  }

  private static boolean isCompleted(Service service) {
    UpdateStatus status = service.updateStatus();
    return status != null
        && (status.state() == UpdateStatus.State.COMPLETED
            || status.state() == UpdateStatus.State.ROLLBACK_COMPLETED);
  }

  /**
   * Records that the service's current update has started at least one new task. The later check of
   * the completed update cannot rely on the state for this, because scaling down may have deleted
   * the task by then.
   */
  private void noteStart(View view, Task task) {
    Service service = view.service(task.serviceId());
    UpdateStatus update = service == null ? null : service.updateStatus();
    if (service != null
        && update != null
        && task.status().container() != null
        && !OutdatedTasks.isOutdated(view, service, task)) {
      startedRollouts.put(service.id(), update.startedAt());
    }
  }

  private void checkUpdate(View view, Service service) {
    if (Objects.requireNonNull(service.updateStatus())
        .startedAt()
        .equals(startedRollouts.get(service.id()))) {
      return;
    }
    // A task that has run under a changed placement counts as outdated once its node is removed.
    List<Task> tasks =
        view.tasksOf(service.id()).stream()
            .filter(task ->
                !OutdatedTasks.isOutdated(view, service, task)
                    || (task.state() == TaskState.ORPHANED && task.nodeId() == null))
            .toList();
    if (tasks.stream().anyMatch(Task::isDesiredAlive)
        && tasks.stream().allMatch(task -> task.status().container() == null)) {
      breach.accept(UPDATE, "no task of service " + service.name() + " has started");
    }
  }

  /**
   * Checks that a serving task is not told to stop before its replacement can take over. This
   * applies to start-first updates, and to global services whose placement has changed.
   */
  private void checkHandover(View view, Task old) {
    Service service = view.service(old.serviceId());
    Reason why = old.status().reason();
    if (service == null) {
      return;
    }
    List<Task> others = view.tasksOf(service.id()).stream().filter(Task::isDesiredAlive).toList();
    if (Updater.REPLACED.equals(why)) {
      for (Task next : others) {
        Takeover takeover = next.takeover();
        if (next.slot().equals(old.slot())
            && takeover != null
            && takeover.startsFirst()
            && next.generation() > old.generation()
            && !(next.status().reason() instanceof Reason.AwaitingPredecessor)
            && isSilent(next)) {
          breach.accept(
              HANDOVER,
              "task "
                  + old.id()
                  + " is stopped before its replacement "
                  + next.id()
                  + " listens on its ports");
        }
      }
    } else if (why instanceof Reason.ConstraintViolated
        && service.spec().mode().isGlobal()
        && MovePolicy.orDefault(service.spec().labels()).onPlacementChange()
            != MovePolicy.OnPlacementChange.AT_ONCE
        && others.stream().noneMatch(task -> task.state() == TaskState.RUNNING)
        && others.stream().anyMatch(task -> task.generation() == view.revision() && isNew(task))) {
      breach.accept(
          HANDOVER, "task " + old.id() + " is stopped before any of its replacements runs");
    }
  }

  private static boolean isNew(Task task) {
    return task.desiredState() == TaskState.RUNNING
        && task.status().reason() instanceof Reason.InProgress;
  }

  private boolean isSilent(Task task) {
    SimulatedMachine machine = machineOf(task);
    return machine != null && machine.runtime.isSilent(task.id());
  }

  private @Nullable SimulatedMachine machineOf(Task task) {
    String name = task.nodeId() == null ? null : cluster.machineOf(task.nodeId());
    return name == null ? null : cluster.machine(name);
  }
}

package io.swarm4j.sim;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.FormerLeases;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.network.internal.allocator.Allocator;
import io.swarm4j.orchestrator.internal.OutdatedTasks;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.RestartSupervisor;
import io.swarm4j.orchestrator.internal.ServiceOrchestrator;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.orchestrator.internal.TaskReaper;
import io.swarm4j.orchestrator.internal.Updater;
import io.swarm4j.scheduler.internal.Scheduler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.VersionedNames;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Bugs that are deliberately injected into the orchestrator, to check that the simulator detects
 * each of them.
 */
enum Defect {
  /** The addresses of ended tasks are never released. */
  FORGETS_TO_FREE_ADDRESSES {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof Allocator
          ? Sabotaged.of(component).withoutSeeing(Defect::isEnd)
          : component;
    }
  },

  /** A reconciler throws once, which restarts all reconcilers. */
  FAILS_ONCE {
    @Override
    List<Reconciler> more() {
      AtomicBoolean failed = new AtomicBoolean();
      return List.of(
          new Meddler((task, tx) -> {
            if (task.state() == TaskState.RUNNING && !failed.getAndSet(true)) {
              throw new IllegalStateException("on purpose");
            }
            return task;
          }));
    }
  },

  /** A task starts before the previous task of its slot has ended. */
  RESTARTS_INTO_A_USED_SLOT {
    @Override
    List<Reconciler> more() {
      return List.of(
          new Meddler((task, tx) ->
              task.desiredState() == TaskState.READY
                  ? task.withDesiredState(TaskState.RUNNING)
                  : task));
    }
  },

  /** A fenced task starts while its predecessor on a lost node may still be running. */
  OVERTAKES_A_FENCE(Scenarios.workloads(), 31) {
    @Override
    List<Reconciler> more() {
      return List.of(new Meddler(Defect::overtaking));
    }
  },

  /** A task starts although another service holds its storage. */
  IGNORES_A_SINGLE_WRITER(WritersStory.scenario(), FencingInvariants.ONE_WRITER) {
    @Override
    List<Reconciler> more() {
      return List.of(
          new Meddler((task, tx) ->
              task.desiredState() == TaskState.READY && TaskWaits.isWaitingForStorage(task)
                  ? task.withDesiredState(TaskState.RUNNING)
                  : task));
    }
  },

  /** Removing a node without force marks its fenced tasks as ended. */
  TRUSTS_A_REMOVAL(FencesStory.scenario(), 49, FencingInvariants.ONE_HOLDER) {
    @Override
    List<Reconciler> more() {
      return List.of(
          new Meddler((task, tx) ->
              task.holdsNode() && tx.node(task.nodeId()) == null ? orphaned(task) : task));
    }
  },

  /**
   * A fenced task is marked as ended as soon as any process with its node's identity does not
   * report it.
   */
  TRUSTS_A_COPIED_DISK(FencesStory.scenario(), FencingInvariants.ONE_HOLDER) {
    @Override
    List<Reconciler> more() {
      return List.of(new Meddler((task, tx) -> isMissed(task) ? orphaned(task) : task));
    }
  },

  /**
   * A restored swarm starts fenced tasks without waiting for the leases from before the restore to
   * expire.
   */
  FORGETS_LOST_LEASES(FencesStory.scenario(), FencingInvariants.ONE_HOLDER) {
    @Override
    List<Reconciler> more() {
      return List.of(
          new Meddler((task, tx) -> {
            if (FormerLeases.of(tx.cluster()).recovered()) {
              tx.put(FormerLeases.NONE.storeIn(tx.cluster(), tx.now()));
            }
            return task;
          }));
    }
  },
  /** Leases are measured with the wall clock instead of the monotonic clock. */
  COUNTS_LEASES_ON_THE_WALL_CLOCK(FencesStory.scenario(), FencingInvariants.ONE_HOLDER) {
    @Override
    Loop agentLoop(Loop loop) {
      return FaultyClock.ofTheWall(loop);
    }
  },

  /** A lease that expired while the process was paused still counts as held, and is renewed. */
  KEEPS_A_LEASE_THROUGH_A_PAUSE(FencesStory.scenario(), FencingInvariants.ONE_HOLDER) {
    @Override
    Loop agentLoop(Loop loop) {
      return FaultyClock.blindToPauses(loop);
    }
  },

  /** Log entries from a deposed leader are applied like any others. */
  SKIPS_THE_FENCING_CHECK(Scenarios.anything(), 66) {
    @Override
    Log log(Log log) {
      return new FaultyLogs.UnfencedLog(log);
    }
  },

  /**
   * Members with empty disks found a new swarm although their cluster still exists, because the DNS
   * name no longer leads to it.
   */
  FOUNDS_BEHIND_A_SWITCHED_NAME(ClusterStory.scenario(false)) {
    @Override
    String rule() {
      return "never a second swarm";
    }
  },

  /** Tasks are stopped while balancers still send them connections. */
  STOPS_BEFORE_WITHDRAWAL {
    @Override
    EndpointGate gate(EndpointGate gate) {
      return EndpointGate.OPEN;
    }
  },

  /** Ended tasks are never deleted. */
  FORGETS_TO_REAP {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof TaskReaper
          ? Sabotaged.of(component).withoutSeeing(change -> true)
          : component;
    }
  },

  /** A manager occasionally skips a log entry. */
  LOSES_AN_ENTRY {
    @Override
    Log log(Log log) {
      return new FaultyLogs.LossyLog(log);
    }
  },

  /** The scheduler assigns more tasks to a node than its resources allow. */
  IGNORES_CAPACITY(Scenarios.rescheduleStorm()) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof Scheduler
          ? Sabotaged.of(component).seeing(Defect::roomier)
          : component;
    }
  },

  /** The scheduler ignores the quotas of scopes. */
  IGNORES_QUOTAS(Scenarios.tenants(), QuotasAreKept.NAME) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof Scheduler
          ? Sabotaged.of(component).seeing(Defect::unlimited)
          : component;
    }
  },

  /** A task that cannot be placed has no reason in its status. */
  LEAVES_TASKS_SILENT {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof Scheduler
          ? Sabotaged.of(component).writing(Defect::silent)
          : component;
    }
  },

  /** A running task is reassigned to another node. */
  MOVES_TASKS {
    @Override
    List<Reconciler> more() {
      return List.of(
          new Meddler((task, tx) ->
              task.state() == TaskState.RUNNING
                      && task.nodeId() != null
                      && task.id().hashCode() % 8 == 0
                  ? task.withNodeId(another(tx, task.nodeId()))
                  : task));
    }
  },

  /** Tasks that have failed are not replaced. */
  FORGETS_FAILED_TASKS {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof ServiceOrchestrator
          ? Sabotaged.of(component).withoutSeeing(Defect::isEnd)
          : component;
    }
  },

  /** Two tasks get the same address. */
  GIVES_AN_ADDRESS_TWICE {
    @Override
    List<Reconciler> more() {
      return List.of(
          new Meddler((task, tx) ->
              task.state() == TaskState.ASSIGNED && task.id().hashCode() % 4 == 0
                  ? task.withAttachments(anothers(tx, task))
                  : task));
    }
  },

  /** A failed task returns to the running state. */
  REVIVES_A_TASK {
    @Override
    Log log(Log log) {
      return new FaultyLogs.RevivingLog(log);
    }
  },

  /** An update stops all old tasks at once, regardless of its policy. */
  UPDATES_ALL_AT_ONCE(Scenarios.updateUnderNodeLoss()) {
    @Override
    List<Reconciler> more() {
      return List.of(new Meddler(Defect::updatedAtOnce));
    }
  },

  /** A job repeats tasks that have already completed. */
  REPEATS_COMPLETED_WORK(Scenarios.workloads()) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof ServiceOrchestrator
          ? Sabotaged.of(component).seeing(Defect::failed)
          : component;
    }
  },

  /** A secret is removed while services refer to it. */
  REMOVES_A_SECRET_IN_USE(Scenarios.workloads()) {
    @Override
    List<Reconciler> more() {
      return List.of(new Meddler(Defect::withoutItsSecrets));
    }
  },

  /** After a leader change, tasks that were stopped by a drain count as crashed. */
  COUNTS_DRAINS_AS_CRASHES(Drains.scenario()) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof RestartSupervisor
          ? Sabotaged.of(component).seeing(Defect::crashed)
          : component;
    }
  },

  /**
   * A slot that has exhausted its restart attempts stays empty even after the service is updated.
   */
  LEAVES_WHAT_WAS_GIVEN_UP(Scenarios.operations()) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof ServiceOrchestrator
          ? Sabotaged.of(component).withoutSeeing(Defect::isNewRelease)
          : component;
    }
  },

  /** A failed update rolls back to the previous spec, even if that spec had failed too. */
  GOES_BACK_TO_WHAT_FAILED(Scenarios.operations()) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof Updater
          ? Sabotaged.of(component).writing(Defect::oneChangeBack)
          : component;
    }
  },

  /** A secret is removed although a rollback would still need it. */
  REMOVES_WHAT_THE_WAY_BACK_NEEDS(Scenarios.operations(), 4) {
    @Override
    List<Reconciler> more() {
      return List.of(new Meddler(Defect::withoutAWayBack));
    }
  },

  /** An update waits forever for a task that no node can run. */
  WAITS_FOR_A_TASK_WITHOUT_PLACE(Scenarios.operations(), 4) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof Updater
          ? Sabotaged.of(component).seeing(Defect::silent)
          : component;
    }
  },

  /** An update never replaces the tasks on a node that was paused when the update began. */
  FORGETS_PAUSED_NODES(Scenarios.operations(), 13) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof Updater
          ? Sabotaged.of(component).withoutSeeing(change -> change.latest() instanceof Node)
          : component;
    }
  },

  /**
   * A task starts after waiting one minute for its predecessor, even if the predecessor is still
   * stopping.
   */
  TIMES_OUT_ON_A_SLOW_STOP(Scenarios.operations(), 38) {
    @Override
    List<Reconciler> more() {
      return List.of(new Impatience());
    }
  },

  /**
   * Each move may stop a task, regardless of how many other tasks of the service are unavailable.
   */
  COUNTS_A_BUDGET_FOR_EACH_MOVE(Scenarios.moves()) {
    @Override
    List<Reconciler> more() {
      return List.of(new Haste(false, TaskState.READY));
    }
  },

  /** A task is stopped as soon as its successor is starting, before the successor can serve. */
  TRUSTS_A_SUCCESSOR_TOO_EARLY(Scenarios.moves()) {
    @Override
    List<Reconciler> more() {
      return List.of(new Haste(true, TaskState.STARTING));
    }
  },

  /**
   * A slot's claim on its volume is dropped with its tasks, so scaling to zero loses track of the
   * data.
   */
  FORGETS_VOLUMES_WITH_THEIR_TASKS(Scenarios.volumes()) {
    @Override
    List<Reconciler> more() {
      return List.of(new Meddler(Defect::withoutIdleClaims));
    }
  },

  /**
   * A task keeps waiting for the node of its volume after the policy has stopped requiring that
   * node.
   */
  WAITS_FOR_DATA_THAT_IS_NOT_REQUIRED(Scenarios.volumes()) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component.getClass().getSimpleName().equals("VolumeKeeper")
          ? Sabotaged.of(component).seeing(Defect::silent)
          : component;
    }
  },

  /** Scaling down treats tasks that are waiting to restart after a crash as healthy. */
  KEEPS_THE_BROKEN_ONES(Scenarios.operations(), 82) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof ServiceOrchestrator
          ? Sabotaged.of(component).seeing(Defect::recovered)
          : component;
    }
  },

  /** Convergence trusts the last status of a task whose node is disconnected. */
  TRUSTS_A_DISCONNECTED_NODE(ConvergenceInvariants.AWAIT) {
    @Override
    boolean isConverged(SimulatedParts sound, View view, Service service, Instant now) {
      return allTasks(view, service, task -> task.status().isServing() && isOld(task, now));
    }
  },

  /** When a node restarts, the tasks that ran before the restart still count as running. */
  TRUSTS_AN_EARLIER_LIFE(ConvergenceInvariants.AWAIT) {
    @Override
    ToManager message(ToManager message) {
      return message instanceof ToManager.Register hello
          ? new ToManager.Register(
              hello.node(), hello.description(), hello.address(), null, List.of(), null, null, null)
          : message;
    }
  },

  /** A node that shuts down does not report the tasks that it has stopped. */
  SHUTS_DOWN_IN_SILENCE(ConvergenceStory.CLOSED) {
    @Override
    ToManager message(ToManager message) {
      return message instanceof ToManager.Unfit unfit
          ? new ToManager.Unfit(unfit.node(), unfit.why(), List.of(), List.of(), false)
          : message;
    }
  },

  /** A task counts as running before it listens on its port. */
  TRUSTS_A_CLOSED_PORT(ConvergenceInvariants.AWAIT) {
    @Override
    List<Reconciler> more() {
      return List.of(new Meddler((task, tx) -> listening(task, TaskState.RUNNING)));
    }
  },

  /** A task counts as stable after a moment, however often its predecessors have crashed. */
  TRUSTS_A_CRASH_LOOP(ConvergenceStory.CRASHES) {
    @Override
    boolean isConverged(SimulatedParts sound, View view, Service service, Instant now) {
      return sound.isConverged(view, service, now.plus(Duration.ofHours(1)));
    }
  },

  /** An update completes although its new tasks are still waiting for a node. */
  COMPLETES_AN_UPDATE_WITHOUT_A_TASK(ConvergenceInvariants.UPDATE) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof Updater
          ? Sabotaged.of(component).seeing(Defect::placed)
          : component;
    }
  },

  /**
   * A start-first update stops the old task as soon as the new task has started, before it listens.
   */
  ENDS_THE_OLD_TASK_TOO_EARLY(ConvergenceInvariants.HANDOVER) {
    @Override
    List<Reconciler> more() {
      return List.of(new Meddler((task, tx) -> listening(task, TaskState.STARTING)));
    }
  },

  /** A global service leaves its old nodes before it runs on the new ones. */
  MOVES_A_GLOBAL_SERVICE_AT_ONCE(ConvergenceInvariants.HANDOVER) {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof ServiceOrchestrator
          ? Sabotaged.of(component).seeing(Defect::hasty)
          : component;
    }
  },

  /** An update waits forever for an address that the old task still holds. */
  WAITS_FOR_ITS_OWN_ADDRESS("converge within a bound") {
    @Override
    Reconciler sabotage(Reconciler component) {
      return component instanceof RestartSupervisor
          ? Sabotaged.of(component).seeing(Defect::needingNoAddress)
          : component;
    }
  };

  @SuppressWarnings("ImmutableEnumChecker") // A scenario has no mutable state.
  private final Scenario scenario;

  private final long firstSeed;
  private final String rule;

  Defect() {
    this(Scenarios.anything());
  }

  /** Creates a defect in the reporting of convergence, which must violate the named invariant. */
  Defect(String rule) {
    this(Scenarios.convergence(), rule);
  }

  Defect(Scenario scenario, String rule) {
    this(scenario, 1, rule);
  }

  Defect(Scenario scenario) {
    this(scenario, 1);
  }

  /**
   * Creates a defect that only a few seeds reveal.
   *
   * @param scenario the scenario that can reveal the defect
   * @param firstSeed the seed at which the search starts, chosen to keep the search short
   */
  Defect(Scenario scenario, long firstSeed) {
    this(scenario, firstSeed, "");
  }

  Defect(Scenario scenario, long firstSeed, String rule) {
    this.scenario = scenario;
    this.firstSeed = firstSeed;
    this.rule = rule;
  }

  Scenario scenario() {
    return scenario;
  }

  /**
   * Returns part of the name of the invariant that must detect this defect, or an empty string if
   * any invariant may.
   */
  String rule() {
    return rule;
  }

  boolean isConverged(SimulatedParts sound, View view, Service service, Instant now) {
    return sound.isConverged(view, service, now);
  }

  long firstSeed() {
    return firstSeed;
  }

  Reconciler sabotage(Reconciler component) {
    return component;
  }

  ToManager message(ToManager message) {
    return message;
  }

  Loop agentLoop(Loop loop) {
    return loop;
  }

  List<Reconciler> more() {
    return List.of();
  }

  Log log(Log log) {
    return log;
  }

  EndpointGate gate(EndpointGate gate) {
    return gate;
  }

  /** Returns the simulated orchestrator with this defect injected. */
  SimulatedParts engine() {
    SimulatedEngine sound = new SimulatedEngine();
    return new SimulatedParts() {
      @Override
      public List<? extends Reconciler> components() {
        List<Reconciler> all = new ArrayList<>();
        sound.components().forEach(component -> all.add(sabotage(component)));
        all.addAll(more());
        return all;
      }

      @Override
      public Log log(String machine, Log log) {
        return Defect.this.log(log);
      }

      @Override
      public EndpointGate gate(String machine, EndpointGate gate) {
        return Defect.this.gate(gate);
      }

      @Override
      public void bootstrap(Transaction tx, io.swarm4j.time.Ids ids) {
        sound.bootstrap(tx, ids);
      }

      @Override
      public Loop agentLoop(String machine, Loop loop) {
        return Defect.this.agentLoop(loop);
      }

      @Override
      public ToManager message(String machine, ToManager message) {
        return Defect.this.message(message);
      }

      @Override
      public boolean isConverged(View view, Service service, Instant now) {
        return Defect.this.isConverged(sound, view, service, now);
      }

      @Override
      public List<String> inconsistencies(
          List<? extends Reconciler> components, io.swarm4j.store.State atRest) {
        return sound.inconsistencies(components.stream().map(Sabotaged::original).toList(), atRest);
      }
    };
  }

  private static boolean allTasks(View view, Service service, Predicate<Task> counts) {
    return view.tasksOf(service.id()).stream()
        .filter(Task::isDesiredAlive)
        .allMatch(task -> counts.test(task) && !OutdatedTasks.isOutdated(view, service, task));
  }

  private static boolean isOld(Task task, Instant now) {
    return task.meta().updatedAt().plusSeconds(60).isBefore(now);
  }

  private static Task listening(Task task, TaskState in) {
    return task.state() == in && task.status().reason() instanceof Reason.AwaitingHealth
        ? task.withStatus(task.status().withState(TaskState.RUNNING).because(null, ""))
        : task;
  }

  private static StoreObject placed(StoreObject object) {
    return object instanceof Task task
            && task.status().reason() instanceof Reason.NoSuitableNode
            && task.specVersion() > 1
        ? task.withStatus(TaskStatus.of(TaskState.RUNNING, task.status().at(), "started"))
        : object;
  }

  private static StoreObject hasty(StoreObject object) {
    return object instanceof Service service
        ? service.withSpec(
            service.spec().withLabels(Map.of("swarm4j.moves.on-placement-change", "at-once")))
        : object;
  }

  private static StoreObject needingNoAddress(StoreObject object) {
    return object instanceof Task task && task.status().reason() instanceof Reason.Allocation lack
        ? task.withStatus(task.status().because(new Reason.Allocation("other", lack.detail()), ""))
        : object;
  }

  private static boolean isEnd(Change change) {
    return change.latest() instanceof Task task
        && (change.after() == null || task.state().isTerminal());
  }

  private static StoreObject roomier(StoreObject object) {
    return object instanceof Node node
        ? node.withDescription(node.description().withResources(Resources.of(1_000, 1L << 50)))
        : object;
  }

  private static StoreObject silent(StoreObject object) {
    return object instanceof Task task && task.status().reason() instanceof Reason.NoSuitableNode
        ? task.withStatus(task.status().because(Reason.InProgress.of(task.state()), ""))
        : object;
  }

  private static StoreObject crashed(StoreObject object) {
    return object instanceof Task task && task.state() == TaskState.SHUTDOWN
        ? task.withStatus(TaskStatus.of(TaskState.FAILED, task.status().at(), "failed"))
        : object;
  }

  private static StoreObject recovered(StoreObject object) {
    return object instanceof Task task && task.status().reason() instanceof Reason.RestartDelay
        ? task.withStatus(TaskStatus.of(TaskState.RUNNING, task.status().at(), "started"))
        : object;
  }

  private static boolean isNewRelease(Change change) {
    return change.before() instanceof Service before
        && change.after() instanceof Service after
        && before.spec().mode().equals(after.spec().mode())
        && before.specVersion() != after.specVersion();
  }

  private static StoreObject oneChangeBack(StoreObject object) {
    boolean goesBack =
        object instanceof Service service
            && service.previousVersion() == 0
            && service.updateStatus() != null
            && service.updateStatus().state() == UpdateStatus.State.ROLLBACK_STARTED
            && service.history().size() > 1;
    return goesBack
        ? ((Service) object).withSpec(((Service) object).history().get(1).spec())
        : object;
  }

  private static Task withoutAWayBack(Task task, Transaction tx) {
    Service service = tx.service(task.serviceId());
    ServiceSpec wayBack = service == null ? null : ServiceWrites.wayBack(service);
    if (wayBack != null) {
      for (SecretReference reference : wayBack.task().container().secrets()) {
        Secret secret = VersionedNames.secret(tx, reference.target());
        if (secret != null && !service.spec().task().container().secrets().contains(reference)) {
          tx.delete(secret.id());
        }
      }
    }
    return task;
  }

  private static Task withoutIdleClaims(Task task, Transaction tx) {
    for (Volume volume : tx.volumes()) {
      List<Volume.Claim> kept =
          volume.claims().stream()
              .filter(claim -> {
                Service service = tx.serviceNamed(claim.service());
                return service != null
                    && tx.tasksIn(service.id(), claim.slot()).stream()
                        .anyMatch(other -> other.desiredState() != TaskState.REMOVE);
              })
              .toList();
      if (kept.size() < volume.claims().size()) {
        tx.put(volume.withClaims(kept));
      }
    }
    return task;
  }

  private static Task updatedAtOnce(Task task, Transaction tx) {
    Service service = tx.service(task.serviceId());
    boolean updated =
        service != null
            && service.updateStatus() != null
            && service.updateStatus().state() == UpdateStatus.State.UPDATING
            && task.specVersion() == service.specVersion();
    if (updated) {
      for (Task other : tx.tasksOf(service.id())) {
        if (other.isDesiredAlive() && OutdatedTasks.isOutdated(tx, service, other)) {
          tx.put(
              other
                  .withDesiredState(TaskState.SHUTDOWN)
                  .withStatus(other.status().because(Updater.REPLACED, "")));
        }
      }
    }
    return task;
  }

  private static Task overtaking(Task task, Transaction tx) {
    boolean waits = task.desiredState() == TaskState.READY && tx.specOf(task).isFenced();
    return waits && tx.tasksIn(task.serviceId(), task.slot()).stream().anyMatch(isLost(tx))
        ? task.withDesiredState(TaskState.RUNNING)
        : task;
  }

  private static StoreObject unlimited(StoreObject object) {
    return object instanceof Scope scope ? scope.withQuota(ScopeQuota.NONE) : object;
  }

  private static Task orphaned(Task task) {
    return task.withStatus(task.status().withState(TaskState.ORPHANED));
  }

  private static boolean isMissed(Task task) {
    return task.holdsNode()
        && task.status().reason() instanceof Reason.NodeLost lost
        && lost.detail().endsWith("no longer runs it");
  }

  private static Predicate<Task> isLost(Transaction tx) {
    return task -> {
      Node node = task.nodeId() == null ? null : tx.node(task.nodeId());
      return !task.state().isTerminal()
          && node != null
          && node.status().state() == Node.NodeState.DOWN;
    };
  }

  private static StoreObject failed(StoreObject object) {
    return object instanceof Task task && task.state() == TaskState.COMPLETE
        ? task.withStatus(TaskStatus.of(TaskState.FAILED, task.status().at(), "failed"))
        : object;
  }

  private static Task withoutItsSecrets(Task task, Transaction tx) {
    for (SecretReference reference : tx.specOf(task).task().container().secrets()) {
      Secret secret = VersionedNames.secret(tx, reference.target());
      if (secret != null && task.state() == TaskState.RUNNING) {
        tx.delete(secret.id());
      }
    }
    return task;
  }

  private static NodeId another(Transaction tx, NodeId node) {
    return tx.nodes().stream()
        .map(Node::id)
        .filter(other -> !other.equals(node))
        .findFirst()
        .orElse(node);
  }

  private static List<io.swarm4j.model.Attachment> anothers(Transaction tx, Task task) {
    return tx.tasksOf(task.serviceId()).stream()
        .filter(other -> !other.state().isTerminal() && !other.attachments().isEmpty())
        .findFirst()
        .map(Task::attachments)
        .orElse(task.attachments());
  }
}

package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ImageNodes;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.orchestrator.internal.RunSlots.Progress;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Demand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Creates and replaces the tasks of jobs, which are services whose tasks run to completion.
 *
 * <p>A run of a replicated job has one slot for each required completion, and fills at most {@code
 * maxConcurrent} slots at a time. A run of a global job has one slot on each node that is ready or
 * restarting, active and satisfies the constraints. If a global job runs on deployment, its
 * finished run is reopened when another node becomes eligible.
 *
 * <p>A failed task is replaced in its slot according to the restart policy. If the policy allows no
 * replacement, the slot has failed permanently, and the run fails once its other tasks have
 * finished.
 *
 * <p>This class keeps the {@link RunSlots} of each active run, and checks a slot again only when
 * one of its tasks has changed. It runs on the leader's loop as part of {@link
 * ServiceOrchestrator}.
 */
final class JobServices {
  private static final Reason DONE = new Reason.Stopped("another task has completed its slot");
  private static final Reason STRANDED =
      new Reason.Stopped("the node is no longer eligible for the job");
  private static final Reason REDECLARED =
      new Reason.Stopped("the worker or its members have changed before the run began");

  private final RestartSupervisor restarts;
  private final LostNodes lost;
  private final IdleAttempts idle;
  private final SlotLimits limits;

  /** The slots of the active runs, by job and by the run's number. */
  private final Map<ServiceId, Map<Integer, RunSlots>> runs = new HashMap<>();

  /** The global jobs among {@link #runs}, whose slots depend on the nodes. */
  private final Set<ServiceId> globals = new HashSet<>();

  JobServices(RestartSupervisor restarts, LostNodes lost, IdleAttempts idle, SlotLimits limits) {
    this.limits = limits;
    this.idle = idle;
    this.restarts = restarts;
    this.lost = lost;
  }

  /** Notes which slots a change affects. */
  void follow(Change change) {
    if (change.latest() instanceof Task task) {
      touch(task);
    } else if (change.latest() instanceof Node) {
      runs.keySet().removeAll(globals);
      globals.clear();
    } else if (change.before() instanceof Service before) {
      if (change.after() instanceof Service after
          && !after.isRemoved()
          && after.specVersion() == before.specVersion()) {
        forgetEndedRuns(after);
      } else {
        forget(before.id());
      }
    }
  }

  void touch(Task task) {
    RunSlots slots =
        task.iteration() == 0
            ? null
            : runs.getOrDefault(task.serviceId(), Map.of()).get(task.iteration());
    if (slots != null) {
      slots.touch(task.slot());
    }
  }

  private void forgetEndedRuns(Service service) {
    Map<Integer, RunSlots> known = runs.get(service.id());
    if (known != null && service.job() != null) {
      known
          .keySet()
          .retainAll(
              service.job().active().stream().map(JobRun::iteration).collect(Collectors.toSet()));
    }
  }

  void forget(ServiceId job) {
    runs.remove(job);
    globals.remove(job);
  }

  void end() {
    runs.clear();
    globals.clear();
  }

  /**
   * Creates the missing tasks for each active run of a job, and finishes the runs that are over.
   * Returns false if the transaction reached its size limit before all runs were handled.
   */
  boolean reconcile(Transaction tx, Service service) {
    Service present = reopenForNewNodes(tx, applySpecChange(tx, service));
    for (JobRun run : JobWrites.status(tx, present).active()) {
      String withdrawal = idle.whyToWithdraw(tx, present, run);
      if (withdrawal != null) {
        present = JobWrites.end(tx, present, run, JobRun.State.CANCELLED, withdrawal);
        continue;
      }
      RunSlots slots = slotsOf(tx, present, run);
      if (!fill(tx, present, run, slots)) {
        return false;
      }
      idle.replaceOutdatedTasks(tx, present, run);
      Service latest = tx.service(service.id());
      if (latest != null && slots.isOver() && !limits.appliesTo(latest)) {
        present = finish(tx, latest, run, slots);
      } else if (latest != null && WorkerLabels.isWorker(latest.spec())) {
        present = followDeclarations(tx, latest, run);
      }
    }
    return true;
  }

  /**
   * Adapts a run of a declared worker to a deployment, unless its code is running. The run's task
   * is replaced if it waits with an outdated spec or for the wrong node. The run fails if no code
   * is left that understands its arguments.
   */
  private Service followDeclarations(Transaction tx, Service service, JobRun run) {
    for (Task task : tx.tasksIn(service.id(), new SlotKey.Numbered(run.firstSlot()))) {
      if (task.iteration() != run.iteration()
          || !task.isDesiredAlive()
          || !task.state().isBefore(TaskState.RUNNING)) {
        continue;
      }
      CallRoute route = CallRoute.of(tx, service, task.slot(), run.iteration());
      if (JobVariables.isEnqueued(run) && route.isUnavailable()) {
        return JobWrites.end(
            tx,
            service,
            run,
            JobRun.State.FAILED,
            "no available member declares the run's parameters, so its request waits again");
      } else if (route.isImpossible()) {
        String why =
            "no member declares the job with the parameters "
                + JobVariables.arguments(run.parameters()).keySet()
                + " any more; call it again with its current parameters";
        return JobWrites.end(tx, service, run, JobRun.State.FAILED, why);
      }
      if ((task.state().isBefore(TaskState.ASSIGNED) && OutdatedTasks.isOutdated(tx, service, task))
          || route.isMisplaced(tx, service, task, restarts.placements())) {
        restarts.restart(tx, service, task, REDECLARED, "");
      }
    }
    return service;
  }

  /** Checks whether a change of a node can affect the tasks that a job needs. */
  static boolean dependsOnNodes(Service service) {
    return service.spec().mode() instanceof ServiceMode.GlobalJob
        || (service.job() != null
            && WorkerLabels.isWorker(service.spec())
            && !service.job().active().isEmpty());
  }

  /**
   * Handles a change of the job's spec. A job that runs whenever its spec changes cancels its
   * active runs and starts a new run. Other jobs let their active runs finish. A change that
   * concerns only the change policies of secrets and configs starts no run.
   */
  private static Service applySpecChange(Transaction tx, Service service) {
    JobStatus status = JobWrites.status(tx, service);
    if (service.job() != null && status.specVersion() == service.specVersion()) {
      return service;
    }
    Service noticed = tx.put(service.withJob(status.withSpecVersion(service.specVersion())));
    ServiceSpec former = service.job() == null ? null : service.specAt(status.specVersion());
    boolean keepsRun =
        former != null && JobWrites.keepsRun(former, service.spec(), !status.active().isEmpty());
    if (keepsRun || !service.spec().effectiveJob().runsAtOnce()) {
      return noticed;
    }
    for (JobRun old : status.active()) {
      noticed = JobWrites.end(tx, noticed, old, JobRun.State.CANCELLED, "the spec has changed");
    }
    // Keeps the terminated tasks of a replicated job, as Docker does.
    boolean keepsEnded = service.spec().mode() instanceof ServiceMode.ReplicatedJob;
    for (Task task : tx.tasksOf(service.id())) {
      if (!keepsEnded || !task.state().isTerminal()) {
        TaskWrites.remove(tx, task, "the task belongs to an earlier run of the job");
      }
    }
    return JobWrites.start(tx, noticed, null, Map.of());
  }

  /**
   * Reopens the finished run of a global job if an eligible node has not run the job yet. This
   * applies only to jobs that run as soon as they are created or changed.
   */
  private Service reopenForNewNodes(Transaction tx, Service service) {
    JobStatus status = JobWrites.status(tx, service);
    JobRun last = JobVariables.lastUnqueuedRun(status.runs());
    if (!(service.spec().mode() instanceof ServiceMode.GlobalJob)
        || !service.spec().effectiveJob().runsAtOnce()
        || last == null
        || !last.reachesLaterNodes()
        || JobWrites.awaitsEnqueuedRun(service)
        || !(last.state() == JobRun.State.COMPLETED || last.state() == JobRun.State.FAILED)) {
      return service;
    }
    boolean more =
        wanted(tx, service, last).stream()
            .anyMatch(slot -> isEmpty(tx, service, tasksIn(tx, service, last, slot)));
    return more ? JobWrites.resume(tx, service, last) : service;
  }

  private RunSlots slotsOf(Transaction tx, Service service, JobRun run) {
    if (service.spec().mode().isGlobal()) {
      globals.add(service.id());
    }
    return runs.computeIfAbsent(service.id(), _ -> new HashMap<>())
        .computeIfAbsent(run.iteration(), _ -> new RunSlots(wanted(tx, service, run)));
  }

  private List<SlotKey> wanted(Transaction tx, Service service, JobRun run) {
    List<SlotKey> wanted = new ArrayList<>();
    if (service.spec().mode() instanceof ServiceMode.ReplicatedJob mode) {
      for (int i = 0; i < Math.min(mode.totalCompletions(), limits.of(service)); i++) {
        wanted.add(new SlotKey.Numbered(run.firstSlot() + i));
      }
      return wanted;
    }
    ImageNodes images = new ImageNodes(tx.nodes(), service.spec(), restarts.placements()::allows);
    for (Node node : tx.nodes()) {
      SlotKey slot = new SlotKey.OnNode(node.id());
      if ((isEligible(service, node) && images.test(node))
          || !tasksIn(tx, service, run, slot).isEmpty()) {
        wanted.add(slot);
      }
    }
    return wanted;
  }

  private boolean isEligible(Service service, Node node) {
    return (node.status().state() == Node.NodeState.READY || RestartNotice.isAway(node))
        && node.spec().availability() == Node.Availability.ACTIVE
        && restarts.placements().allows(service.spec(), node);
  }

  private static List<Task> tasksIn(Transaction tx, Service service, JobRun run, SlotKey slot) {
    return tx.tasksIn(service.id(), slot).stream()
        .filter(task -> task.iteration() == run.iteration())
        .toList();
  }

  /** Checks whether a slot with the given tasks needs a new task. */
  private boolean isEmpty(Transaction tx, Service service, List<Task> tasks) {
    return tasks.isEmpty()
        || (tasks.stream()
                .noneMatch(task -> task.isDesiredAlive() || task.state() == TaskState.COMPLETE)
            && mayTryAgain(tx, service, last(tasks)));
  }

  private static Task last(List<Task> tasks) {
    return Collections.max(tasks.reversed(), Takeovers.OLDEST_FIRST);
  }

  /** Stops or replaces the tasks of a slot that need it, and returns the slot's progress. */
  private Progress repair(Transaction tx, Service service, List<Task> tasks) {
    List<Task> alive = tasks.stream().filter(Task::isDesiredAlive).toList();
    if (tasks.stream().anyMatch(task -> task.state() == TaskState.COMPLETE)) {
      // A task on an unreachable node can complete after it has been replaced.
      alive.stream()
          .filter(task -> task.state() != TaskState.COMPLETE)
          .forEach(task -> TaskWrites.shutDown(tx, task, DONE, ""));
      return Progress.COMPLETE;
    } else if (isEmpty(tx, service, tasks)) {
      return Progress.EMPTY;
    } else if (alive.isEmpty()) {
      return leftItsNode(last(tasks)) ? Progress.LEFT : Progress.FAILED;
    }
    List<Progress> outcomes = alive.stream().map(task -> repair(tx, service, task)).toList();
    return Collections.min(outcomes);
  }

  private Progress repair(Transaction tx, Service service, Task task) {
    NodeId node = task.nodeId();
    Task successor;
    if (!isOver(tx, task)) {
      if (!isStranded(tx, service, task)) {
        return Progress.ALIVE;
      }
      TaskWrites.shutDown(tx, task, STRANDED, "");
      return Progress.LEFT;
    } else if (task.state().isTerminal() || node == null) {
      successor = restarts.restart(tx, service, task, new Reason.Stopped("ended"), "");
    } else if (!lost.mustGo(tx, service, task, node)) {
      return Progress.ALIVE;
    } else if (task.slot() instanceof SlotKey.OnNode) {
      TaskWrites.shutDown(tx, task, LostNodes.reason(tx.node(node), node), "");
      return Progress.LEFT;
    } else {
      successor = restarts.restart(tx, service, task, LostNodes.reason(tx.node(node), node), "");
      lost.moves(tx, node, successor);
    }
    return successor == null ? Progress.FAILED : Progress.ALIVE;
  }

  private boolean isStranded(Transaction tx, Service service, Task task) {
    Node node = task.slot() instanceof SlotKey.OnNode on ? tx.node(on.node()) : null;
    return node != null
        && task.state().isBefore(TaskState.ASSIGNED)
        && (node.mustBeEmpty() || !restarts.placements().allows(service.spec(), node));
  }

  private boolean isOver(Transaction tx, Task task) {
    return task.state().isTerminal() ? !restarts.waits(task) : LostNodes.holds(tx, task);
  }

  /**
   * Checks whether a global job may start a new task on the node of its task {@code last}. This
   * requires that {@code last} was stopped or lost with the node instead of failing on its own, and
   * that the node is eligible for the job again.
   */
  private boolean mayTryAgain(Transaction tx, Service service, Task last) {
    Node node = last.nodeId() == null ? null : tx.node(last.nodeId());
    return leftItsNode(last) && node != null && isEligible(service, node);
  }

  /**
   * Checks whether a task of a global job was stopped or lost with its node, as opposed to failing
   * on its own.
   */
  private static boolean leftItsNode(Task last) {
    return last.slot() instanceof SlotKey.OnNode && !TaskEnds.isOwnFailure(last);
  }

  /**
   * Repairs the slots that have changed, and fills empty slots. Returns false if the transaction
   * became full before all work was done.
   */
  private boolean fill(Transaction tx, Service service, JobRun run, RunSlots slots) {
    for (SlotKey slot; (slot = slots.nextUnchecked()) != null; ) {
      if (tx.isFull()) {
        return false;
      }
      slots.set(slot, repair(tx, service, tasksIn(tx, service, run, slot)));
    }
    int most = Demand.concurrentTasks(service.spec(), Integer.MAX_VALUE);
    for (SlotKey slot; slots.count(Progress.ALIVE) < most && (slot = slots.nextEmpty()) != null; ) {
      if (tx.isFull()) {
        return false;
      }
      restarts.fill(tx, service, slot, run.iteration());
      slots.set(slot, Progress.ALIVE);
    }
    return true;
  }

  private static Service finish(Transaction tx, Service service, JobRun run, RunSlots slots) {
    int failed = slots.count(Progress.FAILED);
    String text =
        slots.count(Progress.COMPLETE)
            + " completed"
            + (failed == 0 ? "" : ", " + failed + " failed permanently");
    return JobWrites.end(
        tx, service, run, failed == 0 ? JobRun.State.COMPLETED : JobRun.State.FAILED, text);
  }
}

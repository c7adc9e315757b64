package io.swarm4j.orchestrator;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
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
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
 * <p>This class keeps no state, and examines all slots of the active runs on each call. It runs on
 * the leader's loop as part of {@link ServiceOrchestrator}.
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

  JobServices(RestartSupervisor restarts, LostNodes lost, IdleAttempts idle) {
    this.idle = idle;
    this.restarts = restarts;
    this.lost = lost;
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
      Slots slots = survey(tx, present, run);
      if (!fill(tx, present, run, slots)) {
        return false;
      }
      idle.replaceOutdatedTasks(tx, present, run);
      Service latest = tx.service(service.id());
      if (latest != null && slots.isOver()) {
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
    boolean more = !survey(tx, service, last).empty.isEmpty();
    return more ? JobWrites.resume(tx, service, last) : service;
  }

  /** Summarizes the state of the slots of one job run. */
  private static final class Slots {
    private final List<SlotKey> empty = new ArrayList<>();
    private final List<Task> ended = new ArrayList<>();

    /**
     * The active tasks that are no longer needed, because another task has already completed the
     * same part of the job. This happens when the swarm replaces a task on an unreachable node, and
     * the original task then completes after all.
     */
    private final List<Task> superfluous = new ArrayList<>();

    /** The pending tasks of a global job whose nodes will not take them any more. */
    private final List<Task> stranded = new ArrayList<>();

    private int complete;
    private int alive;
    private int failed;

    boolean isOver() {
      return empty.isEmpty() && ended.isEmpty() && alive == 0 && complete + failed > 0;
    }
  }

  private Slots survey(Transaction tx, Service service, JobRun run) {
    Slots slots = new Slots();
    for (SlotKey slot : wanted(tx, service, run)) {
      check(tx, service, run, slot, slots);
    }
    return slots;
  }

  private List<SlotKey> wanted(Transaction tx, Service service, JobRun run) {
    List<SlotKey> wanted = new ArrayList<>();
    if (service.spec().mode() instanceof ServiceMode.ReplicatedJob mode) {
      for (int i = 0; i < mode.totalCompletions(); i++) {
        wanted.add(new SlotKey.Numbered(run.firstSlot() + i));
      }
      return wanted;
    }
    ImageNodes images = new ImageNodes(tx.nodes(), service.spec(), restarts.placements()::allows);
    for (Node node : tx.nodes()) {
      SlotKey slot = new SlotKey.OnNode(node.id());
      if ((isEligible(service, node) && images.test(node)) || hasTask(tx, service, run, slot)) {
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

  private static boolean hasTask(Transaction tx, Service service, JobRun run, SlotKey slot) {
    return tx.tasksIn(service.id(), slot).stream()
        .anyMatch(task -> task.iteration() == run.iteration());
  }

  private void check(Transaction tx, Service service, JobRun run, SlotKey slot, Slots slots) {
    Task last = null;
    boolean alive = false;
    List<Task> tasks =
        tx.tasksIn(service.id(), slot).stream()
            .filter(task -> task.iteration() == run.iteration())
            .toList();
    if (tasks.stream().anyMatch(task -> task.state() == TaskState.COMPLETE)) {
      slots.complete++;
      tasks.stream()
          .filter(task -> task.isDesiredAlive() && task.state() != TaskState.COMPLETE)
          .forEach(slots.superfluous::add);
      return;
    }
    for (Task task : tasks) {
      if (task.isDesiredAlive()) {
        if (isOver(tx, task)) {
          slots.ended.add(task);
        } else if (isStranded(tx, service, task)) {
          slots.stranded.add(task);
        } else {
          slots.alive++;
        }
        alive = true;
      } else if (last == null || Takeovers.OLDEST_FIRST.compare(task, last) >= 0) {
        last = task;
      }
    }
    if (alive) {
      return;
    }
    if (last == null || mayTryAgain(tx, service, last)) {
      slots.empty.add(slot);
    } else if (!leftItsNode(last)) {
      slots.failed++;
    }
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
   * Stops superfluous tasks, replaces terminated or lost tasks, and fills empty slots. Returns
   * false if the transaction became full before all work was done.
   */
  private boolean fill(Transaction tx, Service service, JobRun run, Slots slots) {
    while (!slots.superfluous.isEmpty()) {
      if (tx.isFull()) {
        return false;
      }
      TaskWrites.shutDown(tx, slots.superfluous.remove(0), DONE, "");
    }
    while (!slots.stranded.isEmpty()) {
      if (tx.isFull()) {
        return false;
      }
      TaskWrites.shutDown(tx, slots.stranded.remove(0), STRANDED, "");
    }
    while (!slots.ended.isEmpty()) {
      if (tx.isFull()) {
        return false;
      }
      Task ended = slots.ended.remove(0);
      NodeId node = ended.nodeId();
      if (ended.state().isTerminal() || node == null) {
        count(slots, restarts.restart(tx, service, ended, new Reason.Stopped("ended"), ""));
      } else if (!lost.mustGo(tx, service, ended, node)) {
        slots.alive++;
      } else if (ended.slot() instanceof SlotKey.OnNode) {
        TaskWrites.shutDown(tx, ended, LostNodes.reason(tx.node(node), node), "");
      } else {
        Reason cause = LostNodes.reason(tx.node(node), node);
        Task successor = restarts.restart(tx, service, ended, cause, "");
        lost.moves(tx, node, successor);
        count(slots, successor);
      }
    }
    int most =
        service.spec().mode() instanceof ServiceMode.ReplicatedJob mode
            ? mode.maxConcurrent()
            : Integer.MAX_VALUE;
    while (!slots.empty.isEmpty() && slots.alive < most) {
      if (tx.isFull()) {
        return false;
      }
      restarts.fill(tx, service, slots.empty.remove(0), run.iteration());
      slots.alive++;
    }
    return true;
  }

  private static void count(Slots slots, @Nullable Task successor) {
    if (successor == null) {
      slots.failed++;
    } else {
      slots.alive++;
    }
  }

  private static Service finish(Transaction tx, Service service, JobRun run, Slots slots) {
    boolean all = slots.failed == 0;
    String text =
        all
            ? slots.complete + " completed"
            : slots.complete + " completed, " + slots.failed + " failed permanently";
    return JobWrites.end(
        tx, service, run, all ? JobRun.State.COMPLETED : JobRun.State.FAILED, text);
  }
}

package io.swarm4j.internal.plan;

import io.swarm4j.Convergence;
import io.swarm4j.LeavingTask;
import io.swarm4j.LeavingTask.Stage;
import io.swarm4j.MovePlan;
import io.swarm4j.MovePlan.ServiceMoves;
import io.swarm4j.ServicePlan;
import io.swarm4j.ServicePlan.Action;
import io.swarm4j.ServicePlan.Kind;
import io.swarm4j.ServicePlan.Step;
import io.swarm4j.internal.admission.ConcurrentVolumeWriters;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.explain.Convergences;
import io.swarm4j.internal.explain.LeavingTasks;
import io.swarm4j.internal.explain.PlacementModels;
import io.swarm4j.internal.explain.TaskTally;
import io.swarm4j.internal.leader.Components;
import io.swarm4j.internal.leader.Receipts;
import io.swarm4j.internal.network.EmbeddedNetwork;
import io.swarm4j.internal.queue.CallQueue;
import io.swarm4j.internal.queue.RequestStarter;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.Drain;
import io.swarm4j.model.FieldChange;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.Store;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the effect of a change without applying it to the swarm.
 *
 * <p>The change is applied to a private copy of the state, on which the managers' real reconcilers
 * and {@link IdealNodes} then run in virtual time. The prediction thus follows the production
 * logic, but assumes that every task starts immediately and never fails.
 *
 * <p>An instance is used for a single change, by a single thread.
 */
public final class DryRun implements AutoCloseable {
  /**
   * The maximum virtual time that a dry run simulates. No update that a user would wait for takes
   * longer.
   */
  private static final Duration HORIZON = Duration.ofDays(7);

  /**
   * The dry run of a node drain pauses this long before the drain's deadline, to record which tasks
   * are still on the node. The value is shorter than any of the delays that the dry run simulates.
   */
  private static final Duration MOMENT = Duration.ofMillis(10);

  /**
   * The maximum virtual time to wait for replacement tasks to start after all tasks have left a
   * node.
   */
  private static final Duration SETTLE_TIMEOUT = Duration.ofHours(1);

  private final View start;
  private final PlacementModels placement;
  private final VirtualTime time;
  private final Loop loop;
  private final Store store;
  private final ControlLoop control;
  private final Map<ServiceId, ServiceTimeline> courses = new LinkedHashMap<>();
  private final Instant begin;
  private boolean begun;

  /** The task starts and stops that the dry run has recorded for one service. */
  private static final class ServiceTimeline {
    private final List<Step> steps = new ArrayList<>();
    private int running;
    private int fewestRunning;

    ServiceTimeline(int running) {
      this.running = running;
      this.fewestRunning = running;
    }
  }

  public DryRun(View start, SwarmOptions options) {
    this.start = start;
    this.placement = new PlacementModels(options.placement());
    time = new VirtualTime(start.revision(), options.time().now());
    loop = time.newLoop("plan");
    store = new Store(loop, MemoryLog.startingAt(Confinement.whole(start)));
    List<Reconciler> components =
        new ArrayList<>(
            Components.of(
                EmbeddedNetwork.allocation(options), options.placement(), options.capacity()));
    // Omits the reconciler that deletes expired transaction receipts. It would load every receipt,
    // and does not affect the result of the dry run.
    components.removeIf(Receipts.class::isInstance);
    // Omits the reconciler that starts queued job runs, because a dry run does not predict those
    // runs.
    components.removeIf(each -> each instanceof CallQueue || each instanceof RequestStarter);
    components.add(new IdealNodes());
    control = new ControlLoop(store, loop, time.newChance(), components);
    store.onCommit(this::note);
    store.open();
    begin = time.now();
  }

  /** Applies a change to the copy of the state, and waits until it is committed. */
  private <T> T submit(Function<Transaction, T> change) {
    return new Waiting(time)
        .join(
            control.submit(tx -> {
              T stored = change.apply(tx);
              begun = true;
              return stored;
            }));
  }

  /**
   * Predicts the effect of creating or changing a service.
   *
   * @param change stores a spec and returns the stored service
   * @throws RuntimeException if {@code change} rejects the spec
   */
  public ServicePlan plan(BiFunction<Transaction, Ids, Service> change) {
    Service stored = submit(tx -> change.apply(tx.in(start.confinedTo()), control.ids()));
    time.runUntil(() -> convergences().judge(stored.id()) != null, HORIZON);
    return result(stored.id());
  }

  /**
   * Predicts which tasks would move if a node were changed.
   *
   * @param before the node before the change
   * @param change stores a spec and returns the stored node
   * @throws RuntimeException if {@code change} rejects the spec
   */
  public MovePlan plan(Node before, Function<Transaction, Node> change) {
    Node after = submit(change);
    time.settle();
    Drain drain = node(before.id()).drain();
    Duration limit =
        drain == null ? Drain.USUAL_TIMEOUT : Duration.between(time.now(), drain.until());
    boolean inTime =
        time.runUntil(
            () -> isLeft(before.id()),
            limit.compareTo(MOMENT) > 0 ? limit.minus(MOMENT) : Duration.ZERO);
    List<LeavingTask> waiting =
        inTime
            ? List.of()
            : leavingTasks().from(node(before.id())).stream()
                // Omits the tasks that are already stopping, because they no longer wait for a
                // replacement. With a drain timeout of zero, all tasks have been ordered to stop by
                // now.
                .filter(task -> task.stage() != Stage.ENDING)
                .toList();
    time.runUntil(() -> isLeft(before.id()), HORIZON);
    time.runUntil(this::isSettled, SETTLE_TIMEOUT);
    return new MovePlan(
        before.id(),
        before.meta().version(),
        after.spec(),
        FieldChange.between(before.spec(), after.spec()),
        moves(),
        waiting,
        waiting.isEmpty() ? "" : remark(waiting.size(), drain != null, limit));
  }

  /**
   * Returns the remark that a dry run shows when tasks cannot be moved off a node. It says how many
   * tasks are affected, and after what time they would be stopped.
   *
   * <p>If the node is not being drained, each task has its own timeout, which starts when that task
   * is due to move. For several tasks, {@code limit} is then only a lower bound.
   */
  private static String remark(int tasks, boolean drained, Duration limit) {
    return (tasks == 1 ? "one task cannot" : tasks + " tasks cannot")
        + " leave and would be stopped after "
        + (drained || tasks == 1 ? "" : "at least ")
        + Durations.rounded(limit);
  }

  private Node node(NodeId id) {
    return Objects.requireNonNull(store.view().node(id), "a dry run does not remove it");
  }

  private LeavingTasks leavingTasks() {
    return new LeavingTasks(store.view(), placement, time.now());
  }

  private boolean isLeft(NodeId node) {
    return !leavingTasks().isAnyOn(node(node));
  }

  private boolean isSettled() {
    View view = store.view();
    return courses.keySet().stream()
        .flatMap(service -> view.tasksOf(service).stream())
        .noneMatch(task ->
            task.isDesiredAlive()
                && task.state().isBefore(TaskState.RUNNING)
                && !TaskWaits.isUnschedulable(task));
  }

  private List<ServiceMoves> moves() {
    List<ServiceMoves> moves = new ArrayList<>();
    courses.forEach((id, course) -> {
      Service service = store.view().service(id);
      if (service != null) {
        moves.add(
            new ServiceMoves(
                service.qualifiedName(),
                TaskTally.wanted(store.view(), service, placement.eligibility()),
                course.fewestRunning,
                course.steps));
      }
    });
    moves.sort(Comparator.comparing(ServiceMoves::service));
    return moves;
  }

  /**
   * Returns an evaluator that checks whether services have converged in the simulated state. It
   * does not wait for a running task to prove stable, because tasks never fail in a dry run.
   */
  private Convergences convergences() {
    return new Convergences(
        store.view().in(start.confinedTo()),
        List.of(),
        placement,
        time.now().plus(TaskTally.DEFAULT_STEADY_TIME),
        Duration.ZERO);
  }

  private ServicePlan result(ServiceId id) {
    View end = store.view();
    Convergence outcome = convergences().judge(id);
    Service before = start.service(id);
    Service after = Objects.requireNonNull(end.service(id), "a dry run does not remove it");
    UpdateStatus update = after.updateStatus();
    ServiceTimeline course = courses.computeIfAbsent(id, this::course);
    return new ServicePlan(
        kind(before, after),
        before == null ? 0 : before.meta().version(),
        after.spec(),
        before == null ? List.of() : FieldChange.between(before.spec(), after.spec()),
        course.steps,
        course.fewestRunning,
        outcome == null ? convergences().timedOut(id, HORIZON) : outcome,
        Stream.of(
                update == null || before == null ? "" : update.message(),
                ConcurrentVolumeWriters.warning(after.spec()))
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining("; ")));
  }

  private static Kind kind(@Nullable Service before, Service after) {
    if (before == null) {
      return Kind.CREATE;
    }
    return before.spec().equals(after.spec()) ? Kind.NOTHING : Kind.UPDATE;
  }

  private void note(Commit commit) {
    if (!begun) {
      return;
    }
    List<ServiceTimeline> changed = new ArrayList<>();
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Task task) {
        boolean runs = isRunning((Task) change.after());
        if (runs != isRunning((Task) change.before())) {
          ServiceTimeline course = courses.computeIfAbsent(task.serviceId(), this::course);
          course.running += runs ? 1 : -1;
          course.steps.add(step(commit, task, runs ? Action.START : Action.STOP));
          changed.add(course);
        }
      }
    }
    changed.forEach(
        course -> course.fewestRunning = Math.min(course.fewestRunning, course.running));
  }

  private Step step(Commit commit, Task task, Action action) {
    NodeId node = Objects.requireNonNull(task.nodeId(), "it ran somewhere");
    Node known = start.node(node);
    return new Step(
        Duration.between(begin, commit.at()),
        action,
        task.slot(),
        node,
        known == null ? "" : known.hostname());
  }

  private ServiceTimeline course(ServiceId service) {
    return new ServiceTimeline(
        (int) start.tasksOf(service).stream().filter(DryRun::isRunning).count());
  }

  private static boolean isRunning(@Nullable Task task) {
    return task != null && task.state() == TaskState.RUNNING;
  }

  @Override
  public void close() {
    control.close();
    store.close();
    loop.close();
  }
}

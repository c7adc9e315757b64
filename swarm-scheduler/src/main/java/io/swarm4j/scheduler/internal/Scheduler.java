package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Task;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Placements;
import io.swarm4j.orchestrator.internal.Preemption;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each pending task to a node, or records in the task's status why no node is suitable.
 *
 * <p>The scheduler places tasks immediately, without waiting to batch them. A task that fits on no
 * node stays pending. It is tried again when a node joins, becomes ready or active, changes its
 * labels or gains resources, or when another task frees capacity.
 *
 * <p>While this manager is the leader, the scheduler keeps an in-memory model of all nodes and
 * tasks. The model makes each placement cheap, but must be rebuilt by every new leader. All methods
 * run on the leader's loop. To compute placements on another thread, use a {@link PlacementEngine}.
 */
public final class Scheduler implements Reconciler {
  private final PlacementOptions options;
  private @Nullable SchedulingTurns turns;
  private Supplier<List<Change>> unread = List::of;

  /** The changes that the model has received since the last call of {@link #reconcile}. */
  private List<Change> readEarly = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  /** Creates a scheduler with {@link PlacementOptions#DEFAULT}, which places tasks like Docker. */
  public Scheduler() {
    this(PlacementOptions.DEFAULT);
  }

  /** Creates a scheduler with the given strategy, filters and scorers. */
  public Scheduler(PlacementOptions options) {
    this.options = options;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    if (newControl instanceof Placements.Registry registry) {
      unread = registry.register(new ModelPlacements(options, this::currentModel));
    }
    rebuild(tx);
  }

  private void rebuild(Transaction tx) {
    turns = new SchedulingTurns(options, control, tx);
    turns.work(tx);
  }

  private ClusterModel currentModel(Transaction tx) {
    List<Change> changes = unread.get();
    readEarly.addAll(changes);
    return Objects.requireNonNull(turns).update(changes, tx);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    SchedulingTurns present = turns;
    if (present == null) {
      throw new IllegalStateException("the scheduler was not begun");
    }
    List<Change> all = changes;
    if (!readEarly.isEmpty()) {
      all = readEarly;
      all.addAll(changes);
      readEarly = new ArrayList<>();
    }
    if (all.stream().anyMatch(Scheduler::isFounding)) {
      rebuild(tx);
      return;
    }
    present.update(changes, tx);
    present.follow(all, tx);
    present.work(tx);
  }

  /**
   * Checks whether a change gives the cluster a new id. The scheduler's model must then be rebuilt,
   * because the id is the default seed for breaking ties.
   */
  private static boolean isFounding(Change change) {
    return change.latest() instanceof Cluster now
        && !(change.before() instanceof Cluster before && before.id().equals(now.id()));
  }

  @Override
  public void end() {
    turns = null;
    readEarly.clear();
  }

  /**
   * Finds the tasks that must be preempted for a waiting task to fit, as specified by {@link
   * Preemption.Search#find}. Returns an empty list if this manager is not the leader. Must be
   * called on the leader's loop.
   *
   * @since 0.2.0
   */
  public List<Task> findVictims(
      Task task, State state, Predicate<List<Task>> mayEnd, Preemption.Priority priority) {
    SchedulingTurns present = turns;
    return present == null ? List.of() : present.findVictims(task, state, mayEnd, priority);
  }

  /**
   * Explains for each node whether it could run a task now, by running all filters on it. Must be
   * called on the leader's loop. On other threads, use {@link PlacementEngine#explain}.
   *
   * @throws IllegalArgumentException if the task's spec is not in {@code state}
   */
  public Explanation explain(Task task, State state, Instant now) {
    SchedulingTurns present = turns;
    return present == null
        ? PlacementEngine.of(state, options).explain(task, state, now)
        : present.explain(task, state, now);
  }
}

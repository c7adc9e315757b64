package io.swarm4j.internal.explain;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Task;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.Verdict;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.scheduler.internal.PlacementEngine;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import java.lang.ref.SoftReference;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the scheduler's model of the cluster, which is needed to explain why tasks can or cannot
 * be placed. One model is kept for each of the few most recently used versions of the state.
 *
 * <p>Building a model visits all tasks, so explaining all services would take quadratic time
 * without the cache. This class is thread-safe.
 */
public final class PlacementModels {
  /**
   * The maximum number of cached views. Several are kept, because concurrent callers may each have
   * a different view.
   */
  private static final int MAX_VIEWS = 4;

  private final PlacementOptions options;
  private final Eligibility eligibility;
  private final Map<View, SoftReference<Model>> models = new WeakHashMap<>();

  /**
   * The data that is cached for one view. It must not reference the view, because the view is its
   * key in a weak map.
   */
  private static final class Model {
    private final Map<NodeId, Resources> reserved = new HashMap<>();
    private @Nullable PlacementEngine engine;
  }

  public PlacementModels(PlacementOptions options) {
    this.options = options;
    this.eligibility = new Eligibility(options.filters());
  }

  /** Returns the scheduler's rule for the nodes on which the tasks of a spec belong. */
  public Eligibility eligibility() {
    return eligibility;
  }

  /**
   * Evaluates all placement filters on all nodes for a task, and returns why each node is suitable
   * or not.
   */
  public Explanation explain(Task task, View seen, Instant now) {
    if (!seen.confinedTo().isEmpty() && seen.service(task.serviceId()) == null) {
      throw new NotFoundException("scope " + seen.confinedTo() + " has no such task");
    }
    View view = Confinement.whole(seen);
    Model model = model(view);
    synchronized (model) {
      if (model.engine == null) {
        model.engine = PlacementEngine.of(view, options);
      }
      return model.engine.explain(task, view, now);
    }
  }

  /**
   * Removes the information that a tenant may not see from the explanation of a task's placement.
   * The details of nodes are hidden, and so are task counts that include other tenants' tasks. The
   * explanation is unchanged if {@code view} is not confined to a tenant's scope.
   */
  public static Explanation shown(Explanation whole, View view) {
    if (view.confinedTo().isEmpty()) {
      return whole;
    }
    List<Verdict> verdicts = whole.verdicts().stream().map(each -> shown(each, view)).toList();
    return new Explanation(
        whole.task(), verdicts, whole.summary(), whole.reason(), whole.remedies(), whole.account());
  }

  private static Verdict shown(Verdict verdict, View view) {
    Node node = Objects.requireNonNull(view.node(verdict.node().id()));
    return verdict instanceof Verdict.Suits suits
        ? new Verdict.Suits(
            node, suits.recentFailures(), 0, suits.tasksOfService(), suits.tasksOfService())
        : new Verdict.Refused(node, ((Verdict.Refused) verdict).refusals());
  }

  /** Returns the total CPU and memory that the tasks on a node reserve. */
  Resources reserved(NodeId node, View seen) {
    View view = Confinement.whole(seen);
    Model model = model(view);
    synchronized (model) {
      return model.reserved.computeIfAbsent(node, _ -> sum(node, view));
    }
  }

  private static Resources sum(NodeId node, View view) {
    long cpus = 0;
    long memory = 0;
    for (Task task : view.tasksOn(node)) {
      if (task.holdsNode()) {
        Resources reserved = view.specOf(task).task().resources().reserved();
        cpus += reserved.nanoCpus();
        memory += reserved.memoryBytes();
      }
    }
    return new Resources(cpus, memory, List.of());
  }

  private synchronized Model model(View view) {
    SoftReference<Model> cached = models.get(view);
    Model model = cached == null ? null : cached.get();
    if (model == null) {
      if (models.size() >= MAX_VIEWS) {
        models.keySet().stream()
            .min(Comparator.comparingLong(View::revision))
            .ifPresent(models::remove);
      }
      model = new Model();
      models.put(view, new SoftReference<>(model));
    }
    return model;
  }
}

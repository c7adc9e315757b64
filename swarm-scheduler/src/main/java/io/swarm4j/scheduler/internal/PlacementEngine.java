package io.swarm4j.scheduler.internal;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides which node runs each task, and explains its decisions. This is the scheduler's logic as a
 * library, which works on any {@link State} and writes nothing to a store.
 *
 * <pre>{@code
 * PlacementEngine engine = PlacementEngine.of(view, PlacementOptions.DEFAULT);
 * List<Decision> decisions = engine.place(tasks, view, now);
 * }</pre>
 *
 * <p>The same state, options and seed always produce the same decisions. An engine keeps its own
 * model of the nodes and tasks. This makes placement fast, but the caller must keep the model
 * current with {@link #apply}. This class is not thread-safe. See {@code docs/placement.md} in the
 * manual.
 */
public final class PlacementEngine {
  private final ClusterModel model;

  private PlacementEngine(ClusterModel model) {
    this.model = model;
  }

  /** Creates an engine whose model contains all nodes and tasks of {@code state}. */
  public static PlacementEngine of(State state, PlacementOptions options) {
    ClusterModel model = newModel(state, options, ClusterModel.Listener.NONE);
    model.load(state);
    return new PlacementEngine(model);
  }

  static ClusterModel newModel(
      State state, PlacementOptions options, ClusterModel.Listener listener) {
    long seed = options.seed().orElse(state.cluster().id().hi() ^ state.cluster().id().lo());
    return new ClusterModel(options, seed, listener);
  }

  /**
   * Updates the engine's model for a change of a node, task or service. Changes of other objects
   * are ignored.
   *
   * @param state a state that already contains the change
   */
  public void apply(Change change, State state) {
    model.apply(change, state);
  }

  /**
   * Chooses nodes for pending tasks. The engine counts the placed tasks in all later decisions.
   *
   * <p>Tasks with the same service and spec version are placed as a group, in the given order, and
   * the groups are placed in the order of their first task. The result is the same as placing the
   * tasks one by one in that order.
   *
   * @param state the state that contains the specs of the tasks
   * @param now the current time; task failures in the preceding five minutes count against their
   *     nodes
   * @return one decision for each task, in the order of {@code tasks}
   * @throws IllegalArgumentException if the spec of a task is not in {@code state}
   */
  public List<Decision> place(List<Task> tasks, State state, Instant now) {
    Decision[] decisions = new Decision[tasks.size()];
    Map<TaskGroup, List<Integer>> groups = new LinkedHashMap<>();
    for (int i = 0; i < decisions.length; i++) {
      Task task = tasks.get(i);
      TaskGroup group = groupOf(task, state);
      if (task.nodeId() == null) {
        groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(i);
      } else {
        decisions[i] = confirm(task, group, task.nodeId());
      }
    }
    Map<TaskGroup, Long> situations = new HashMap<>();
    groups.forEach((group, members) -> {
      placeGroup(tasks, decisions, group, members, now);
      situations.put(group, model.situationOf(group));
    });
    while (retry(tasks, decisions, groups, situations, now)) {}
    return List.of(decisions);
  }

  /**
   * Tries again to place the tasks for which no node was found. A task is retried only if its
   * placement rules refer to other tasks, and such tasks have been placed since it was rejected.
   * Returns whether any task was retried.
   */
  private boolean retry(
      List<Task> tasks,
      Decision[] decisions,
      Map<TaskGroup, List<Integer>> groups,
      Map<TaskGroup, Long> situations,
      Instant now) {
    boolean tried = false;
    for (Map.Entry<TaskGroup, List<Integer>> entry : groups.entrySet()) {
      TaskGroup group = entry.getKey();
      long situation = model.situationOf(group);
      if (!Objects.equals(situations.put(group, situation), situation)) {
        List<Integer> refused =
            entry.getValue().stream()
                .filter(member -> decisions[member] instanceof Decision.Refused)
                .toList();
        placeGroup(tasks, decisions, group, refused, now);
        situations.put(group, model.situationOf(group));
        tried |= !refused.isEmpty();
      }
    }
    return tried;
  }

  private Decision confirm(Task task, TaskGroup group, NodeId node) {
    int slot = model.nodes.slotOf(node);
    model.rulesFor(group);
    int check = slot < 0 ? Checks.ABSENT : model.checks.firstRefusal(group, slot);
    if (check == Checks.PASS) {
      model.take(group, slot);
      return new Decision.Placed(task, node, model.settle(group, slot, task.id()));
    }
    Reason.NoSuitableNode reason = model.checks.refusalOf(check);
    return new Decision.Refused(task, Refusals.bareText(reason), reason);
  }

  private void placeGroup(
      List<Task> tasks, Decision[] decisions, TaskGroup group, List<Integer> members, Instant now) {
    NodeSelector selector = model.fill(group, now);
    int slot = 0;
    Reason.@Nullable NoSuitableNode reason = null;
    for (int member : members) {
      Task task = tasks.get(member);
      slot = slot < 0 ? -1 : selector.next();
      if (slot >= 0) {
        List<GenericResource> assigned = model.settle(group, slot, task.id());
        decisions[member] = new Decision.Placed(task, model.nodes.idIn(slot), assigned);
      } else {
        reason = reason == null ? refusals(group).reason() : reason;
        decisions[member] = new Decision.Refused(task, Refusals.text(reason), reason);
      }
    }
  }

  private Refusals refusals(TaskGroup group) {
    model.rulesFor(group);
    Refusals refusals = new Refusals(model.checks);
    for (int slot = 0; slot < model.nodes.slotCount(); slot++) {
      refusals.count(model.checks.firstRefusal(group, slot), 1);
    }
    return refusals;
  }

  /**
   * Explains for each node whether it could run a task now, by running all filters on it. The task
   * is not placed.
   *
   * @param state the state that contains the task's spec
   * @param now the current time; task failures in the preceding five minutes count against their
   *     nodes
   * @throws IllegalArgumentException if the task's spec is not in {@code state}
   */
  public Explanation explain(Task task, State state, Instant now) {
    return Explainer.explain(model, task, groupOf(task, state), now);
  }

  private TaskGroup groupOf(Task task, State state) {
    TaskGroup group = model.groupOf(task, state);
    if (group == null) {
      throw unknownSpec(task);
    }
    return group;
  }

  static IllegalArgumentException unknownSpec(Task task) {
    return new IllegalArgumentException(
        "task "
            + task.id()
            + " refers to version "
            + task.specVersion()
            + " of service "
            + task.serviceId()
            + ", which the given state does not have");
  }
}

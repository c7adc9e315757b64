package io.swarm4j.sim;

import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.QuotaAmounts;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no commit lets a tenant's scope exceed its quota. The scope's regular tasks, counted
 * once per replica, must fit into the quota. Updates may run extra tasks, but all tasks together
 * may use at most twice the quota.
 *
 * <p>A scope can already be over its quota, because the quota was lowered or a lost node has
 * returned with its tasks. Such a scope may get new tasks only to replace existing ones. It may get
 * replacements for tasks that are terminating, and otherwise one replacement at a time.
 *
 * <p>A commit that places tasks may also change the quota, a node or a service's update. Such a
 * commit is accepted if the tasks fit under either the old or the new conditions.
 */
final class QuotasAreKept implements Invariant {
  static final String NAME = "a scope's tasks stay within its quota and the allowance for updates";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    Map<String, List<Task>> placed = new LinkedHashMap<>();
    for (Change change : commit.changes()) {
      if (change.after() instanceof Task task
          && !task.scope().isEmpty()
          && isPlaced(task)
          && !isPlaced(commit.before().task(task.id()))) {
        placed.computeIfAbsent(task.scope(), _ -> new ArrayList<>()).add(task);
      }
    }
    placed.forEach((scope, tasks) -> {
      for (Resource resource : QuotaAmounts.OF_TASKS) {
        long quota =
            Math.max(
                quota(commit.before(), scope, resource), quota(commit.after(), scope, resource));
        if (quota < Long.MAX_VALUE) {
          String problem = new Count(commit, false, resource).problem(scope, quota, tasks);
          if (!problem.isEmpty()
              && !new Count(commit, true, resource).problem(scope, quota, tasks).isEmpty()) {
            breach.accept(problem);
          }
        }
      }
    });
  }

  /**
   * Does nothing, because a quota may be lowered below the current usage. A single state therefore
   * cannot show a violation.
   */
  @Override
  public void check(State state, Consumer<String> breach) {}

  /**
   * Returns the tasks of a scope that are waiting for quota although they would fit into it. A
   * scope may exceed its quota during updates, but this check uses only the plain quota.
   *
   * <p>Returns an empty list if a task of the scope terminated in the last commit. That task's
   * share of the quota stays reserved for its replacement until the next commit.
   */
  static List<Task> waitingNeedlessly(State state, String scope) {
    if (state.in(scope).tasks().stream()
        .anyMatch(task -> task.state().isTerminal() && task.meta().version() == state.revision())) {
      return List.of();
    }
    return state.in(scope).tasks().stream()
        .filter(task -> task.isDesiredAlive() && TaskWaits.isWaitingForQuota(task))
        .filter(task ->
            QuotaAmounts.OF_TASKS.stream()
                .allMatch(resource -> {
                  Count count = new Count(state, state, state, resource);
                  return count.total(count.holders(state, scope)) + count.amount(task)
                      <= quota(state, scope, resource);
                }))
        .toList();
  }

  private static boolean isPlaced(@Nullable Task task) {
    return task != null && task.holdsNode() && !task.state().isBefore(TaskState.ASSIGNED);
  }

  private static long quota(State state, String name, Resource resource) {
    Scope scope = state.scopeNamed(name);
    return scope == null ? 0 : scope.quota().limit(resource).orElse(Long.MAX_VALUE);
  }

  /**
   * Computes a scope's usage of one resource before and after a commit.
   *
   * @param judged either {@code before} or {@code after}. Both computations use this state to
   *     determine which nodes are up, and which tasks are temporary additions of an update
   */
  private record Count(State before, State after, State judged, Resource resource) {
    Count(Commit commit, boolean asBefore, Resource resource) {
      this(commit.before(), commit.after(), asBefore ? commit.before() : commit.after(), resource);
    }

    /**
     * Returns a description of how the newly placed tasks exceed the quota, or an empty string if
     * they do not.
     */
    String problem(String scope, long quota, List<Task> placed) {
      List<Task> all = holders(after, scope);
      List<Task> earlier = holders(before, scope);
      String where =
          "scope "
              + scope
              + " with a quota of "
              + QuotaAmounts.text(resource, quota)
              + " was assigned the tasks "
              + placed.stream().map(after::nameOf).toList();
      boolean grew = ofSlots(all) > ofSlots(earlier);
      if (grew && ofSlots(all) > quota) {
        return where + ", so its slots now use " + ofSlots(all);
      }
      boolean isOnlyReplacement =
          !grew
              && all.size() == all.stream().map(Count::slot).distinct().count() + 1
              && all.stream()
                  .map(task -> before.task(task.id()))
                  .allMatch(task -> task == null || task.isDesiredAlive());
      return total(all) > total(earlier) && total(all) - quota > quota && !isOnlyReplacement
          ? where + ", so its tasks now use " + total(all)
          : "";
    }

    List<Task> holders(State state, String scope) {
      return state.in(scope).tasks().stream()
          .filter(task -> isPlaced(task) && isUp(judged, task))
          .toList();
    }

    long amount(Task task) {
      return QuotaAmounts.ofTask(
          (after.task(task.id()) == null ? before : after).specOf(task), resource);
    }

    long total(List<Task> tasks) {
      return tasks.stream().mapToLong(this::amount).reduce(0, QuotaAmounts::sum);
    }

    private long ofSlots(List<Task> tasks) {
      Map<List<Object>, Long> largest = new HashMap<>();
      for (Task task : tasks) {
        if (!isExtra(judged, task) && !isExtra(after, task)) {
          largest.merge(slot(task), amount(task), Math::max);
        }
      }
      return largest.values().stream().reduce(0L, QuotaAmounts::sum);
    }

    private static List<Object> slot(Task task) {
      return List.of(task.serviceId(), task.slot(), task.iteration());
    }

    private static boolean isUp(State state, Task task) {
      Node node = task.nodeId() == null ? null : state.node(task.nodeId());
      return node != null && node.status().state() != Node.NodeState.DOWN;
    }

    private static boolean isExtra(State state, Task task) {
      Service service = state.service(task.serviceId());
      Node node = task.slot() instanceof SlotKey.OnNode own ? state.node(own.node()) : null;
      return service != null
          && !service.spec().mode().isJob()
          && (service.isCanary(task)
              || (node != null && !service.stable().spec().task().placement().allows(node)));
    }
  }
}

package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the quota of a scope before a task is assigned to a node, regardless of how the task was
 * created.
 *
 * <p>If a task would exceed the quota, this class writes {@link Reason.Quota} into the task's
 * status. The scheduler does not queue the task until this class clears that reason. The scope's
 * usage is recomputed from the state in each scheduling round.
 */
final class QuotaGate {
  /**
   * The tasks that are waiting for quota, by scope and in the order in which they started to wait.
   */
  private final Map<String, Set<TaskId>> waiting = new LinkedHashMap<>();

  /**
   * The scopes whose waiting tasks must be checked again, because the scope's objects or the nodes
   * have changed.
   */
  private final Set<String> changed = new LinkedHashSet<>();

  private final Map<String, ScopeUsage> usages = new HashMap<>();

  /**
   * The tasks that terminated in the current transaction, as they were before they terminated,
   * keyed by the name of their scope.
   */
  private final Map<String, List<Task>> justEnded = new LinkedHashMap<>();

  private final Eligibility eligibility;
  private long turn;

  QuotaGate(PlacementOptions options, State state) {
    this.eligibility = new Eligibility(options.filters());
    for (Scope scope : state.scopes()) {
      state.in(scope.name()).tasks().stream().filter(QuotaGate::waits).forEach(this::note);
    }
    changed.addAll(waiting.keySet());
  }

  private static boolean waits(Task task) {
    return task.state() == TaskState.PENDING
        && task.isDesiredAlive()
        && TaskWaits.isWaitingForQuota(task);
  }

  private void note(Task task) {
    waiting.computeIfAbsent(task.scope(), _ -> new LinkedHashSet<>()).add(task.id());
  }

  /**
   * Starts a scheduling round. Discards the cached resource usage of all scopes. If the changes may
   * affect a scope whose tasks are waiting for quota, marks that scope for another check.
   */
  void follow(List<Change> changes, State state) {
    usages.clear();
    if (turn != state.revision()) {
      turn = state.revision();
      justEnded.keySet().stream().filter(waiting::containsKey).forEach(changed::add);
      justEnded.clear();
    }
    for (Change change : changes) {
      String name = change.latest() instanceof Scope scope ? scope.name() : change.latest().scope();
      if (!name.isEmpty()
          && change.before() instanceof Task before
          && before.holdsNode()
          && change.after() instanceof Task after
          && after.meta().version() == turn
          && !after.holdsNode()) {
        justEnded.computeIfAbsent(name, _ -> new ArrayList<>()).add(before);
      }
      if (change.latest() instanceof Node) {
        changed.addAll(waiting.keySet());
      } else if (waiting.containsKey(name)) {
        changed.add(name);
      }
    }
  }

  /**
   * Passes waiting tasks back to the scheduler if they now fit into their scope's quota.
   *
   * <p>This method runs at the end of a scheduling round. Replacement tasks are therefore placed
   * first, and the waiting tasks cannot take the quota that they need.
   *
   * @return false if another transaction is needed to finish
   */
  boolean release(Transaction tx) {
    for (Iterator<String> scopes = changed.iterator(); scopes.hasNext(); scopes.remove()) {
      if (!release(scopes.next(), tx)) {
        return false;
      }
    }
    return justEnded.keySet().stream().noneMatch(waiting::containsKey);
  }

  private boolean release(String scope, Transaction tx) {
    ScopeUsage expected = count(scope, tx);
    Set<TaskId> ids = waiting.getOrDefault(scope, Set.of());
    for (Iterator<TaskId> i = ids.iterator(); i.hasNext(); ) {
      if (tx.isFull()) {
        return false;
      }
      Task task = tx.task(i.next());
      if (task == null || !waits(task)) {
        i.remove();
        continue;
      }
      Reason.Quota refusal = expected.refusal(task);
      explain(task, refusal, tx);
      if (refusal == null) {
        expected.add(task);
        i.remove();
      }
    }
    if (ids.isEmpty()) {
      waiting.remove(scope);
    }
    return true;
  }

  /**
   * Checks whether a task fits into the quota of its scope. If not, records the reason in the
   * task's status and makes the task wait.
   */
  boolean admits(Task task, Transaction tx) {
    Reason.Quota refusal = task.scope().isEmpty() ? null : usage(task, tx).refusal(task);
    if (refusal != null) {
      explain(task, refusal, tx);
      note(task);
    }
    return refusal == null;
  }

  /** Adds a task that was just assigned to a node to the usage of its scope. */
  void placed(Task task, Transaction tx) {
    if (!task.scope().isEmpty()) {
      usage(task, tx).add(task);
    }
  }

  private ScopeUsage usage(Task task, State state) {
    return usages.computeIfAbsent(task.scope(), name -> count(name, state));
  }

  private ScopeUsage count(String scope, State state) {
    return new ScopeUsage(
        state, state.scopeNamed(scope), justEnded.getOrDefault(scope, List.of()), eligibility);
  }

  private static void explain(Task task, Reason.@Nullable Quota refusal, Transaction tx) {
    if (refusal == null || !refusal.equals(task.status().reason())) {
      tx.put(
          task.withStatus(task.status().because(refusal, refusal == null ? "" : refusal.detail())));
    }
  }
}

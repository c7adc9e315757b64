package io.swarm4j.scheduler;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskWaits;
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
 * The gate that a task of a scope passes before it gets a node, whatever has made the task.
 *
 * <p>A task that does not fit gets {@link Reason.Quota}, which takes it out of the scheduler's
 * queues until this gate clears the reason. Usage is counted anew from the state in each round.
 */
final class QuotaGate {
  /** By scope, the tasks that wait for its quota, longest first. */
  private final Map<String, Set<TaskId>> waiting = new LinkedHashMap<>();

  /** The scopes among those in which something has changed. */
  private final Set<String> changed = new LinkedHashSet<>();

  private final Map<String, ScopeUsage> usages = new HashMap<>();

  /** By scope, the tasks that have ended in this turn, as they were before. */
  private final Map<String, List<Task>> justEnded = new LinkedHashMap<>();

  private long turn;

  QuotaGate(State state) {
    for (Scope scope : state.scopes()) {
      state.in(scope.name()).tasks().stream().filter(QuotaGate::waits).forEach(this::note);
    }
    changed.addAll(waiting.keySet());
  }

  private static boolean waits(Task task) {
    return task.state() == TaskState.PENDING && task.isDesiredAlive() && TaskWaits.isForQuota(task);
  }

  private void note(Task task) {
    waiting.computeIfAbsent(task.scope(), any -> new LinkedHashSet<>()).add(task.id());
  }

  /** Begins a round. */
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
        justEnded.computeIfAbsent(name, any -> new ArrayList<>()).add(before);
      }
      if (change.latest() instanceof Node) {
        changed.addAll(waiting.keySet());
      } else if (waiting.containsKey(name)) {
        changed.add(name);
      }
    }
  }

  /**
   * Ends a round: returns to the scheduler the waiting tasks that fit now. They come last, so that
   * they do not take the room of a task that is being replaced.
   *
   * @return false if another turn is needed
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

  /** Whether a task may get a node now; if not, it is made to wait. */
  boolean admits(Task task, Transaction tx) {
    Reason.Quota refusal = task.scope().isEmpty() ? null : usage(task, tx).refusal(task);
    if (refusal != null) {
      explain(task, refusal, tx);
      note(task);
    }
    return refusal == null;
  }

  /** A task that was admitted has got a node. */
  void placed(Task task, Transaction tx) {
    if (!task.scope().isEmpty()) {
      usage(task, tx).add(task);
    }
  }

  private ScopeUsage usage(Task task, State state) {
    return usages.computeIfAbsent(task.scope(), name -> count(name, state));
  }

  private ScopeUsage count(String scope, State state) {
    return new ScopeUsage(state, state.scopeNamed(scope), justEnded.getOrDefault(scope, List.of()));
  }

  private static void explain(Task task, Reason.@Nullable Quota refusal, Transaction tx) {
    if (refusal == null || !refusal.equals(task.status().reason())) {
      tx.put(
          task.withStatus(task.status().because(refusal, refusal == null ? "" : refusal.detail())));
    }
  }
}

package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.Sample;
import io.swarm4j.model.Meta;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.UsageAccountId;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.StoredKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the cumulative resource usage of tasks, services and scopes on the leader. It combines
 * the totals that are stored as {@link UsageAccount}s with newer totals that exist only in memory.
 *
 * <p>To limit writes to the log, a task's total is stored only when the task terminates, or one
 * minute after a new usage sample. When a task is deleted, its total is added to that of its
 * service. When a service is deleted, its total is added to that of its scope. This happens in the
 * transaction of the deletion, so the sums do not change.
 *
 * <p>This class is confined to the manager's loop.
 */
final class UsageLedger implements Reconciler {
  private static final Duration CHECKPOINT = Duration.ofMinutes(1);

  /**
   * The number of deleted tasks that are remembered, so that connections that a load balancer
   * reports late can still be counted.
   */
  private static final int MAX_DELETED = 10_000;

  private final Map<UsageAccountId, UsageAccount> unstored = new LinkedHashMap<>();
  private final Set<UsageAccountId> due = new LinkedHashSet<>();
  private final Map<TaskId, Owner> deleted = new LinkedHashMap<>();
  private @Nullable Control control;
  private boolean checkpointPlanned;

  /** The service and scope to which the usage of a deleted task is charged. */
  private record Owner(ServiceId service, String scope, UsageAccountId scopeAccount) {}

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    for (UsageAccount account : StoredKind.usageAccounts(tx)) {
      if (isClosed(tx, account)) {
        due.add(account.id());
      }
    }
  }

  /**
   * Adds resource usage samples to the running totals of their tasks.
   *
   * @param node the node that sent the samples. Cumulative values are ignored for tasks that do not
   *     run on this node. Null skips this check, for totals that an earlier leader has already
   *     checked
   * @param store whether to write the totals to the store now, instead of at the next periodic
   *     checkpoint
   * @return the totals that have changed but are not stored by this call
   */
  List<Sample> addSamples(
      Transaction tx, @Nullable NodeId node, List<Sample> samples, boolean store) {
    List<Sample> changed = new ArrayList<>();
    for (Sample sample : samples) {
      Task task = tx.task(sample.task());
      long added = Math.max(0, sample.newConnections());
      if (task == null) {
        addLate(tx, deleted.get(sample.task()), added);
        continue;
      }
      UsageAccount before = accountOf(tx, task);
      boolean believed = node == null || node.equals(task.nodeId());
      long nanos = believed ? Math.max(0, sample.cpuNanos() - before.cpuNanos()) : 0;
      added += believed ? Math.max(0, sample.connections() - before.connections()) : 0;
      if (nanos > 0 || added > 0) {
        UsageAccount after = before.plus(nanos, added);
        unstored.put(after.id(), after);
        if (store || task.state().isTerminal()) {
          due.add(after.id());
        } else {
          changed.add(Sample.ofTotals(task.id(), after.cpuNanos(), after.connections()));
          planCheckpoint();
        }
      }
    }
    settleDue(tx);
    return changed;
  }

  private void addLate(Transaction tx, @Nullable Owner owner, long connections) {
    if (owner != null
        && connections > 0
        && owner.scopeAccount().equals(scopeAccount(tx, owner.scope()))) {
      add(tx, owner.service(), owner.scope(), 0, connections);
    }
  }

  private void planCheckpoint() {
    if (!checkpointPlanned && control != null) {
      checkpointPlanned = true;
      control.after(
          CHECKPOINT,
          tx -> {
            checkpointPlanned = false;
            checkpoint(tx);
          });
    }
  }

  /**
   * Writes to the store all resource usage totals that have so far changed only in memory. Totals
   * that do not fit into {@code tx} are written in later transactions.
   */
  void checkpoint(Transaction tx) {
    due.addAll(unstored.keySet());
    settleDue(tx);
  }

  /**
   * Returns the current resource usage totals of a task, or an empty account if no usage has been
   * recorded.
   */
  UsageAccount accountOf(State state, Task task) {
    UsageAccountId id = UsageAccountId.of(task.id());
    UsageAccount known = find(state, id);
    return known != null
        ? known
        : new UsageAccount(id, Meta.NEW.in(task.scope()), task.serviceId(), task.id(), 0, 0);
  }

  /** Returns the current accounts of a scope, or of all scopes if {@code scope} is null. */
  Collection<UsageAccount> accounts(State state, @Nullable String scope) {
    Map<UsageAccountId, UsageAccount> all = new LinkedHashMap<>();
    StoredKind.usageAccounts(scope == null ? state : state.in(scope))
        .forEach(one -> all.put(one.id(), one));
    for (UsageAccount newer : unstored.values()) {
      if (scope == null || scope.equals(newer.scope())) {
        all.put(newer.id(), newer);
      }
    }
    return all.values();
  }

  private @Nullable UsageAccount find(State state, UsageAccountId id) {
    UsageAccount newer = unstored.get(id);
    return newer != null ? newer : (UsageAccount) state.object(id);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Task task) {
        if (!unstored.isEmpty() && task.state().isTerminal()) {
          due.add(UsageAccountId.of(task.id()));
        }

      } else if (change.before() instanceof Task task) {
        noteDeleted(tx, task);
        closeAccount(tx, UsageAccountId.of(task.id()));
      } else if (change.after() == null && change.before() instanceof Service service) {
        closeAccount(tx, UsageAccountId.of(service.id()));
      }
    }
    settleDue(tx);
  }

  private void closeAccount(Transaction tx, UsageAccountId id) {
    if (find(tx, id) != null) {
      due.add(id);
    }
  }

  private void noteDeleted(Transaction tx, Task task) {
    UsageAccountId scope = task.attachments().isEmpty() ? null : scopeAccount(tx, task.scope());
    if (scope != null) {
      deleted.put(task.id(), new Owner(task.serviceId(), task.scope(), scope));
      if (deleted.size() > MAX_DELETED) {
        deleted.remove(deleted.keySet().iterator().next());
      }
    }
  }

  private void settleDue(Transaction tx) {
    for (Iterator<UsageAccountId> i = due.iterator(); i.hasNext() && !tx.isFull(); ) {
      UsageAccountId id = i.next();
      i.remove();
      UsageAccount account = find(tx, id);
      if (account == null) {
        continue;
      }
      if (isClosed(tx, account)) {
        unstored.remove(id);
        tx.delete(id);
        add(tx, account.service(), account.scope(), account.cpuNanos(), account.connections());
      } else if (unstored.containsKey(id)) {
        store(tx, account);
      }
    }
    if (!due.isEmpty() && control != null) {
      control.again();
    }
  }

  /**
   * Returns whether the owner of a stored resource usage total is gone, so that the total must be
   * closed. This is the case if its task or service was deleted, or if its scope is being removed.
   */
  private static boolean isClosed(State state, UsageAccount account) {
    if (account.task() != null && state.task(account.task()) == null) {
      return true;
    }
    return (account.service() != null && state.service(account.service()) == null)
        || scopeAccount(state, account.scope()) == null;
  }

  /**
   * Adds usage to the account of a service, or to the account of its scope if the service no longer
   * exists.
   */
  private void add(
      Transaction tx, @Nullable ServiceId service, String scope, long nanos, long connections) {
    UsageAccountId ofScope = scopeAccount(tx, scope);
    if (ofScope == null) {
      return;
    }
    ServiceId owner = service != null && tx.service(service) != null ? service : null;
    UsageAccountId id = owner == null ? ofScope : UsageAccountId.of(owner);
    UsageAccount known = find(tx, id);
    UsageAccount before =
        known != null ? known : new UsageAccount(id, Meta.NEW.in(scope), owner, null, 0, 0);
    store(tx, before.plus(nanos, connections));
  }

  /**
   * Returns the id of the {@link UsageAccount} that holds a scope's total resource usage. Returns
   * null if the scope has been removed, because its accounts are deleted with it.
   */
  private static @Nullable UsageAccountId scopeAccount(State state, String name) {
    if (name.isEmpty()) {
      return UsageAccountId.DEFAULT_SCOPE;
    }
    Scope scope = state.scopeNamed(name);
    return scope == null || scope.isRemoved() ? null : UsageAccountId.of(scope.id());
  }

  private void store(Transaction tx, UsageAccount account) {
    unstored.remove(account.id());
    tx.put(account);
  }

  @Override
  public void end() {
    control = null;
    checkpointPlanned = false;
    unstored.clear();
    due.clear();
    deleted.clear();
  }
}

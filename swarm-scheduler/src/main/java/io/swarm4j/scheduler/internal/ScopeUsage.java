package io.swarm4j.scheduler.internal;

import static io.swarm4j.model.internal.QuotaAmounts.sum;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.QuotaAmounts;
import io.swarm4j.orchestrator.internal.LostTasks;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes the resources that the tasks of one tenant's scope use in a given state, and checks
 * whether another task fits into the scope's quota.
 *
 * <p>A task counts from its assignment until it terminates, unless its node is down. If a slot has
 * several tasks at once, only the largest of them counts towards the quota.
 *
 * <p>Updates need extra resources, so all tasks together may temporarily use up to twice the quota.
 * The extra amount covers additional tasks in a slot, canary tasks, and global tasks that are
 * leaving their node.
 *
 * <p>The resources of a task that has just terminated stay reserved for its pending replacement in
 * the same slot.
 */
final class ScopeUsage {
  private final State state;
  private final Eligibility eligibility;
  private final List<Account> accounts = new ArrayList<>();

  /**
   * Whether a replacement of tasks is in progress in this scope. This is true if a task that counts
   * towards the quota is stopping. It is also true if a task uses the additional quota that a scope
   * gets during updates.
   */
  private boolean isChanging;

  private record Slot(ServiceId service, SlotKey key, int iteration) {
    static Slot of(Task task) {
      return new Slot(task.serviceId(), task.slot(), task.iteration());
    }
  }

  /** The quota of one resource, such as memory, and the amount that a scope's tasks use. */
  private static final class Account {
    final Resource resource;
    final long quota;
    final Map<Slot, Long> largest = new HashMap<>();
    final Map<Slot, Long> inherited = new HashMap<>();
    long ofSlots;
    long total;

    Account(Resource resource, long quota) {
      this.resource = resource;
      this.quota = quota;
    }
  }

  /**
   * Computes how much of its quota a scope (tenant) uses.
   *
   * @param scope the scope, or null if no quota applies
   * @param justEnded the scope's tasks that terminated in the current transaction, as they were
   *     before they terminated
   */
  ScopeUsage(State state, @Nullable Scope scope, List<Task> justEnded, Eligibility eligibility) {
    this.state = state;
    this.eligibility = eligibility;
    if (scope == null) {
      return;
    }
    for (Resource resource : QuotaAmounts.OF_TASKS) {
      scope.quota().limit(resource).ifPresent(quota -> accounts.add(new Account(resource, quota)));
    }
    if (!accounts.isEmpty()) {
      state.in(scope.name()).tasks().stream().filter(this::holds).forEach(this::add);
      justEnded.stream()
          .filter(task -> holds(task) && hasPendingReplacement(task))
          .forEach(this::reserveForReplacement);
    }
  }

  private boolean hasPendingReplacement(Task ended) {
    return state.tasksIn(ended.serviceId(), ended.slot()).stream()
        .filter(task -> task.iteration() == ended.iteration() && task.isDesiredAlive())
        .anyMatch(task -> task.state() == TaskState.PENDING);
  }

  private void reserveForReplacement(Task ended) {
    Service service = state.service(ended.serviceId());
    if (service != null && service.specAt(ended.specVersion()) != null) {
      count(ended, false);
      isChanging = true;
      accounts.forEach(account ->
          account.inherited.merge(Slot.of(ended), amount(account, ended), QuotaAmounts::sum));
    }
  }

  private boolean holds(Task task) {
    Node node = task.nodeId() == null ? null : state.node(task.nodeId());
    return node != null
        && task.holdsNode()
        && !LostTasks.includes(state, task, node)
        && !task.state().isBefore(TaskState.ASSIGNED);
  }

  /** Adds a task that is being assigned to a node to the usage. */
  void add(Task task) {
    count(task, true);
  }

  private void count(Task task, boolean inherits) {
    boolean extra = isExtra(task);
    isChanging |= extra || !task.isDesiredAlive();
    for (Account account : accounts) {
      long amount = amount(account, task);
      account.total =
          sum(account.total, inherits ? beyond(account.inherited, task, amount) : amount);
      if (inherits) {
        account.inherited.remove(Slot.of(task));
      }
      if (!extra) {
        isChanging |= account.largest.containsKey(Slot.of(task));
        account.ofSlots = sum(account.ofSlots, beyond(account.largest, task, amount));
        account.largest.merge(Slot.of(task), amount, Math::max);
      }
    }
  }

  /**
   * Returns the reason why a task does not fit into the quota, or null if it fits. The reason's
   * message omits the current usage, so that the message does not change whenever other tasks
   * change.
   */
  Reason.@Nullable Quota refusal(Task task) {
    boolean extra = isExtra(task);
    for (Account account : accounts) {
      long amount = amount(account, task);
      long growth = extra ? 0 : beyond(account.largest, task, amount);
      if (growth > 0 && sum(account.ofSlots, growth) > account.quota) {
        return reason(
            account,
            "has no room for this task; scale down or remove other services, or have the quota"
                + " raised");
      }
      // Exempts a task from the limit of twice the quota if it only replaces a task that is at
      // least as large, and no other task is stopping or being updated. A scope whose quota was
      // lowered below its usage can then still replace its tasks one at a time.
      boolean isOnlyReplacement = !extra && growth == 0 && !isChanging;
      long more = beyond(account.inherited, task, amount);
      if (more > 0
          && sum(account.total, more) > sum(account.quota, account.quota)
          && !isOnlyReplacement) {
        return reason(
            account,
            "and the equal allowance for updates are both used up; the task waits until replaced"
                + " tasks have stopped, or held releases are promoted or aborted");
      }
    }
    return null;
  }

  private static Reason.Quota reason(Account account, String problem) {
    return new Reason.Quota(
        QuotaAmounts.name(account.resource),
        "the scope's quota of "
            + QuotaAmounts.text(account.resource, account.quota)
            + " "
            + problem);
  }

  private long amount(Account account, Task task) {
    return QuotaAmounts.ofTask(state.specOf(task), account.resource);
  }

  /**
   * Returns the part of {@code amount} that is not yet counted for the task's slot, or 0 if all of
   * it is counted. {@code amount} is the quantity of a resource that the task needs. {@code shares}
   * holds the quantity that is already counted for each slot.
   */
  private static long beyond(Map<Slot, Long> shares, Task task, long amount) {
    return Math.max(0, amount - shares.getOrDefault(Slot.of(task), 0L));
  }

  /**
   * Checks whether a task exists only temporarily during an update, in addition to the service's
   * regular tasks. This applies to canary tasks. It also applies to a task of a global service on a
   * node that it must leave under the service's stable spec.
   */
  private boolean isExtra(Task task) {
    Service service = accounts.isEmpty() ? null : state.service(task.serviceId());
    if (service == null) {
      return false;
    }
    Node node = task.slot() instanceof SlotKey.OnNode own ? state.node(own.node()) : null;
    return service.isCanary(task)
        || (node != null
            && !service.spec().mode().isJob()
            && !eligibility.tolerates(service.stable().spec(), node));
  }
}

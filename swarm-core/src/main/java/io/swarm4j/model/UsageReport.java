package io.swarm4j.model;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The answer to a question for usage. The maps have only what was asked for: the report on a task
 * has no service, and that on a service no scope.
 *
 * @param at when the nodes were asked, by the leader's clock
 * @param total of all that was asked for
 * @param scopes by name, the default scope as {@code ""}; with their removed services
 * @param services those that exist, with all tasks that they ever had
 * @param tasks those that are stored, running or ended
 * @param missing the nodes that did not answer for tasks that may run
 */
public record UsageReport(
    Instant at,
    Usage total,
    Map<String, Usage> scopes,
    Map<ServiceId, Usage> services,
    Map<TaskId, Usage> tasks,
    List<Missing> missing) {

  public UsageReport {
    scopes = Collections.unmodifiableMap(new LinkedHashMap<>(scopes));
    services = Collections.unmodifiableMap(new LinkedHashMap<>(services));
    tasks = Collections.unmodifiableMap(new LinkedHashMap<>(tasks));
    missing = List.copyOf(missing);
  }

  /** Whether every task that may run was measured. */
  public boolean isComplete() {
    return missing.isEmpty();
  }

  /**
   * Tasks that were not measured. They count with the cumulative figures of their last sample, and
   * without memory and processes.
   *
   * @param reason a sentence that names the node, such as {@code node w2 is down}
   */
  public record Missing(NodeId node, String reason, List<TaskId> tasks) {
    public Missing {
      tasks = List.copyOf(tasks);
    }
  }
}

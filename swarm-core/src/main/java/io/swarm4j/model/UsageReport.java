package io.swarm4j.model;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a query for resource usage. The maps contain only the levels that the query covers.
 * A report on a task has no services, and a report on a service has no scopes. See {@code
 * docs/usage.md} in the manual.
 *
 * @param at the time at which the nodes were queried, according to the leader's clock
 * @param total the total usage of everything that the query covers
 * @param scopes the usage of each scope by name, including its removed services. The default scope
 *     has the empty name
 * @param services the usage of each existing service, including all tasks that it has ever had
 * @param tasks the usage of each stored task, whether it is running or finished
 * @param missing the nodes that did not report on tasks that may be running
 * @since 0.3.0
 */
public record UsageReport(
    Instant at,
    Usage total,
    Map<String, Usage> scopes,
    Map<ServiceId, Usage> services,
    Map<TaskId, Usage> tasks,
    List<Missing> missing) {

  /**
   * Creates a report with immutable copies of the given collections.
   *
   * @param at the time at which the nodes were queried, according to the leader's clock
   * @param total the total usage of everything that the query covers
   * @param scopes the usage of each scope by name, including its removed services
   * @param services the usage of each existing service, including all tasks that it has ever had
   * @param tasks the usage of each stored task, whether it is running or finished
   * @param missing the nodes that did not report on tasks that may be running
   */
  public UsageReport {
    scopes = Collections.unmodifiableMap(new LinkedHashMap<>(scopes));
    services = Collections.unmodifiableMap(new LinkedHashMap<>(services));
    tasks = Collections.unmodifiableMap(new LinkedHashMap<>(tasks));
    missing = List.copyOf(missing);
  }

  /** {@return whether every task that may be running was measured} */
  public boolean isComplete() {
    return missing.isEmpty();
  }

  /**
   * A node whose tasks could not be measured. These tasks are counted with the cumulative values of
   * their last sample, and with no memory or processes.
   *
   * @param node the id of the node
   * @param reason a message that names the node, such as {@code node w2 is down}
   * @param tasks the ids of the tasks that were not measured
   */
  public record Missing(NodeId node, String reason, List<TaskId> tasks) {
    /**
     * Creates an entry with an immutable copy of the task ids.
     *
     * @param node the id of the node
     * @param reason a message that names the node, such as {@code node w2 is down}
     * @param tasks the ids of the tasks that were not measured
     */
    public Missing {
      tasks = List.copyOf(tasks);
    }
  }
}

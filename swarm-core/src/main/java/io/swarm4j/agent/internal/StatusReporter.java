package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToManager.TaskReport;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Payload;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Redactor;
import io.swarm4j.store.internal.EntrySize;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports changes of task statuses, the node's description and usage to the leader.
 *
 * <p>The reporter owns the changes that have not been sent yet and the single report that is in
 * flight. That report is repeated until the leader acknowledges it. In the meantime only the latest
 * status of each task is kept, which bounds the backlog but means that the leader may not see every
 * intermediate state. This class is confined to the agent's loop.
 */
final class StatusReporter {
  /**
   * The combined size of task errors and results, in bytes, at which a report is full. The limit is
   * needed because the leader writes each report as a single log entry.
   */
  private static final int FULL_BYTES = 1 << 20;

  /** How long a status that is added with {@link #addProgress} may wait for its report. */
  private static final Duration PROGRESS_DELAY = Duration.ofMillis(20);

  private final Loop loop;
  private final ManagerConnection connection;
  private final NodeMeter meter;
  private final BiConsumer<TaskId, TaskStatus> onAcknowledged;
  private final Function<TaskId, @Nullable Payload> dataOf;
  private final Map<TaskId, TaskStatus> unreported = new LinkedHashMap<>();
  private final Map<TaskId, TaskStatus> progress = new LinkedHashMap<>();
  private final List<Sample> unreportedUsage = new ArrayList<>();
  private @Nullable NodeDescription unreportedDescription;
  private ToManager.@Nullable Report unacknowledged;
  private boolean unacknowledgedForOneHeartbeat;
  private long sequence;
  private boolean planned;

  StatusReporter(
      Loop loop,
      ManagerConnection connection,
      NodeMeter meter,
      BiConsumer<TaskId, TaskStatus> onAcknowledged,
      Function<TaskId, @Nullable Payload> dataOf) {
    this.dataOf = dataOf;
    this.loop = loop;
    this.connection = connection;
    this.meter = meter;
    this.onAcknowledged = onAcknowledged;
  }

  void add(TaskId task, TaskStatus status) {
    progress.remove(task);
    unreported.put(task, Redactor.cut(status));
  }

  /**
   * Adds a status after a short delay, unless the task gets another status through {@link #add}
   * first. A task that ends within the delay then costs the leader one commit instead of two.
   */
  void addProgress(TaskId task, TaskStatus status) {
    if (unreported.containsKey(task)) {
      add(task, status);
    } else if (progress.put(task, status) == null) {
      loop.schedule(PROGRESS_DELAY, () -> releaseProgress(task));
    }
  }

  private void releaseProgress(TaskId task) {
    TaskStatus status = progress.get(task);
    if (status != null) {
      add(task, status);
      scheduleReport();
    }
  }

  /**
   * Sets the node description to include in the next report, or clears it if the argument is null.
   */
  void describe(@Nullable NodeDescription description) {
    unreportedDescription = description;
  }

  void addUsageOfWithdrawn() {
    unreportedUsage.addAll(meter.ofWithdrawn());
  }

  /**
   * Discards the unsent status of a task that is no longer assigned to this node, and returns
   * whether there was one.
   */
  boolean forget(TaskId task) {
    boolean hadProgress = progress.remove(task) != null;
    return unreported.remove(task) != null || hadProgress;
  }

  /** Checks whether a task has a status that the leader has yet to acknowledge. */
  boolean isPending(TaskId task) {
    return unreported.containsKey(task)
        || (unacknowledged != null
            && unacknowledged.tasks().stream().anyMatch(each -> each.task().equals(task)));
  }

  void forgetAll() {
    progress.clear();
    unreported.clear();
  }

  /**
   * Schedules a report of the pending changes on the loop. This does nothing while there is no
   * session or the previous report is unacknowledged.
   */
  void scheduleReport() {
    if (!planned && mayReport()) {
      planned = true;
      loop.execute(this::report);
    }
  }

  private boolean mayReport() {
    return unacknowledged == null
        && connection.hasSession()
        && (unreportedDescription != null || !unreported.isEmpty() || !unreportedUsage.isEmpty());
  }

  private void report() {
    planned = false;
    if (!mayReport()) {
      return;
    }
    List<TaskReport> reports = new ArrayList<>(unreported.size());
    long bytes = 0;
    for (var rest = unreported.entrySet().iterator(); rest.hasNext() && bytes < FULL_BYTES; ) {
      Map.Entry<TaskId, TaskStatus> next = rest.next();
      reports.add(new TaskReport(next.getKey(), next.getValue(), dataOf.apply(next.getKey())));
      bytes += EntrySize.ofContent(next.getValue());
      if (next.getValue().state().isTerminal()) {
        unreportedUsage.addAll(meter.ofEnded(next.getKey()));
      }
      rest.remove();
    }
    unacknowledged =
        new ToManager.Report(
            connection.session(), ++sequence, reports, unreportedDescription, unreportedUsage);
    unreportedDescription = null;
    unreportedUsage.clear();
    unacknowledgedForOneHeartbeat = false;
    connection.send(unacknowledged);
  }

  /**
   * Resends the latest task status report if the leader has not acknowledged it for a whole
   * heartbeat interval. The report may have been lost, and a duplicate does no harm.
   */
  void repeat() {
    if (unacknowledged != null && unacknowledgedForOneHeartbeat) {
      connection.send(unacknowledged);
    }
    unacknowledgedForOneHeartbeat = unacknowledged != null;
  }

  /**
   * Handles the leader's acknowledgement of a report, and returns whether it was for the latest
   * report.
   */
  boolean acknowledge(long which) {
    if (which != sequence) {
      return false;
    }
    if (unacknowledged != null) {
      unacknowledged.tasks().forEach(each -> onAcknowledged.accept(each.task(), each.status()));
    }
    unacknowledged = null;
    scheduleReport();
    return true;
  }

  /**
   * Discards the report in flight when the session ends. No status is lost, because the next
   * session begins with a report of all tasks.
   */
  void sessionClosed() {
    unacknowledged = null;
  }

  /** Returns whether the leader has committed every task status that was added. */
  boolean isAllAcknowledged() {
    return unacknowledged == null && unreported.isEmpty();
  }

  /** Returns whether the leader has committed the latest description, if a session is open. */
  boolean isDescriptionAcknowledged() {
    return unreportedDescription == null
        && (unacknowledged == null || unacknowledged.description() == null);
  }

  /** Passes each status that the leader has not acknowledged to {@code action}, oldest first. */
  void forEachUnacknowledged(BiConsumer<TaskId, TaskStatus> action) {
    if (unacknowledged != null) {
      unacknowledged.tasks().forEach(task -> action.accept(task.task(), task.status()));
    }
    unreported.forEach(action);
  }
}

package io.swarm4j.agent;

import io.swarm4j.agent.internal.Sample;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToManager.TaskReport;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Redactor;
import io.swarm4j.store.internal.EntrySize;
import io.swarm4j.time.Loop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells the leader how tasks and node have changed: one batch at a time, repeated until it is
 * heard. For use on the agent's loop only.
 */
final class StatusReporter {
  /** Errors and results from which a report is full; the leader writes it in one entry. */
  private static final int FULL_BYTES = 1 << 20;

  private final Loop loop;
  private final ManagerConnection connection;
  private final NodeMeter meter;
  private final Map<TaskId, TaskStatus> unreported = new LinkedHashMap<>();
  private final List<Sample> unreportedUsage = new ArrayList<>();
  private @Nullable NodeDescription unreportedDescription;
  private ToManager.@Nullable Report unheard;
  private boolean unheardForABeat;
  private long sequence;
  private boolean planned;

  StatusReporter(Loop loop, ManagerConnection connection, NodeMeter meter) {
    this.loop = loop;
    this.connection = connection;
    this.meter = meter;
  }

  void add(TaskId task, TaskStatus status) {
    unreported.put(task, Redactor.cut(status));
  }

  /** The next report has this description; none if it is null. */
  void describe(@Nullable NodeDescription description) {
    unreportedDescription = description;
  }

  void addUsageOfWithdrawn() {
    unreportedUsage.addAll(meter.ofWithdrawn());
  }

  /** A task is no longer this node's. */
  void forget(TaskId task) {
    unreported.remove(task);
  }

  void forgetAll() {
    unreported.clear();
  }

  /** Sends what was added, once the loop has done what it is doing and the last report is heard. */
  void plan() {
    if (!planned && mayReport()) {
      planned = true;
      loop.execute(this::report);
    }
  }

  private boolean mayReport() {
    return unheard == null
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
      reports.add(new TaskReport(next.getKey(), next.getValue()));
      bytes += EntrySize.ofContent(next.getValue());
      if (next.getValue().state().isTerminal()) {
        unreportedUsage.addAll(meter.ofEnded(next.getKey()));
      }
      rest.remove();
    }
    unheard =
        new ToManager.Report(
            connection.session(), ++sequence, reports, unreportedDescription, unreportedUsage);
    unreportedDescription = null;
    unreportedUsage.clear();
    unheardForABeat = false;
    connection.send(unheard);
  }

  /** A report that was not heard for a whole beat may be lost; to hear it twice does no harm. */
  void repeat() {
    if (unheard != null && unheardForABeat) {
      connection.send(unheard);
    }
    unheardForABeat = unheard != null;
  }

  /** The leader has committed a report; returns whether that was the latest. */
  boolean heard(long which) {
    if (which != sequence) {
      return false;
    }
    unheard = null;
    plan();
    return true;
  }

  /** The next session begins with a report of all tasks. */
  void sessionClosed() {
    unheard = null;
  }

  /** Whether the leader has committed every status. */
  boolean isAllHeard() {
    return unheard == null && unreported.isEmpty();
  }

  /** Passes on each status that the leader may not know, the older ones first. */
  void forEachUnheard(BiConsumer<TaskId, TaskStatus> action) {
    if (unheard != null) {
      unheard.tasks().forEach(task -> action.accept(task.task(), task.status()));
    }
    unreported.forEach(action);
  }
}

package io.swarm4j.sim;

import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import java.util.function.UnaryOperator;

/** Logs that deliberately drop or alter the entries that they deliver. */
final class FaultyLogs {
  private FaultyLogs() {}

  /**
   * A log that labels every entry with the newest term, so that a deposed leader's entries are
   * accepted.
   */
  static final class UnfencedLog extends DisturbedLog {
    private long newest;

    UnfencedLog(Log log) {
      super(log);
    }

    @Override
    protected void term(Replica replica, long term) {
      // The replica is deliberately not told about new terms.
    }

    @Override
    protected void entry(Replica replica, LogEntry entry) {
      newest = Math.max(newest, entry.term());
      replica.committed(
          new LogEntry(newest, entry.revision(), entry.at(), entry.puts(), entry.deletes()));
    }
  }

  /** A log that drops every fiftieth entry. */
  static final class LossyLog extends DisturbedLog {
    private int count;

    LossyLog(Log log) {
      super(log);
    }

    @Override
    protected void entry(Replica replica, LogEntry entry) {
      if (++count % 50 != 0) {
        replica.committed(entry);
      }
    }
  }

  /** A log that rewrites some failed tasks as running. */
  static final class RevivingLog extends DisturbedLog {
    RevivingLog(Log log) {
      super(log);
    }

    @Override
    protected void entry(Replica replica, LogEntry entry) {
      UnaryOperator<StoreObject> revive =
          object ->
              object instanceof Task task
                      && task.state() == TaskState.FAILED
                      && task.id().hashCode() % 4 == 0
                  ? task.withStatus(TaskStatus.of(TaskState.RUNNING, task.status().at(), "started"))
                  : object;
      replica.committed(
          new LogEntry(
              entry.term(),
              entry.revision(),
              entry.at(),
              entry.puts().stream().map(revive).toList(),
              entry.deletes()));
    }
  }
}

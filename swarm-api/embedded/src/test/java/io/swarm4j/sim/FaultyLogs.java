package io.swarm4j.sim;

import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.Log;
import io.swarm4j.store.LogEntry;
import java.util.function.UnaryOperator;

/** Logs that do not hand on what they were given. */
final class FaultyLogs {
  private FaultyLogs() {}

  /** Takes every entry for one of the newest term. */
  static final class UnfencedLog extends DisturbedLog {
    private long newest;

    UnfencedLog(Log log) {
      super(log);
    }

    @Override
    protected void term(Replica replica, long term) {
      // nobody is told
    }

    @Override
    protected void entry(Replica replica, LogEntry entry) {
      newest = Math.max(newest, entry.term());
      replica.committed(
          new LogEntry(newest, entry.revision(), entry.at(), entry.puts(), entry.deletes()));
    }
  }

  /** Drops an entry of every fifty. */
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

  /** Brings a task that has ended back on its next change. */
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

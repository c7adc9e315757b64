package io.swarm4j.internal.streams;

import io.swarm4j.model.Node;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.HeapUse;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.stream.internal.LogSource;
import io.swarm4j.stream.internal.LogSubscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes a log on to its receiver, and lets the swarm end the log early. The receiver then gets a
 * gap for each task, and its end. This class is thread-safe. The receiver must not block.
 */
final class OpenLog implements LogReceiver {
  private final LogSource source;
  private final Supplier<View> views;
  private final LogReceiver receiver;
  private final Consumer<OpenLog> onEnd;
  private final List<LogGap> gaps = new ArrayList<>();
  private @Nullable LogSubscription subscription;
  private LogEntry.@Nullable Origin lastOrigin;
  private boolean ended;

  /**
   * Creates a log that has not begun.
   *
   * @param onEnd runs when the log has ended or is closed
   */
  OpenLog(LogSource source, Supplier<View> views, LogReceiver receiver, Consumer<OpenLog> onEnd) {
    this.source = source;
    this.views = views;
    this.receiver = receiver;
    this.onEnd = onEnd;
  }

  /** Returns the subscription for the receiver, which also ends this log when it is closed. */
  synchronized LogSubscription begin(LogSubscription begun) {
    subscription = begun;
    return new Subscription(begun);
  }

  private final class Subscription implements LogSubscription, HeapUse {
    private final LogSubscription begun;

    Subscription(LogSubscription begun) {
      this.begun = begun;
    }

    @Override
    public void request(long lines) {
      begun.request(lines);
    }

    @Override
    public long heapBytes() {
      return HeapUse.of(begun);
    }

    @Override
    public void close() {
      begun.close();
      onEnd.accept(OpenLog.this);
    }
  }

  @Override
  public synchronized void entry(LogEntry entry) {
    if (!ended) {
      lastOrigin = entry.origin();
      receiver.entry(entry);
    }
  }

  @Override
  public synchronized void gap(LogGap gap) {
    if (!ended) {
      gaps.add(gap);
      receiver.gap(gap);
    }
  }

  @Override
  public synchronized void end(List<LogGap> all) {
    if (!ended) {
      ended = true;
      receiver.end(all);
      onEnd.accept(this);
    }
  }

  /** Ends the log with gaps, unless it has ended already. */
  void abort(String why) {
    List<LogGap> missing = gapsOfTasks(why);
    synchronized (this) {
      if (missing.isEmpty()) {
        LogEntry.Origin last = lastOrigin;
        gap(
            last == null
                ? new LogGap(new TaskId(0, 0), "", null, "", LogGap.Cause.NODE_UNREACHABLE, why)
                : new LogGap(
                    last.task(),
                    last.name(),
                    last.node(),
                    last.hostname(),
                    LogGap.Cause.NODE_UNREACHABLE,
                    why));
      }
      missing.forEach(this::gap);
      end(List.copyOf(gaps));
      Closeables.quietly(subscription);
    }
  }

  private List<LogGap> gapsOfTasks(String why) {
    View view;
    try {
      view = views.get();
    } catch (SwarmException noManager) {
      return List.of();
    }
    List<LogGap> found = new ArrayList<>();
    for (Task task : source.tasks(view)) {
      Node node = task.nodeId() == null ? null : view.node(task.nodeId());
      found.add(
          new LogGap(
              task.id(),
              view.nameOf(task),
              task.nodeId(),
              node == null ? "" : node.hostname(),
              LogGap.Cause.NODE_UNREACHABLE,
              why));
    }
    return found;
  }
}

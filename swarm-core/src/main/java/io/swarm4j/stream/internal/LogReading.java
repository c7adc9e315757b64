package io.swarm4j.stream.internal;

import io.swarm4j.agent.LogLine;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.os.internal.HeapUse;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements one subscription to the logs of several tasks. It opens the log of each matching task,
 * and delivers the lines in timestamp order. In follow mode, as in {@code docker logs --follow}, it
 * also opens the logs of tasks that start later.
 *
 * <p>The subscription owns a {@link LogFeed} for each task, and the {@link LogMerge} that orders
 * their lines. It also tracks how much more output the receiver has requested, and where lines are
 * missing. All state is confined to one event loop, on which the receiver is also called.
 *
 * <p>Ordering the lines requires waiting for every log, so one unresponsive node could stall all
 * output. The subscription therefore continues without a log that has sent nothing within a
 * timeout. It reports the missing lines to the receiver, except in follow mode.
 */
final class LogReading implements LogSubscription, HeapUse {
  /**
   * How long to wait for a task's log that sends nothing, before that log is reported as missing.
   * This timeout does not apply in follow mode, in which the query keeps waiting for new lines.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * The initial delay before a disconnected log is reopened. The delay doubles with each attempt,
   * up to {@link #MAX_RETRY_DELAY}.
   */
  private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(500);

  private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(16);

  static final String LOSS =
      "some lines are missing because newer lines overwrote them before they were read";

  /**
   * How long to wait for the first message from a task's log when logs are read in follow mode. The
   * lines of the other tasks are held back during this time, so that all lines can be sorted by
   * timestamp.
   */
  static final Duration FIRST_MESSAGE_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The total flow-control window, in bytes, that is divided among the logs of the tasks that exist
   * when the subscription starts.
   */
  private static final int SHARED_CREDIT = 1 << 20;

  private final Loop loop;
  private final AtomicLong heapBytes = new AtomicLong();
  private int credit = LogFeed.MAX_CREDIT;
  private final NodeStreams streams;
  private final Supplier<View> views;
  private final LogSource source;
  private final LogQuery query;
  private final LogReceiver receiver;
  private final LogMerge<LogFeed> merge = new LogMerge<>();
  private final Map<TaskId, LogFeed> feeds = new LinkedHashMap<>();
  private final List<LogGap> gaps = new ArrayList<>();
  private AutoCloseable watch = () -> {};
  private Timer wake = Timer.NONE;
  private @Nullable Instant wakeAt;
  private boolean pumping;
  private boolean delivering;
  private long demand;
  private boolean begun;
  private boolean closed;

  LogReading(
      Loop loop,
      NodeStreams streams,
      Supplier<View> views,
      LogSource source,
      LogQuery query,
      LogReceiver receiver) {
    this.loop = loop;
    this.streams = streams;
    this.views = views;
    this.source = source;
    this.query = query;
    this.receiver = receiver;
  }

  /**
   * Opens the logs of all tasks in {@code view} that this subscription selects. This method must be
   * called on the loop. It is called again if the watch on the swarm's state was lost and had to be
   * replaced.
   *
   * @param newWatch the watch that reports later changes of the state
   */
  void begin(View view, AutoCloseable newWatch) {
    watch = newWatch;
    if (closed) {
      close(newWatch);
      return;
    }
    boolean old = !begun;
    begun = true;
    var tasks = source.tasks(view);
    credit =
        Math.max(
            LogFeed.MIN_CREDIT,
            Math.min(LogFeed.MAX_CREDIT, SHARED_CREDIT / Math.max(1, tasks.size())));
    for (Task task : tasks) {
      openIfMatching(view, task, old);
    }
    if (query.follow() && query.until() != null) {
      loop.schedule(
          Duration.between(loop.now(), query.until()).plus(LogMerge.WINDOW), this::finishAll);
    }
    pump();
  }

  private void finishAll() {
    feeds.values().forEach(LogFeed::finish);
    pump();
  }

  /**
   * Opens, reopens or closes logs in response to committed changes of tasks and nodes. This method
   * must be called on the loop.
   */
  void changed(View view, List<Change> changes) {
    if (closed) {
      return;
    }
    for (Change change : changes) {
      if (change.latest() instanceof Task task && source.contains(view, task)) {
        if (change.after() == null) {
          forget(task.id());
        } else {
          openIfMatching(view, task, false);
        }
      } else if (change.after() instanceof Node node
          && node.status().state() == NodeState.READY
          && !(change.before() instanceof Node was && was.status().state() == NodeState.READY)) {
        resume(node.id());
      }
    }
    pump();
  }

  private void forget(TaskId id) {
    LogFeed feed = feeds.get(id);
    if (feed != null && !feed.isOpen()) {
      feed.finish();
    }
  }

  private void resume(NodeId node) {
    for (LogFeed feed : feeds.values()) {
      if (feed.origin.node().equals(node) && !feed.isOpen() && !feed.isFinished()) {
        open(feed);
      }
    }
  }

  /**
   * Opens or reopens the log of a task if the task matches the query and has been assigned to a
   * node.
   *
   * @param old whether the task may have written lines before the subscription began
   */
  private void openIfMatching(View view, Task task, boolean old) {
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    if (!wants(task, node)) {
      return;
    }
    if (node == null || task.state().isBefore(TaskState.ASSIGNED)) {
      if (!query.follow() && task.isDesiredAlive()) {
        gap(notScheduled(view, task));
      }
      return;
    }
    LogFeed feed = feeds.get(task.id());
    if (feed == null) {
      feed = new LogFeed(origin(view, task, node), merge, old, credit, heapBytes);
      feeds.put(task.id(), feed);
      open(feed);
    } else if (!feed.isOpen() && !feed.isFinished()) {
      if (node.status().state() == NodeState.READY) {
        open(feed);
      } else if (task.state().isTerminal()) {
        feed.finish();
      }
    }
  }

  private static LogGap notScheduled(View view, Task task) {
    return new LogGap(
        task.id(),
        view.nameOf(task),
        null,
        "",
        LogGap.Cause.NOT_SCHEDULED,
        "the task has not been assigned to a node: " + task.status().reason());
  }

  private static LogEntry.Origin origin(View view, Task task, Node node) {
    return new LogEntry.Origin(
        task.id(),
        view.nameOf(task),
        task.serviceId(),
        task.slot(),
        node.id(),
        node.hostname(),
        task.specVersion(),
        task.iteration());
  }

  private void open(LogFeed feed) {
    feed.open(streams, query, part -> loop.execute(() -> handle(feed, part)));
    scheduleSilenceCheck(feed, feed.messages());
  }

  /**
   * Starts a timer that stops waiting for one task's log if its node sends nothing. The logs of all
   * tasks are merged in timestamp order, so one silent log could otherwise hold back the other logs
   * forever.
   *
   * @param seen the number of messages that {@code feed} has received so far
   */
  private void scheduleSilenceCheck(LogFeed feed, long seen) {
    loop.schedule(
        query.follow() ? FIRST_MESSAGE_TIMEOUT : TIMEOUT,
        () -> {
          if (closed || !feed.isOpen()) {
            return;
          }
          if (!merge.awaits(feed.input) || feed.messages() != seen) {
            scheduleSilenceCheck(feed, feed.messages());
          } else if (query.follow()) {
            feed.input.catchUp();
          } else {
            feed.finish();
            gap(
                feed,
                LogGap.Cause.NODE_UNREACHABLE,
                "the node did not answer within " + TIMEOUT.toSeconds() + " s",
                null);
          }
          pump();
        });
  }

  private void handle(LogFeed feed, FromTask part) {
    if (closed || !feed.isOpen()) {
      return;
    }
    switch (part) {
      case FromTask.Lines lines -> {
        if (lines.afterLoss()) {
          feed.lost();
          reportLossLater(feed);
        }
        feed.lines(lines.lines(), loop.now(), next -> reportLoss(feed, next));
      }
      case FromTask.CaughtUp _ -> {
        if (query.follow()) {
          feed.caughtUp();
        }
      }
      case FromTask.End end -> ended(feed, end.outcome());
      case FromTask.Output _,
          FromTask.InputCredit _,
          FromTask.Connected _,
          FromTask.Measured _,
          FromTask.Summed _ -> {}
    }
    pumpSoon();
  }

  /** Reports a loss without its end if no line follows it, although the receiver wants lines. */
  private void reportLossLater(LogFeed feed) {
    loop.schedule(
        MIN_RETRY_DELAY,
        () -> {
          if (!closed && demand == 0) {
            reportLossLater(feed);
          } else if (!closed && feed.takeLoss()) {
            reportLoss(feed, null);
          }
        });
  }

  private void reportLoss(LogFeed feed, @Nullable Instant before) {
    Instant after = feed.lastAt();
    String period =
        (after == null ? "" : " after " + after)
            + (after == null || before == null ? "" : " and")
            + (before == null ? "" : " before " + before);
    gap(
        feed,
        LogGap.Cause.NOTHING_THERE,
        LOSS + (period.isEmpty() ? "" : "; they were written" + period),
        before);
  }

  /**
   * Schedules one delivery pass for all messages that have arrived by then. This batches the work,
   * because task output arrives in many small messages.
   */
  private void pumpSoon() {
    if (!pumping) {
      pumping = true;
      loop.execute(() -> {
        pumping = false;
        pump();
      });
    }
  }

  private void ended(LogFeed feed, Outcome outcome) {
    feed.streamEnded();
    if (!(outcome instanceof Outcome.Failed failed)) {
      feed.finish();
      return;
    }
    LogGap.Cause cause =
        switch (failed.cause()) {
          case NODE_UNREACHABLE, TIMED_OUT -> LogGap.Cause.NODE_UNREACHABLE;
          case NO_SUCH_TASK -> LogGap.Cause.NOTHING_THERE;
          case REFUSED -> LogGap.Cause.REFUSED;
        };
    if (!query.follow() || cause == LogGap.Cause.REFUSED || !isTaskUnfinished(feed)) {
      feed.finish();
    } else {
      boolean told = feed.disconnects() > 1;
      retryLater(feed);
      if (told || cause == LogGap.Cause.NOTHING_THERE) {
        // Returns without notifying the reader that lines of the task's log are missing. Either the
        // reader was notified after an earlier failure, or the task has not reached its node yet
        // and so has no log.
        return;
      }
    }
    gap(feed, cause, failed.text(), null);
  }

  /**
   * Schedules an attempt to reopen the log, with exponential backoff. A timer is needed because a
   * broken connection to the node does not necessarily cause a change in the state.
   */
  private void retryLater(LogFeed feed) {
    loop.schedule(
        Backoff.doubled(MIN_RETRY_DELAY, feed.disconnects() - 1, MAX_RETRY_DELAY),
        () -> {
          if (!closed && !feed.isOpen() && !feed.isFinished()) {
            open(feed);
          }
        });
  }

  private boolean isTaskUnfinished(LogFeed feed) {
    Task task = views.get().task(feed.origin.task());
    return task != null && !task.state().isTerminal();
  }

  private void gap(LogFeed feed, LogGap.Cause cause, String text, @Nullable Instant before) {
    LogEntry.Origin from = feed.origin;
    gap(
        new LogGap(
            from.task(),
            from.name(),
            from.node(),
            from.hostname(),
            cause,
            text,
            feed.lastAt(),
            before));
  }

  private void gap(LogGap gap) {
    gaps.add(gap);
    receiver.gap(gap);
  }

  private void pump() {
    if (closed || !begun) {
      return;
    }
    Instant now = loop.now();
    delivering = true;
    try {
      while (demand > 0 && !closed) {
        LogMerge.Next<LogFeed> next = merge.poll(now);
        if (next == null) {
          break;
        }
        deliver(next.owner(), next.line());
      }
    } finally {
      delivering = false;
    }
    if (closed) {
      return;
    }
    if (merge.isEmpty() && isComplete()) {
      feeds.values().stream().filter(LogFeed::takeLoss).forEach(feed -> reportLoss(feed, null));
      closed = true;
      close(watch);
      receiver.end(List.copyOf(gaps));
    } else {
      wakeUpInTime(now);
    }
  }

  private void deliver(LogFeed feed, LogLine line) {
    feed.taken(line);
    if (isOver(line.at())) {
      feed.finish();
    } else {
      demand--;
      receiver.entry(new LogEntry(line.at(), line.stream(), line.bytes(), feed.origin));
    }
  }

  private boolean isComplete() {
    boolean all = feeds.values().stream().allMatch(LogFeed::isFinished);
    if (!query.follow() || !all) {
      return all;
    }
    if (isOver(loop.now())) {
      return true;
    }
    View view = views.get();
    return !source.mayGrow(view)
        && source.tasks(view).stream()
            .allMatch(task -> feeds.containsKey(task.id()) || task.state().isTerminal());
  }

  /**
   * Sets a timer that resumes delivery when the next buffered log line is due. Lines are held back
   * so that several logs can be merged in timestamp order. If an earlier timer is already set, it
   * is kept, because firing early is harmless and cheaper than rescheduling.
   */
  private void wakeUpInTime(Instant now) {
    Instant at = demand > 0 ? merge.wakeAt() : null;
    if (at == null || (wakeAt != null && !at.isBefore(wakeAt))) {
      return;
    }
    wake.cancel();
    wakeAt = at;
    wake =
        loop.schedule(
            Duration.between(now, at),
            () -> {
              wakeAt = null;
              pump();
            });
  }

  @Override
  public long heapBytes() {
    return heapBytes.get();
  }

  @Override
  public void request(long lines) {
    // If the receiver calls this method while a line is being delivered to it, this only increases
    // the number of requested lines. The delivery loop is already running and will see the new
    // number. A receiver that requests one line at a time takes this path.
    if (loop.isCurrent() && delivering) {
      addDemand(lines);
      return;
    }
    loop.execute(() -> {
      addDemand(lines);
      pump();
    });
  }

  private void addDemand(long lines) {
    demand = demand + lines < 0 ? Long.MAX_VALUE : demand + lines;
  }

  @Override
  public void close() {
    loop.execute(() -> {
      if (!closed) {
        closed = true;
        wake.cancel();
        close(watch);
        feeds.values().forEach(LogFeed::finish);
      }
    });
  }

  private static void close(@Nullable AutoCloseable watch) {
    try {
      if (watch != null) {
        watch.close();
      }
    } catch (Exception impossible) {
      throw new IllegalStateException(
          "closing the watch of a log subscription failed unexpectedly", impossible);
    }
  }

  /**
   * Returns whether the task matches the query's filters for slots, nodes, spec versions and job
   * runs.
   */
  private boolean wants(Task task, @Nullable Node node) {
    return (query.slots().isEmpty()
            || (task.slot() instanceof SlotKey.Numbered slot
                && query.slots().contains(slot.number())))
        && (query.nodes().isEmpty()
            || (node != null
                && (query.nodes().contains(node.hostname())
                    || query.nodes().contains(node.id().toString()))))
        && (query.generations().isEmpty() || query.generations().contains(task.specVersion()))
        && (query.iterations().isEmpty() || query.iterations().contains(task.iteration()));
  }

  /**
   * Returns whether a line with the given timestamp is at or after {@link LogQuery#until}, and is
   * therefore excluded.
   */
  private boolean isOver(Instant at) {
    return query.until() != null && !at.isBefore(query.until());
  }
}

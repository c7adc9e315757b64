package io.swarm4j.stream.internal;

import io.swarm4j.agent.LogLine;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogQuery;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of one task for a {@link LogReading}. If the stream from the node breaks, the feed
 * can be reopened, and resumes after the last line that it received. It must be used only on the
 * loop of its {@code LogReading}.
 */
final class LogFeed {
  /**
   * The flow-control window for one task's log, in bytes as {@link ToTask.Credit} counts them. It
   * limits how much of the log the manager may have to buffer.
   */
  static final int MAX_CREDIT = 64 * 1024;

  static final int MIN_CREDIT = 4 * 1024;

  /**
   * The estimated heap usage of an open task log without any buffered lines, in bytes. The estimate
   * allows for a task on the manager's own node, whose log needs a thread and a connection to the
   * container engine.
   */
  private static final int OPEN_BYTES = 32 * 1024;

  /**
   * The heap overhead of a log line in addition to its text, in bytes. It covers the line object,
   * its timestamp and the header of its byte array.
   */
  private static final int LINE_BYTES = 80;

  private static final NodeStreams.Stream NONE = _ -> {};

  final LogEntry.Origin origin;
  final LogMerge<LogFeed>.Input input;
  private final boolean mayHaveEarlierLines;
  private final int credit;
  private final AtomicLong heapBytes;
  private NodeStreams.Stream stream = NONE;
  private boolean open;
  private boolean finished;
  private long taken;
  private long messages;
  private @Nullable Instant lastAt;
  private int sameAsLast;
  private int disconnects;
  private int skip;
  private boolean hasUnreportedLoss;

  /**
   * Creates a feed for the log of one task, and registers it as an input of {@code merge}. The feed
   * is not open yet.
   *
   * @param mayHaveEarlierLines whether the task may have written lines before the log subscription
   *     began. The query's {@code tail} limit applies only to such tasks
   */
  LogFeed(
      LogEntry.Origin origin,
      LogMerge<LogFeed> merge,
      boolean mayHaveEarlierLines,
      int credit,
      AtomicLong heapBytes) {
    this.credit = credit;
    this.heapBytes = heapBytes;
    this.origin = origin;
    this.mayHaveEarlierLines = mayHaveEarlierLines;
    this.input = merge.add(this);
  }

  /**
   * Opens the stream from the task's node. If the feed was open before, the stream resumes after
   * the last line received.
   */
  void open(NodeStreams streams, LogQuery query, Consumer<FromTask> receiver) {
    setOpen(true);
    skip = lastAt == null ? 0 : sameAsLast;
    stream =
        streams.open(
            origin.node(),
            new TaskRequest.ReadLogs(origin.task(), options(query, lastAt, mayHaveEarlierLines)),
            credit,
            receiver);
  }

  private void setOpen(boolean isOpen) {
    if (open != isOpen) {
      open = isOpen;
      heapBytes.addAndGet(isOpen ? OPEN_BYTES : -OPEN_BYTES);
    }
  }

  /**
   * Returns the estimated heap usage of a buffered log line. The line is counted twice, because the
   * sending node buffers the same amount and may run in this JVM.
   */
  private static long heapOf(LogLine line) {
    return 2L * (LINE_BYTES + line.bytes().length);
  }

  boolean isOpen() {
    return open;
  }

  /** Returns whether this feed is permanently closed and will receive no more lines. */
  boolean isFinished() {
    return finished;
  }

  /** Returns the number of batches of lines that this feed has received. */
  long messages() {
    return messages;
  }

  /**
   * Adds a batch of one task's log lines to the merged log of all tasks. After a reconnect, the
   * node sends some lines again, and these duplicates are skipped.
   *
   * @param onLoss receives the time of the first new line if lines were lost before it. Besides a
   *     {@linkplain #lost reported} loss, that is so if the node did not resend the last line that
   *     was received before the reconnect
   */
  void lines(List<LogLine> lines, Instant now, Consumer<Instant> onLoss) {
    messages++;
    disconnects = 0;
    lines.forEach(line -> heapBytes.addAndGet(heapOf(line)));
    int from = 0;
    while (skip > 0 && from < lines.size() && lines.get(from).at().equals(lastAt)) {
      skip--;
      from++;
      taken(lines.get(from - 1));
    }
    if (from < lines.size() && (takeLoss() || skip > 0)) {
      skip = 0;
      onLoss.accept(lines.get(from).at());
    }
    for (LogLine line : lines.subList(from, lines.size())) {
      sameAsLast = line.at().equals(lastAt) ? sameAsLast + 1 : 1;
      lastAt = line.at();
    }
    input.add(lines.subList(from, lines.size()), now);
  }

  /** Records that the node has reported missing lines after the last line that it sent. */
  void lost() {
    hasUnreportedLoss = true;
  }

  /** Returns whether a loss must still be reported, and leaves that to the caller. */
  boolean takeLoss() {
    boolean lost = hasUnreportedLoss;
    hasUnreportedLoss = false;
    return lost;
  }

  /** Returns the time of the last line that was received, or null if there was none. */
  @Nullable Instant lastAt() {
    return lastAt;
  }

  /** Records that the node has sent all lines that existed when the stream was opened. */
  void caughtUp() {
    disconnects = 0;
    input.catchUp();
  }

  /**
   * Records that a log line has been consumed from the buffer. Once the consumed lines add up to
   * half of the credit, the node is allowed to send that many more bytes.
   */
  void taken(LogLine line) {
    heapBytes.addAndGet(-heapOf(line));
    taken += FromTask.cost(line);
    if (taken >= credit / 2) {
      stream.send(new ToTask.Credit(taken));
      taken = 0;
    }
  }

  /**
   * Returns the number of times that the stream has been disconnected since it last delivered any
   * data.
   */
  int disconnects() {
    return disconnects;
  }

  /**
   * Records that the stream that delivers this task's log from its node has ended. A new stream may
   * be opened later.
   */
  void streamEnded() {
    disconnects++;
    setOpen(false);
    taken = 0;
    stream = NONE;
    input.catchUp();
  }

  /** Closes this feed permanently, and cancels its stream if it is open. */
  void finish() {
    if (open) {
      stream.send(new ToTask.Cancel());
    }
    setOpen(false);
    finished = true;
    stream = NONE;
    input.end();
  }

  /**
   * Returns the options with which the log of one task is requested from its node.
   *
   * @param from the timestamp at which to resume an interrupted stream, or null for the first
   *     request
   * @param old whether the task may have written lines before the subscription began. The {@code
   *     tail} limit applies only to such tasks
   */
  private static LogOptions options(LogQuery query, @Nullable Instant from, boolean old) {
    return new LogOptions(
        query.follow(),
        from != null || query.tail() == null || !old ? -1 : query.tail(),
        from == null ? query.since() : from,
        Boolean.TRUE.equals(query.stdout()),
        Boolean.TRUE.equals(query.stderr()));
  }
}

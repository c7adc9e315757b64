package io.swarm4j.stream.internal;

import io.swarm4j.agent.LogLine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges the lines of several logs in timestamp order.
 *
 * <p>A line is emitted once no earlier line can arrive. That is the case when every other log has
 * ended or has a later line in its buffer.
 *
 * <p>In follow mode, a log that has delivered all its existing lines may send nothing for a long
 * time. A line waits for such a log for at most {@link #WINDOW} after the line has arrived. This
 * class is not thread-safe.
 *
 * @param <T> the type of the object that identifies each log
 */
final class LogMerge<T> {
  /**
   * How long a line is held back so that earlier lines from other tasks can still be sorted before
   * it.
   */
  static final Duration WINDOW = Duration.ofMillis(100);

  private final PriorityQueue<Input> ready =
      new PriorityQueue<>(
          Comparator.comparing((Input input) -> input.head().at())
              .thenComparingLong(input -> input.number));
  private final Set<Input> silent = new LinkedHashSet<>();
  private int behind;
  private long inputs;

  /** The buffered lines of one of the merged logs. */
  final class Input {
    private final long number = ++inputs;
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private boolean caughtUp;
    private boolean ended;
    private int next;

    private final T owner;

    private Input(T owner) {
      this.owner = owner;
    }

    private LogLine head() {
      return batches.element().lines().get(next);
    }

    /** Appends lines that have just arrived, which must be in order. */
    void add(List<LogLine> lines, Instant now) {
      if (lines.isEmpty() || ended) {
        return;
      }
      boolean first = batches.isEmpty();
      batches.add(new Batch(lines, now));
      if (first) {
        setSilent(false);
        ready.add(this);
      }
    }

    /**
     * Records that this log has delivered all lines that existed when reading began. From now on,
     * the merge waits only briefly for the next line of this log instead of indefinitely.
     */
    void catchUp() {
      if (!caughtUp) {
        if (silent.contains(this)) {
          behind--;
        }
        caughtUp = true;
      }
    }

    /** Marks this log as complete. Lines that are already buffered are still delivered. */
    void end() {
      if (!ended) {
        setSilent(false);
        ended = true;
      }
    }

    private void setSilent(boolean isSilent) {
      if ((isSilent && !ended) ? silent.add(this) : silent.remove(this)) {
        behind += caughtUp ? 0 : isSilent ? 1 : -1;
      }
    }

    private LogLine take() {
      Batch batch = batches.element();
      LogLine line = batch.lines().get(next++);
      if (next == batch.lines().size()) {
        batches.remove();
        next = 0;
      }
      return line;
    }
  }

  private record Batch(List<LogLine> lines, Instant arrived) {}

  /**
   * A line of the merged output.
   *
   * @param owner identifies the log that the line came from. It is the object that was passed to
   *     {@link LogMerge#add}
   */
  record Next<T>(T owner, LogLine line) {}

  /** Adds a log to this merge, and returns the input that accepts its lines. */
  Input add(T owner) {
    Input input = new Input(owner);
    input.setSilent(true);
    return input;
  }

  /**
   * Removes and returns the next line in timestamp order. Returns null if no line is buffered, or
   * if an earlier line could still arrive.
   */
  @Nullable Next<T> poll(Instant now) {
    Input first = ready.peek();
    if (first == null || behind > 0) {
      return null;
    }
    if (!silent.isEmpty() && now.isBefore(due(first))) {
      return null;
    }
    ready.remove();
    LogLine line = first.take();
    if (first.batches.isEmpty()) {
      first.setSilent(true);
    } else {
      ready.add(first);
    }
    return new Next<>(first.owner, line);
  }

  private Instant due(Input input) {
    return input.batches.element().arrived().plus(WINDOW);
  }

  /**
   * Returns the time at which {@link #poll} will return the next buffered line, even if no further
   * lines arrive. Returns null if no line is buffered, or if one of the merged logs must first
   * deliver more of its existing lines.
   */
  @Nullable Instant wakeAt() {
    Input first = ready.peek();
    return first == null || behind > 0 ? null : due(first);
  }

  /**
   * Returns whether the merge must wait for more lines from the given log before it can emit the
   * next line. This is the case if the log has no buffered lines, and has not yet delivered all the
   * lines that its task wrote earlier.
   */
  boolean awaits(Input input) {
    return !input.caughtUp && silent.contains(input);
  }

  /** Returns whether no lines are buffered. */
  boolean isEmpty() {
    return ready.isEmpty();
  }
}

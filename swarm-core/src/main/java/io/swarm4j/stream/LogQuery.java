package io.swarm4j.stream;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the log lines to read from a set of tasks. Start from {@link #ALL}, {@link #FOLLOW} or
 * {@link #builder}. An empty set in a filter matches all tasks.
 *
 * @param follow whether to keep waiting for new lines, including those of tasks that start later.
 *     The default is false
 * @param tail the number of most recent lines to read from each task, as in Docker, or null for all
 *     lines
 * @param since the earliest timestamp to include, or null for no lower bound
 * @param until the timestamp before which lines are included, or null for no upper bound
 * @param stdout whether to include standard output; null means true
 * @param stderr whether to include standard error; null means true
 * @param slots the numbers of the slots to include
 * @param nodes the host names or ids of the nodes to include
 * @param generations the spec versions whose tasks are included
 * @param iterations the numbers of the job runs whose tasks are included
 */
@RecordBuilder
public record LogQuery(
    boolean follow,
    @Nullable Integer tail,
    @Nullable Instant since,
    @Nullable Instant until,
    @Nullable Boolean stdout,
    @Nullable Boolean stderr,
    Set<Integer> slots,
    Set<String> nodes,
    Set<Long> generations,
    Set<Integer> iterations)
    implements LogQueryBuilder.With {

  /** The query for all lines that have been written so far. */
  public static final LogQuery ALL = LogQueryBuilder.builder().build();

  /**
   * The query for all lines that have been written so far, and all lines that are written later.
   */
  public static final LogQuery FOLLOW = LogQueryBuilder.builder().follow(true).build();

  /**
   * Creates and validates a query.
   *
   * @param follow whether to keep waiting for new lines, including those of tasks that start later
   * @param tail the number of most recent lines to read from each task, as in Docker, or null for
   *     all lines
   * @param since the earliest timestamp to include, or null for no lower bound
   * @param until the timestamp before which lines are included, or null for no upper bound
   * @param stdout whether to include standard output; null means true
   * @param stderr whether to include standard error; null means true
   * @param slots the numbers of the slots to include
   * @param nodes the host names or ids of the nodes to include
   * @param generations the spec versions whose tasks are included
   * @param iterations the numbers of the job runs whose tasks are included
   * @throws io.swarm4j.model.InvalidSpecException if {@code tail} is negative, both streams are
   *     excluded, or {@code until} is not after {@code since}
   */
  public LogQuery {
    stdout = stdout == null || stdout;
    stderr = stderr == null || stderr;
    slots = copy(slots);
    nodes = copy(nodes);
    generations = copy(generations);
    iterations = copy(iterations);
    Check.of("LogQuery")
        .that(tail == null || tail >= 0, "tail", tail, "0 or more")
        .that(
            stdout || stderr,
            Fault.Code.CONTRADICTION,
            "stdout",
            false,
            "true, or stderr: you must choose at least one stream")
        .that(
            since == null || until == null || since.isBefore(until),
            Fault.Code.CONTRADICTION,
            "until",
            until,
            "a time later than the value of since, which is " + since)
        .orThrow();
  }

  private static <T> Set<T> copy(@Nullable Set<T> set) {
    return set == null ? Set.of() : Set.copyOf(set);
  }

  /** Returns a new builder that has the values of {@link #ALL}. */
  public static LogQueryBuilder builder() {
    return LogQueryBuilder.builder();
  }
}

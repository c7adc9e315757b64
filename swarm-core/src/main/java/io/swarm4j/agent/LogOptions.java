package io.swarm4j.agent;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Selects the part of a task's output to read.
 *
 * @param follow whether to keep delivering new lines until the task has ended
 * @param tail the number of existing lines to read from the end of the log, or a negative number
 *     for all lines
 * @param since the time of the earliest line to read, or null for no limit
 * @param stdout whether to include standard output
 * @param stderr whether to include standard error
 */
public record LogOptions(
    boolean follow, int tail, @Nullable Instant since, boolean stdout, boolean stderr) {

  /** Reads all existing lines of both streams, without following new output. */
  public static final LogOptions ALL = new LogOptions(false, -1, null, true, true);

  /** Reads all existing lines of both streams, and then follows new output. */
  public static final LogOptions FOLLOW = new LogOptions(true, -1, null, true, true);
}

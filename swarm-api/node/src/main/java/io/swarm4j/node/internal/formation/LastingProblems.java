package io.swarm4j.node.internal.formation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Selects the problems that are worth a line in the log, because they have outlasted an election or
 * a quick restart. Each problem is selected once for as long as it lasts. This class is not
 * thread-safe.
 */
public final class LastingProblems {
  private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();

  private final Map<String, Problem> problems = new HashMap<>();

  private static final class Problem {
    private final long since;
    private boolean selected;

    Problem(long since) {
      this.since = since;
    }
  }

  /** Notes the current problems, and returns those that should be logged now. */
  public List<String> update(List<String> current, long nanoTime) {
    problems.keySet().retainAll(current);
    return current.stream().filter(text -> select(text, nanoTime)).toList();
  }

  private boolean select(String text, long nanoTime) {
    Problem problem = problems.computeIfAbsent(text, _ -> new Problem(nanoTime));
    boolean due = !problem.selected && nanoTime - problem.since >= PATIENCE_NANOS;
    problem.selected |= due;
    return due;
  }
}

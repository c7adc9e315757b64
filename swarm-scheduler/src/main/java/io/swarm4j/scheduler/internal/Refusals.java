package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Reason.FilterVerdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Counts how many nodes each filter has rejected. A node is counted only for the first filter that
 * rejects it.
 */
final class Refusals {
  private static final String NO_NODE = "no suitable node";

  private final Checks checks;
  private final int[] counts;

  Refusals(Checks checks) {
    this.checks = checks;
    this.counts = new int[checks.count()];
  }

  /**
   * Changes the number of nodes that a scheduling filter has rejected.
   *
   * @param check the index of the filter. A negative value means that the node passed all filters
   *     or does not exist, and is ignored
   * @param by 1 or -1
   */
  void count(int check, int by) {
    if (check >= 0) {
      counts[check] += by;
    }
  }

  /**
   * Returns the reason why no node is suitable for a task. The reason lists each scheduling filter
   * that rejected nodes, with the number of those nodes. The highest count comes first, and equal
   * counts are ordered by filter number.
   */
  Reason.NoSuitableNode reason() {
    List<FilterVerdict> verdicts = new ArrayList<>();
    for (int check = 0; check < counts.length; check++) {
      if (counts[check] > 0) {
        verdicts.add(
            new FilterVerdict(
                checks.name(check), counts[check], checks.explain(check, counts[check])));
      }
    }
    verdicts.sort(Comparator.comparingInt(FilterVerdict::nodes).reversed());
    return new Reason.NoSuitableNode(verdicts);
  }

  /** Returns Docker's message for an unschedulable task that is not bound to a node. */
  static String text(Reason.NoSuitableNode reason) {
    return reason.verdicts().isEmpty() ? NO_NODE : NO_NODE + " (" + bareText(reason) + ")";
  }

  /**
   * Returns Docker's error message for a task that must run on a specific node, but does not pass
   * that node's filters.
   */
  static String bareText(Reason.NoSuitableNode reason) {
    return reason.verdicts().stream().map(FilterVerdict::text).collect(Collectors.joining("; "));
  }
}

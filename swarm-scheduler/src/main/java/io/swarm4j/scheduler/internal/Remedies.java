package io.swarm4j.scheduler.internal;

import io.swarm4j.scheduler.Remedy;
import io.swarm4j.scheduler.Remedy.Subject;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Collects the changes that would let a rejected node accept a task, and selects the smallest of
 * them.
 */
final class Remedies {
  private static final int MAX_COUNT = 3;

  /**
   * The smallest suggested change for each combination of filters that has rejected a node. The key
   * has one bit for each filter in the combination. Keeping only one change per combination avoids
   * several suggestions of the same kind.
   */
  private final Map<Long, Candidate> best = new HashMap<>();

  private record Candidate(int cost, Subject subject, List<String> changes)
      implements Comparable<Candidate> {

    /**
     * Orders remedies by cost and then by text, so that the result does not depend on the order of
     * the nodes.
     */
    @Override
    public int compareTo(Candidate other) {
      int order = Integer.compare(cost, other.cost);
      for (int i = 0; order == 0 && i < changes.size() && i < other.changes.size(); i++) {
        order = changes.get(i).compareTo(other.changes.get(i));
      }
      return order;
    }

    Remedy remedy() {
      return new Remedy(subject, String.join(", and ", new LinkedHashSet<>(changes)));
    }
  }

  /**
   * Computes the changes that would make one rejected node accept the task, and records them as a
   * possible remedy. Only the cheapest remedy is kept for each combination of rejecting filters.
   *
   * @param objections all reasons for which the scheduler rejected the node
   */
  void add(Objections objections) {
    int cost = 0;
    long kinds = 0;
    Subject subject = Subject.SPEC;
    for (Finding finding : objections.findings()) {
      cost += finding.cost();
      kinds |= 1L << finding.check();
      subject = finding.subject().compareTo(subject) > 0 ? finding.subject() : subject;
    }
    Candidate present = best.get(kinds);
    if (cost < Finding.NEVER && (present == null || cost <= present.cost)) {
      Candidate next = new Candidate(cost, subject, objections.changes());
      if (present == null || next.compareTo(present) < 0) {
        best.put(kinds, next);
      }
    }
  }

  /**
   * Returns up to three suggested changes that would each let a node accept the task, with the
   * smallest change first.
   */
  List<Remedy> smallest() {
    return best.values().stream()
        .sorted()
        .map(Candidate::remedy)
        .distinct()
        .limit(MAX_COUNT)
        .toList();
  }
}

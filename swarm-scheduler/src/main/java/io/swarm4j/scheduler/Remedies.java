package io.swarm4j.scheduler;

import io.swarm4j.scheduler.Remedy.Subject;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/** Collects what would make single nodes take a task, and keeps the smallest changes. */
final class Remedies {
  private static final int MAX_COUNT = 3;

  /** The best for each set of filters, as bits, so that not all are of one kind. */
  private final Map<Long, Candidate> best = new HashMap<>();

  private record Candidate(int cost, Subject subject, List<String> changes)
      implements Comparable<Candidate> {

    /** By cost, then by what to do, so that the order of nodes does not matter. */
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

  /** Notes all that is to be settled on one node. */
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

  /** The smallest first. */
  List<Remedy> smallest() {
    return best.values().stream()
        .sorted()
        .map(Candidate::remedy)
        .distinct()
        .limit(MAX_COUNT)
        .toList();
  }
}

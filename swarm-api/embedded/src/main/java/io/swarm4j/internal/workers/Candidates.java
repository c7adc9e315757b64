package io.swarm4j.internal.workers;

import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.WorkerLabels;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The declarations of one worker, and the choice among them.
 *
 * <p>The newest is that of the highest version, then the one that the swarm met last. The service
 * remembers that order, so an old member that starts is known as old. An earlier declaration
 * returns when no node has a newer one, which is a downgrade, and for as long as no node could run
 * the newer ones.
 */
final class Candidates {
  private static final int MAX_REMEMBERED = 16;

  private final Map<String, Declaration> declared = new LinkedHashMap<>();
  private final Set<String> runnable = new HashSet<>();

  void add(Declaration declaration, Node node) {
    declared.put(declaration.fingerprint(), declaration);
    if (!node.mustBeEmpty()) {
      runnable.add(declaration.image());
    }
  }

  /**
   * The spec that is to be in force, with its labels.
   *
   * @param present the spec of the service so far; null if there is none
   */
  ServiceSpec choose(@Nullable ServiceSpec present) {
    Map<String, String> labels = present == null ? Map.of() : present.labels();
    List<String> seen = new ArrayList<>();
    if (labels.containsKey(WorkerLabels.SEEN)) {
      seen.addAll(List.of(labels.get(WorkerLabels.SEEN).split(",", -1)));
    }
    declared.keySet().stream().filter(print -> !seen.contains(print)).forEachOrdered(seen::add);
    Comparator<Declaration> age =
        Declaration.BY_VERSION.thenComparingInt(each -> seen.indexOf(each.fingerprint()));
    Declaration newest = Collections.max(declared.values(), age);
    Declaration chosen =
        declared.values().stream()
            .filter(each -> runnable.contains(each.image()))
            .max(age)
            .orElse(declared.getOrDefault(labels.get(WorkerLabels.DECLARATION), newest));
    seen.remove(newest.fingerprint());
    seen.add(newest.fingerprint()); // after a downgrade, what was given up is the old one
    for (String old : List.copyOf(seen)) {
      if (seen.size() > MAX_REMEMBERED && !declared.containsKey(old)) {
        seen.remove(old);
      }
    }
    // What an operator has changed stays until the declaration changes.
    ServiceSpec spec =
        present != null && chosen.fingerprint().equals(labels.get(WorkerLabels.DECLARATION))
            ? present
            : WorkerSpecs.labelled(chosen.spec(), WorkerLabels.DECLARATION, chosen.fingerprint());
    return WorkerSpecs.labelled(spec, WorkerLabels.SEEN, String.join(",", seen));
  }
}

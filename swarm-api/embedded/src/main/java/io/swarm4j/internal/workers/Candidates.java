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
 * Chooses which definition of a background worker to run when the nodes disagree. A worker is a
 * singleton, shard or job that the application declares in code. Each node reports its own
 * declaration of the worker.
 *
 * <p>The declaration with the highest version wins. Among equal versions, the declaration that
 * appeared in the swarm last wins. A label on the worker's service stores the order in which the
 * declarations first appeared. A node that restarts with an old declaration therefore does not make
 * that declaration the newest.
 *
 * <p>An older declaration is used in two cases. Either no node has a newer one any more, as after a
 * downgrade, or no node can currently run the newer ones.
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
   * Chooses among the nodes' declarations of one singleton, shard or job, and returns the spec that
   * its service should have. Labels in the spec record the chosen declaration and the order of the
   * known declarations.
   *
   * @param present the service's current spec, or null if the service does not exist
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
    // Moves the winning declaration to the end of the recorded order. After a downgrade, the
    // abandoned declaration then counts as older.
    seen.add(newest.fingerprint());
    for (String old : List.copyOf(seen)) {
      if (seen.size() > MAX_REMEMBERED && !declared.containsKey(old)) {
        seen.remove(old);
      }
    }
    // Keeps the stored spec as long as the application's code declares the same spec as before, so
    // that an operator's changes to the service are not overwritten.
    ServiceSpec spec =
        present != null && chosen.fingerprint().equals(labels.get(WorkerLabels.DECLARATION))
            ? present
            : WorkerSpecs.labelled(chosen.spec(), WorkerLabels.DECLARATION, chosen.fingerprint());
    return WorkerSpecs.labelled(spec, WorkerLabels.SEEN, String.join(",", seen));
  }
}

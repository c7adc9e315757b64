package io.swarm4j.internal.workers;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.internal.WorkerDeclarations;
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
  private final Set<NodeId> nodes = new HashSet<>();

  /** Returns the nodes that declare the worker. */
  Set<NodeId> nodes() {
    return nodes;
  }

  /** Returns the kind of the worker according to the first of its declarations. */
  String kind() {
    return WorkerSpecs.kindOf(declared.values().iterator().next().spec());
  }

  void add(Declaration declaration, Node node) {
    nodes.add(node.id());
    declared.put(declaration.fingerprint(), declaration);
    if (!node.mustBeEmpty()) {
      runnable.add(declaration.image());
    }
  }

  /**
   * Returns the spec for a service that the application declares in its code, such as a singleton
   * or a job. The nodes may declare different specs for the service, and this method chooses one of
   * them. It records its choice in the labels of the returned spec, together with the order of all
   * known declarations from oldest to newest.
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
    // Moves the newest spec that the nodes declare to the end of the list, which is ordered from
    // oldest to newest. After the application has been downgraded, the spec that it no longer
    // declares then counts as older.
    seen.add(newest.fingerprint());
    for (String old : List.copyOf(seen)) {
      if (seen.size() > MAX_REMEMBERED && !declared.containsKey(old)) {
        seen.remove(old);
      }
    }
    // Keeps the stored spec as long as the application's code declares the same spec as before, so
    // that an operator's changes to the service are not overwritten.
    ServiceSpec spec =
        present != null
                && (chosen.fingerprint().equals(labels.get(WorkerLabels.DECLARATION))
                    || WorkerDeclarations.isApplied(chosen.spec(), present))
            ? present
            : chosen.spec();
    spec =
        WorkerLabels.with(
            spec, WorkerLabels.VERSION, chosen.spec().labels().get(WorkerLabels.VERSION));
    spec = WorkerLabels.with(spec, WorkerLabels.DECLARATION, chosen.fingerprint());
    return WorkerLabels.with(spec, WorkerLabels.SEEN, String.join(",", seen));
  }
}

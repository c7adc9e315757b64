package io.swarm4j.scheduler.internal;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.GenericResource.Discrete;
import io.swarm4j.model.GenericResource.Named;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the generic resources that one node offers, and how many of them its tasks hold.
 *
 * <p>Each kind of resource is either a count or a set of named units. A request for a number of
 * named units receives the first free units, in the order in which the node lists them.
 */
final class GenericPool {
  private final Map<String, Kind> kinds = new HashMap<>();

  private static final class Kind {
    private long count;
    private final Set<String> names = new LinkedHashSet<>();
    private long held;
    private final Map<String, Integer> heldNames = new HashMap<>();

    long free() {
      if (names.isEmpty()) {
        return count - held;
      }
      long free = 0;
      for (String name : names) {
        free += heldNames.containsKey(name) ? 0 : 1;
      }
      return free;
    }

    boolean isFree(String name) {
      return names.contains(name) && !heldNames.containsKey(name);
    }
  }

  /**
   * Returns the requested resources with the counts of each kind added up. Named units are returned
   * unchanged.
   */
  static List<GenericResource> merged(List<GenericResource> wanted) {
    Map<String, Long> counts = new LinkedHashMap<>();
    List<GenericResource> merged = new ArrayList<>();
    for (GenericResource one : wanted) {
      if (one instanceof Discrete discrete) {
        counts.merge(discrete.kind(), discrete.count(), Long::sum);
      } else {
        merged.add(one);
      }
    }
    counts.forEach((kind, count) -> {
      if (count > 0) {
        merged.add(new Discrete(kind, count));
      }
    });
    return List.copyOf(merged);
  }

  /** Replaces the resources that the node offers. The resources that tasks hold are unchanged. */
  void advertise(List<GenericResource> resources) {
    for (Kind kind : kinds.values()) {
      kind.count = 0;
      kind.names.clear();
    }
    for (GenericResource resource : resources) {
      Kind kind = kind(resource.kind());
      switch (resource) {
        case Discrete discrete -> kind.count += discrete.count();
        case Named named -> kind.names.add(named.value());
      }
    }
  }

  boolean covers(List<GenericResource> wanted) {
    for (GenericResource one : wanted) {
      Kind kind = kinds.get(one.kind());
      boolean enough =
          one instanceof Discrete discrete
              ? discrete.count() <= (kind == null ? 0 : kind.free())
              : kind != null && kind.isFree(((Named) one).value());
      if (!enough) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the specific resources that a task would receive. Call this only if {@link #covers}
   * returned true.
   */
  List<GenericResource> choose(List<GenericResource> wanted) {
    List<GenericResource> claimed = new ArrayList<>();
    for (GenericResource one : wanted) {
      Kind kind = kind(one.kind());
      if (one instanceof Discrete discrete && !kind.names.isEmpty()) {
        long left = discrete.count();
        for (String name : kind.names) {
          if (left > 0 && kind.isFree(name)) {
            claimed.add(new Named(one.kind(), name));
            left--;
          }
        }
      } else {
        claimed.add(one);
      }
    }
    return List.copyOf(claimed);
  }

  void hold(List<GenericResource> assigned) {
    for (GenericResource one : assigned) {
      Kind kind = kind(one.kind());
      switch (one) {
        case Discrete discrete -> kind.held += discrete.count();
        case Named named -> kind.heldNames.merge(named.value(), 1, Integer::sum);
      }
    }
  }

  void release(List<GenericResource> assigned) {
    for (GenericResource one : assigned) {
      Kind kind = kind(one.kind());
      switch (one) {
        case Discrete discrete -> kind.held -= discrete.count();
        case Named named ->
            kind.heldNames.computeIfPresent(
                named.value(), (_, uses) -> uses == 1 ? null : Integer.valueOf(uses - 1));
      }
    }
  }

  private Kind kind(String name) {
    return kinds.computeIfAbsent(name, _ -> new Kind());
  }
}

package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.NodeUsage;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.PlacementOptions.WeightedScorer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the custom filters and scorers, and contains their failures. If a filter or scorer throws
 * an exception, the node is rejected, and only the first exception of that filter or scorer is
 * logged.
 */
final class Extensions {
  private static final Logger LOG = LoggerFactory.getLogger(Extensions.class);

  final List<Filter> filters;
  final List<WeightedScorer> scorers;
  private final Map<String, String> faults = new LinkedHashMap<>();

  Extensions(PlacementOptions options) {
    this.filters = options.filters();
    this.scorers = options.scorers();
  }

  /** The result of a custom filter for one node. */
  enum Answer {
    YES,
    NO,
    FAILED
  }

  /**
   * The custom filters that apply to a spec.
   *
   * @param numbers the indexes of the filters that apply
   * @param broken the indexes of the filters whose {@code appliesTo} threw an exception; these
   *     filters reject every node
   */
  record Choice(List<Integer> numbers, Set<Integer> broken) {
    boolean isEmpty() {
      return numbers.isEmpty();
    }
  }

  Choice choose(ServiceSpec spec) {
    List<Integer> numbers = new ArrayList<>();
    Set<Integer> broken = new LinkedHashSet<>();
    for (int number = 0; number < filters.size(); number++) {
      try {
        if (filters.get(number).appliesTo(spec)) {
          numbers.add(number);
        }
      } catch (RuntimeException | LinkageError fault) {
        report("filter", filters.get(number).name(), fault);
        numbers.add(number);
        broken.add(number);
      }
    }
    return new Choice(numbers, broken);
  }

  /** Checks whether the node passes every custom {@link Filter} that applies to the given tasks. */
  boolean accept(TaskGroup group, Node node) {
    for (int number : group.filters.numbers()) {
      if (accepts(number, group, node) != Answer.YES) {
        return false;
      }
    }
    return true;
  }

  Answer accepts(int number, TaskGroup group, Node node) {
    Filter filter = filters.get(number);
    if (group.filters.broken().contains(number)) {
      return Answer.FAILED;
    }
    try {
      return filter.accepts(group.spec, node) ? Answer.YES : Answer.NO;
    } catch (RuntimeException | LinkageError fault) {
      report("filter", filter.name(), fault);
      return Answer.FAILED;
    }
  }

  /**
   * Checks whether the node has room for another task of the group, according to all custom filters
   * that apply to the group. See {@link Filter#hasRoom}.
   */
  boolean findRoom(TaskGroup group, NodeUsage usage) {
    for (int number : group.filters.numbers()) {
      if (hasRoom(number, group, usage) != Answer.YES) {
        return false;
      }
    }
    return true;
  }

  Answer hasRoom(int number, TaskGroup group, NodeUsage usage) {
    Filter filter = filters.get(number);
    try {
      return filter.hasRoom(group.spec, usage) ? Answer.YES : Answer.NO;
    } catch (RuntimeException | LinkageError fault) {
      report("filter", filter.name(), fault);
      return Answer.FAILED;
    }
  }

  /** Returns the weighted sum of all scores of a node, or NaN if a scorer failed. */
  double score(TaskGroup group, NodeUsage usage) {
    double sum = 0;
    for (WeightedScorer weighted : scorers) {
      sum += weighted.weight() * score(weighted, group, usage);
    }
    return sum;
  }

  /** Returns the index of the first scorer that fails for a node, or -1 if none fails. */
  int failingScorer(TaskGroup group, NodeUsage usage) {
    for (int number = 0; number < scorers.size(); number++) {
      if (Double.isNaN(score(scorers.get(number), group, usage))) {
        return number;
      }
    }
    return -1;
  }

  private double score(WeightedScorer weighted, TaskGroup group, NodeUsage usage) {
    try {
      return weighted.scorer().score(group.spec, usage);
    } catch (RuntimeException | LinkageError fault) {
      report("scorer", weighted.scorer().name(), fault);
      return Double.NaN;
    }
  }

  /**
   * Returns a filter's message for {@code count} rejected nodes, or a default message if the filter
   * throws an exception.
   */
  String explain(Filter filter, int count) {
    try {
      return filter.explain(count);
    } catch (RuntimeException | LinkageError fault) {
      report("filter", filter.name(), fault);
      return filter.name() + " not satisfied on " + Texts.nodes(count);
    }
  }

  /**
   * Returns the latest exception of a filter or scorer as text, or an empty string if it has never
   * thrown one.
   */
  String lastFault(String name) {
    return faults.getOrDefault(name, "");
  }

  private void report(String kind, String name, Throwable fault) {
    if (faults.put(name, fault.toString()) == null) {
      LOG.warn(
          "the placement {} {} threw an exception; nodes for which it throws are rejected, and its"
              + " further exceptions are not logged",
          kind,
          name,
          fault);
    }
  }
}

package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.Node;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SoftConstraint;
import io.swarm4j.model.Task;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.model.internal.NodeAttribute;
import io.swarm4j.store.View;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A naive reference implementation of affinity and topology rules, which recounts all tasks for
 * each decision.
 */
final class PlainRules {
  private final View view;
  private final List<Task> tasks;
  private final Set<ServiceId> seen;
  private final ServiceSpec spec;
  private final ReferencePlacement placement;
  private final Map<String, Map<String, Integer>> counts = new HashMap<>();
  private final IdentityHashMap<Node, Integer> wishes = new IdentityHashMap<>();

  /**
   * Creates the rules for placing one task.
   *
   * @param tasks all tasks that occupy a node
   * @param seen the services that have or once had a task
   */
  PlainRules(
      View view,
      List<Task> tasks,
      Set<ServiceId> seen,
      ServiceSpec spec,
      ReferencePlacement placement) {
    this.view = view;
    this.tasks = tasks;
    this.seen = seen;
    this.spec = spec;
    this.placement = placement;
  }

  boolean allow(Node node) {
    for (Affinity rule : spec.task().placement().affinities()) {
      if (rule.isRequired() && !holds(rule, node)) {
        return false;
      }
    }
    for (TopologyLimit limit : spec.task().placement().topology()) {
      if (limit.isRequired() && !holds(limit, node)) {
        return false;
      }
    }
    return others().stream()
        .allMatch(other ->
            other.task().placement().affinities().stream()
                .filter(rule -> rule.isRequired() && rule.kind() == Kind.APART)
                .filter(rule -> rule.service().equals(spec.name()))
                .allMatch(rule -> around(other.name(), rule.attribute(), node) == 0));
  }

  int wishes(Node node) {
    return wishes.computeIfAbsent(node, this::sumOfWishes);
  }

  private int sumOfWishes(Node node) {
    int sum = 0;
    for (Affinity rule : spec.task().placement().affinities()) {
      sum += holds(rule, node) ? rule.weight() : 0;
    }
    for (TopologyLimit limit : spec.task().placement().topology()) {
      sum += holds(limit, node) ? limit.weight() : 0;
    }
    for (SoftConstraint wish : spec.task().placement().wishes()) {
      sum += wish.constraint().matches(node) ? wish.weight() : 0;
    }
    for (ServiceSpec other : others()) {
      for (Affinity rule : other.task().placement().affinities()) {
        if (rule.service().equals(spec.name())) {
          boolean theyAre = around(other.name(), rule.attribute(), node) > 0;
          boolean weAre = around(spec.name(), rule.attribute(), node) > 0;
          int weight = rule.isRequired() && rule.kind() == Kind.NEAR ? 1000 : rule.weight();
          sum += (rule.kind() == Kind.APART ? !theyAre : theyAre && !weAre) ? weight : 0;
        }
      }
    }
    return sum;
  }

  private boolean holds(Affinity rule, Node node) {
    int around = around(rule.service(), rule.attribute(), node);
    if (rule.kind() == Kind.APART) {
      return around == 0;
    }
    if (!rule.isRequired() || count(rule.service()) > 0) {
      return around > 0;
    }
    Set<String> circle = new HashSet<>(nearBy(spec.name()));
    circle.removeIf(member -> !nearBy(member).contains(spec.name()));
    return circle.contains(rule.service())
        && (circle.stream().allMatch(member -> count(member) == 0)
            || circle.stream().anyMatch(member -> around(member, rule.attribute(), node) > 0))
        && leavesRoom(circle, rule.attribute(), node);
  }

  /** Checks whether each partner service that has no task yet would still fit near the node. */
  private boolean leavesRoom(Set<String> circle, String attribute, Node node) {
    NodeAttribute by = NodeAttribute.of(attribute);
    Resources own = spec.task().resources().reserved();
    long cpu = own.nanoCpus();
    long memory = own.memoryBytes();
    for (Service partner : view.services()) {
      if (circle.contains(partner.name())
          && !partner.name().equals(spec.name())
          && count(partner.name()) == 0) {
        if (view.nodes().stream()
            .filter(other -> by.on(other).equals(by.on(node)))
            .noneMatch(other -> placement.fits(partner.spec(), partner.id(), other))) {
          return false;
        }
        cpu += partner.spec().task().resources().reserved().nanoCpus();
        memory += partner.spec().task().resources().reserved().memoryBytes();
      }
    }
    return !by.isNode() || placement.holds(node, cpu, memory);
  }

  private boolean holds(TopologyLimit limit, Node node) {
    int next = around(spec.name(), limit.attribute(), node) + 1;
    int least =
        view.nodes().stream()
            .filter(other -> other.isSchedulable() && spec.task().placement().allows(other))
            .mapToInt(other -> around(spec.name(), limit.attribute(), other))
            .min()
            .orElse(0);
    return (limit.maxReplicas() == 0 || next <= limit.maxReplicas())
        && (limit.maxSkew() == 0 || next - least <= limit.maxSkew());
  }

  private List<ServiceSpec> others() {
    return view.services().stream()
        .filter(other -> seen.contains(other.id()) && !other.spec().name().equals(spec.name()))
        .map(Service::spec)
        .toList();
  }

  private int count(String service) {
    return byValue(service, "node.role").values().stream().mapToInt(Integer::intValue).sum();
  }

  private int around(String service, String attribute, Node node) {
    String value = NodeAttribute.of(attribute).on(node);
    return byValue(service, attribute).getOrDefault(value, 0);
  }

  /**
   * Counts the service's desired tasks by the value of a node attribute. The result is cached for
   * this placement.
   */
  private Map<String, Integer> byValue(String service, String attribute) {
    return counts.computeIfAbsent(
        service + " by " + attribute,
        any -> {
          NodeAttribute by = NodeAttribute.of(attribute);
          Map<String, Integer> found = new HashMap<>();
          tasks.stream()
              .filter(task -> isWanted(task, service))
              .map(task -> by.on(Objects.requireNonNull(view.node(task.nodeId()))))
              .forEach(value -> found.merge(value, 1, Integer::sum));
          return found;
        });
  }

  private boolean isWanted(Task task, String service) {
    return task.isDesiredAlive() && view.specOf(task).name().equals(service);
  }

  /** Returns the services that the given service must be near, directly or transitively. */
  private Set<String> nearBy(String service) {
    Set<String> found = new HashSet<>();
    Set<String> open = Set.of(service);
    while (!open.isEmpty()) {
      Set<String> next = new HashSet<>();
      for (Service known : view.services()) {
        if (open.contains(known.spec().name()) && seen.contains(known.id())) {
          known.spec().task().placement().affinities().stream()
              .filter(rule -> rule.isRequired() && rule.kind() == Kind.NEAR)
              .filter(rule -> isSeen(rule.service()) && found.add(rule.service()))
              .forEach(rule -> next.add(rule.service()));
        }
      }
      open = next;
    }
    return found;
  }

  private boolean isSeen(String service) {
    return view.services().stream()
        .anyMatch(known -> known.spec().name().equals(service) && seen.contains(known.id()));
  }
}

package io.swarm4j.scheduler;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.Placement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Which services have rules for which others, by name. */
final class RuleBook {
  private final ClusterModel model;
  private final NodeTable nodes;
  private final Function<String, Topology> topologies;
  private final Map<String, ServiceUsage> services = new HashMap<>();
  private final Map<String, List<TaskGroup>> interested = new HashMap<>();
  private int ruled;

  /** Rises when a service comes or goes that a rule is about, or a rule does. */
  private long edition;

  RuleBook(ClusterModel model, NodeTable nodes, Function<String, Topology> topologies) {
    this.model = model;
    this.nodes = nodes;
    this.topologies = topologies;
  }

  /** Whether there is no rule at all, as in most swarms. */
  boolean isEmpty() {
    return ruled == 0;
  }

  long edition() {
    return edition;
  }

  void add(TaskGroup group) {
    String name = key(group.spec.name());
    if (services.put(name, group.service) != group.service && interested.containsKey(name)) {
      edition++;
    }
    Placement placement = group.spec.task().placement();
    if (placement.hasRules()) {
      ruled++;
      edition++;
      for (String other : mentioned(placement)) {
        interested.computeIfAbsent(other, any -> new ArrayList<>(1)).add(group);
      }
    }
  }

  void drop(TaskGroup group) {
    String name = key(group.spec.name());
    if (group.service.groups.isEmpty()
        && services.remove(name, group.service)
        && interested.containsKey(name)) {
      edition++;
    }
    Placement placement = group.spec.task().placement();
    if (placement.hasRules()) {
      ruled--;
      edition++;
      for (String other : mentioned(placement)) {
        List<TaskGroup> groups = interested.get(other);
        if (groups != null && groups.remove(group) && groups.isEmpty()) {
          interested.remove(other);
        }
      }
    }
  }

  private static Set<String> mentioned(Placement placement) {
    Set<String> names = new LinkedHashSet<>();
    placement.affinities().forEach(rule -> names.add(key(rule.service())));
    return names;
  }

  private static String key(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** The rules for a group; null if there are none. */
  @Nullable Rules rulesFor(TaskGroup group) {
    String name = key(group.spec.name());
    Placement placement = group.spec.task().placement();
    List<TaskGroup> others = interested.getOrDefault(name, List.of());
    if (!placement.hasRules() && others.isEmpty()) {
      return null;
    }
    List<Rule> rules = new ArrayList<>();
    Set<ServiceUsage> involved = new LinkedHashSet<>(Set.of(group.service));
    for (Affinity affinity : placement.affinities()) {
      ServiceUsage other = services.get(key(affinity.service()));
      if (other != null) {
        involved.add(other);
      }
      Rule rule = own(group, affinity, other);
      if (rule != null) {
        rules.add(rule);
      }
    }
    placement
        .topology()
        .forEach(
            limit ->
                rules.add(
                    new Rule.Limit(
                        limit, group, nodes, presence(group.service, limit.attribute()))));
    placement.wishes().forEach(wish -> rules.add(new Rule.Wish(wish, nodes)));
    Set<List<Object>> known = new HashSet<>(); // old and new tasks may have the same rule
    for (TaskGroup other : others) {
      if (other.service != group.service) {
        involved.add(other.service);
        other.spec.task().placement().affinities().stream()
            .filter(affinity -> key(affinity.service()).equals(name))
            .filter(affinity -> known.add(List.of(other.service, affinity)))
            .forEach(affinity -> rules.add(ofOther(group, affinity, other)));
      }
    }
    return new Rules(rules, List.copyOf(involved));
  }

  private @Nullable Rule own(TaskGroup group, Affinity affinity, @Nullable ServiceUsage other) {
    boolean isOwn = other == group.service;
    if (affinity.kind() == Kind.APART) {
      return other == null
          ? null
          : new Rule.Apart(
              affinity.weight(), affinity.service(), presence(other, affinity.attribute()), isOwn);
    }
    ServiceUsage target =
        other == null ? new ServiceUsage(group.service.id, nodes) : other; // no task of it yet
    AffinityGroup affinityGroup =
        affinity.isRequired() && other != null && nearBy(other).contains(group.service)
            ? affinityGroup(group, affinity.attribute())
            : null;
    return new Rule.Near(
        affinity.weight(),
        affinity.service(),
        presence(target, affinity.attribute()),
        isOwn,
        affinityGroup);
  }

  private AffinityGroup affinityGroup(TaskGroup group, String attribute) {
    AffinityGroup affinityGroup =
        new AffinityGroup(model, group, presence(group.service, attribute));
    for (ServiceUsage member : nearBy(group.service)) {
      if (member != group.service && nearBy(member).contains(group.service)) {
        affinityGroup.add(presence(member, attribute), member.groups.get(member.groups.size() - 1));
      }
    }
    return affinityGroup;
  }

  private Rule ofOther(TaskGroup group, Affinity affinity, TaskGroup other) {
    Presence presence = presence(other.service, affinity.attribute());
    if (affinity.kind() == Kind.APART) {
      return new Rule.Apart(affinity.weight(), other.spec.name(), presence, false);
    }
    int weight = affinity.isRequired() ? Rule.URGENT : affinity.weight();
    return new Rule.Missed(weight, presence, presence(group.service, affinity.attribute()));
  }

  private Presence presence(ServiceUsage service, String attribute) {
    return service.presence(topologies.apply(attribute));
  }

  /** Services that the tasks of a service must be near, be it by way of others. */
  private Set<ServiceUsage> nearBy(ServiceUsage service) {
    Set<ServiceUsage> found = new LinkedHashSet<>();
    List<ServiceUsage> open = new ArrayList<>(List.of(service));
    while (!open.isEmpty()) {
      for (TaskGroup group : open.remove(open.size() - 1).groups) {
        for (Affinity affinity : group.spec.task().placement().affinities()) {
          ServiceUsage next = services.get(key(affinity.service()));
          if (affinity.kind() == Kind.NEAR
              && affinity.isRequired()
              && next != null
              && found.add(next)) {
            open.add(next);
          }
        }
      }
    }
    return found;
  }
}

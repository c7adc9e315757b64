package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.Placement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Indexes which services have affinity rules about which other services, by scope and name, and
 * builds the {@link Rules} of each task group.
 *
 * <p>Rules are built lazily, and a change invalidates only the groups that it affects. The cost of
 * a change therefore does not depend on how many other services have rules. This class belongs to
 * one {@link ClusterModel} and is not thread-safe.
 */
final class RuleBook {
  private final ClusterModel model;
  private final NodeTable nodes;
  private final Function<String, Topology> topologies;
  private final ClusterModel.Listener listener;

  /**
   * The task groups of each service, keyed by scope and service name. A group consists of the tasks
   * of one spec version. Each list has the oldest group first.
   */
  private final Map<String, List<TaskGroup>> named = new HashMap<>();

  /**
   * The task groups whose affinity rules refer to a service, keyed by that service's scope and
   * name.
   */
  private final Map<String, Set<TaskGroup>> interested = new HashMap<>();

  private int ruled;

  RuleBook(
      ClusterModel model,
      NodeTable nodes,
      Function<String, Topology> topologies,
      ClusterModel.Listener listener) {
    this.model = model;
    this.nodes = nodes;
    this.topologies = topologies;
    this.listener = listener;
  }

  /**
   * Checks whether no service has an affinity, topology or preference rule, which is the case in
   * most swarms.
   */
  boolean isEmpty() {
    return ruled == 0;
  }

  void add(TaskGroup group) {
    String name = nameOf(group);
    ServiceUsage before = service(name);
    named.computeIfAbsent(name, _ -> new ArrayList<>(1)).add(group);
    Placement placement = group.spec.task().placement();
    ruled += placement.hasRules() ? 1 : 0;
    for (String other : mentioned(group)) {
      interested.computeIfAbsent(other, _ -> new LinkedHashSet<>()).add(group);
      for (TaskGroup target : named(other)) {
        target.rulesEdition++;
        // Has the scheduler recheck the target's waiting tasks, but only if this group's service
        // already has a task on a node. Without such a task, the service's placement rules cannot
        // affect other services.
        if (group.service.counts.size() > 0) {
          listener.rulesChanged(target);
        }
      }
    }
    invalidateTowards(group, before);
  }

  void drop(TaskGroup group) {
    String name = nameOf(group);
    ServiceUsage before = service(name);
    named.computeIfPresent(name, (_, groups) -> without(groups, group));
    Placement placement = group.spec.task().placement();
    ruled -= placement.hasRules() ? 1 : 0;
    for (String other : mentioned(group)) {
      interested.computeIfPresent(other, (_, groups) -> without(groups, group));
      named(other).forEach(this::invalidate);
    }
    invalidate(group);
    invalidateTowards(group, before);
  }

  private static <C extends Collection<TaskGroup>> @Nullable C without(C groups, TaskGroup group) {
    groups.remove(group);
    return groups.isEmpty() ? null : groups;
  }

  /**
   * Invalidates cached placement rules after {@code group} was added or removed. This affects the
   * task groups whose rules mention the service to which {@code group} belongs.
   *
   * @param before the service that had this service's name before {@code group} was added or
   *     removed, or null
   */
  private void invalidateTowards(TaskGroup group, @Nullable ServiceUsage before) {
    String name = nameOf(group);
    boolean replaced = service(name) != before;
    if (replaced) {
      interestedIn(name).forEach(this::invalidate);
    }
    if (replaced || mustBeNear(group) || named(name).stream().anyMatch(RuleBook::mustBeNear)) {
      nearTo(name).forEach(follower -> named(follower).forEach(this::invalidate));
    }
  }

  private void invalidate(TaskGroup group) {
    group.rulesEdition++;
    listener.rulesChanged(group);
  }

  /**
   * Finds the task groups whose placement rules may depend on where the tasks of {@code service}
   * run, and passes each group to {@code receiver}. A group may be passed more than once.
   */
  void forEachConcerned(ServiceUsage service, Consumer<TaskGroup> receiver) {
    for (TaskGroup group : service.groups) {
      receiver.accept(group);
      interestedIn(nameOf(group)).forEach(receiver);
      mentioned(group).forEach(other -> named(other).forEach(receiver));
      if (mustBeNear(group)) {
        nearTo(nameOf(group)).forEach(follower -> named(follower).forEach(receiver));
      }
    }
  }

  private List<TaskGroup> named(String name) {
    return named.getOrDefault(name, List.of());
  }

  private Set<TaskGroup> interestedIn(String name) {
    return interested.getOrDefault(name, Set.of());
  }

  /**
   * Returns the service with the given name, or null if the scheduler tracks no tasks of such a
   * service. A removed service that still has tasks can have the same name as a newer service. In
   * that case, the newer service is returned.
   */
  private @Nullable ServiceUsage service(String name) {
    List<TaskGroup> groups = named(name);
    return groups.isEmpty() ? null : groups.getLast().service;
  }

  private static String nameOf(TaskGroup group) {
    return key(group, group.spec.name());
  }

  private static boolean mustBeNear(TaskGroup group) {
    return group.spec.task().placement().affinities().stream().anyMatch(RuleBook::isRequiredNear);
  }

  private static boolean isRequiredNear(Affinity affinity) {
    return affinity.kind() == Kind.NEAR && affinity.isRequired();
  }

  private static Set<String> mentioned(TaskGroup group) {
    Set<String> names = new LinkedHashSet<>();
    group
        .spec
        .task()
        .placement()
        .affinities()
        .forEach(rule -> names.add(key(group, rule.service())));
    return names;
  }

  /**
   * Returns the index key for a service name that a task group's spec uses. The key is the
   * lower-case name, prefixed with the tenant's scope if the group belongs to a tenant. The prefix
   * is needed because different tenants can use the same service name.
   */
  private static String key(TaskGroup group, String name) {
    String lowerCase = name.toLowerCase(Locale.ROOT);
    return group.scope.isEmpty() ? lowerCase : group.scope + "/" + lowerCase;
  }

  /**
   * Builds the placement rules for the tasks of one spec version of a service. The rules come from
   * that spec, and from the specs of other services that refer to this service. Returns null if
   * there are no rules.
   */
  @Nullable Rules rulesFor(TaskGroup group) {
    String name = nameOf(group);
    Placement placement = group.spec.task().placement();
    Set<TaskGroup> others = interestedIn(name);
    if (!placement.hasRules() && others.isEmpty()) {
      return null;
    }
    List<Rule> rules = new ArrayList<>();
    Set<ServiceUsage> involved = new LinkedHashSet<>(Set.of(group.service));
    Set<ServiceUsage> cycle = cycleOf(group);
    involved.addAll(cycle);
    for (Affinity affinity : placement.affinities()) {
      ServiceUsage other = service(key(group, affinity.service()));
      if (other != null) {
        involved.add(other);
      }
      Rule rule = own(group, affinity, other, cycle);
      if (rule != null) {
        rules.add(rule);
      }
    }
    placement
        .topology()
        .forEach(limit ->
            rules.add(
                new Rule.Limit(limit, group, nodes, presence(group.service, limit.attribute()))));
    placement.wishes().forEach(wish -> rules.add(new Rule.Wish(wish, nodes)));
    // Skip duplicates, because two spec versions of a service can have the same rule.
    Set<List<Object>> known = new HashSet<>();
    for (TaskGroup other : others) {
      if (other.service != group.service) {
        involved.add(other.service);
        other.spec.task().placement().affinities().stream()
            .filter(affinity -> key(other, affinity.service()).equals(name))
            .filter(affinity -> known.add(List.of(other.service, affinity)))
            .forEach(affinity -> rules.add(ofOther(group, affinity, other)));
      }
    }
    return new Rules(rules, List.copyOf(involved), !cycle.isEmpty());
  }

  private @Nullable Rule own(
      TaskGroup group, Affinity affinity, @Nullable ServiceUsage other, Set<ServiceUsage> cycle) {
    boolean isOwn = other == group.service;
    if (affinity.kind() == Kind.APART) {
      return other == null
          ? null
          : new Rule.Apart(
              affinity.weight(), affinity.service(), presence(other, affinity.attribute()), isOwn);
    }
    ServiceUsage target =
        // If the service that the affinity names has no task yet, uses an empty ServiceUsage in its
        // place.
        other == null ? new ServiceUsage(group.service.id, nodes) : other;
    AffinityGroup affinityGroup =
        affinity.isRequired() && other != null && cycle.contains(other)
            ? affinityGroup(group, affinity.attribute(), cycle)
            : null;
    return new Rule.Near(
        affinity.weight(),
        affinity.service(),
        presence(target, affinity.attribute()),
        isOwn,
        affinityGroup);
  }

  private AffinityGroup affinityGroup(TaskGroup group, String attribute, Set<ServiceUsage> cycle) {
    AffinityGroup affinityGroup =
        new AffinityGroup(model, group, presence(group.service, attribute));
    for (ServiceUsage member : cycle) {
      if (member != group.service) {
        affinityGroup.add(presence(member, attribute), member.groups.getLast());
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

  /**
   * Returns the services that are in an affinity cycle with the task group's service. In such a
   * cycle, each service must run near every other service, directly or through further services.
   * Returns an empty set if there is no cycle.
   */
  private Set<ServiceUsage> cycleOf(TaskGroup group) {
    String name = nameOf(group);
    Set<String> followers =
        mustBeNear(group) && service(name) == group.service ? nearTo(name) : Set.of();
    if (!followers.contains(name)) {
      return Set.of();
    }
    Set<ServiceUsage> cycle = nearBy(group.service);
    cycle.removeIf(member -> !followers.contains(nameOf(member.groups.getFirst())));
    return cycle;
  }

  /**
   * Returns the names of the services that have a required affinity to the named service.
   * Affinities are followed transitively. If A must run near B, and B must run near the named
   * service, the result contains both A and B.
   */
  private Set<String> nearTo(String name) {
    Set<String> found = new LinkedHashSet<>();
    List<String> open = new ArrayList<>(List.of(name));
    while (!open.isEmpty()) {
      String target = open.removeLast();
      for (TaskGroup group : interestedIn(target)) {
        for (Affinity affinity : group.spec.task().placement().affinities()) {
          if (isRequiredNear(affinity)
              && key(group, affinity.service()).equals(target)
              && found.add(nameOf(group))) {
            open.add(nameOf(group));
          }
        }
      }
    }
    return found;
  }

  /**
   * Returns all services to which the given service has a required affinity. The result is
   * transitive, so it includes the services to which those services have a required affinity.
   */
  private Set<ServiceUsage> nearBy(ServiceUsage service) {
    Set<ServiceUsage> found = new LinkedHashSet<>();
    List<ServiceUsage> open = new ArrayList<>(List.of(service));
    while (!open.isEmpty()) {
      for (TaskGroup group : open.removeLast().groups) {
        for (Affinity affinity : group.spec.task().placement().affinities()) {
          ServiceUsage next = service(key(group, affinity.service()));
          if (isRequiredNear(affinity) && next != null && found.add(next)) {
            open.add(next);
          }
        }
      }
    }
    return found;
  }
}
